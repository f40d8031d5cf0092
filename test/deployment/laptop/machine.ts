// The clocks, the drive and the forwarded ports of an imitated machine. Only processes with its `environment` see them (machine.c).
import { execFileSync, spawnSync } from "node:child_process";
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

/** The positions of the 32-bit fields of `struct settings`, which the table of ports follows. */
const FIELD = { monotonicShiftSeconds: 0, wallShiftSeconds: 1, flushMs: 2 } as const;
const PORTS_OFFSET_BYTES = 12;

/** Why no machine can be imitated here; null if one can. */
export function findImitationObstacle(): string | null {
  return process.platform === "linux" && spawnSync("cc", ["--version"]).status === 0
    ? null
    : "imitating a laptop needs Linux and a C compiler";
}

export class Machine implements Disposable {
  /** A container must mount it at the same path. */
  readonly directory: string = mkdtempSync(join(tmpdir(), "kvorum-machine-"));
  readonly environment = {
    LD_PRELOAD: join(this.directory, "machine.so"),
    LAPTOP_MACHINE: join(this.directory, "settings"),
  };
  readonly #settings = new Int32Array(new ArrayBuffer(PORTS_OFFSET_BYTES + 2 * 65_536));

  constructor() {
    chmodSync(this.directory, 0o755);
    const source = join(import.meta.dirname, "machine.c");
    execFileSync("cc", ["-O2", "-shared", "-fPIC", "-o", this.environment.LD_PRELOAD, source]);
    writeFileSync(this.environment.LAPTOP_MACHINE, this.#settings);
  }

  advanceClocks({ monotonicSeconds = 0, wallSeconds = 0 }): void {
    Atomics.add(this.#settings, FIELD.monotonicShiftSeconds, monotonicSeconds);
    Atomics.add(this.#settings, FIELD.wallShiftSeconds, wallSeconds);
    this.#save();
  }

  slowDrive(flushMs: number): void {
    this.#settings[FIELD.flushMs] = flushMs;
    this.#save();
  }

  redirect({ port, toPort }: Readonly<Record<"port" | "toPort", number>>): void {
    new Uint16Array(this.#settings.buffer, PORTS_OFFSET_BYTES)[port] = toPort;
    this.#save();
  }

  [Symbol.dispose](): void {
    rmSync(this.directory, { recursive: true });
  }

  /** Without truncating the file, which would crash the processes that have it mapped. */
  #save(): void {
    writeFileSync(this.environment.LAPTOP_MACHINE, this.#settings, { flag: "r+" });
  }
}
