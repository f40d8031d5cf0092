// An embedded store that is used from both sides of a mount without locks. The oracle is the writers' tally of acknowledgements.
import { execFileSync } from "node:child_process";
import { lstatSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { mustExist } from "@kvorum/base";
import { expect } from "vitest";
import { BUILT, type Reply, STORE_PROGRAM, StoreProcess } from "../../clients/life-cycle/store-process.ts";
import { mountWithoutLocks } from "./lockless-mount.ts";

export interface Side {
  readonly name: string;
  /** The shared directory, as the process sees it. */
  readonly root: string;
  readonly process: StoreProcess;
}

export interface Kernel {
  readonly boot: string;
}

export const DOCKER_DESKTOP: Kernel = { boot: "first" };
export const REFUSAL: Reply = {
  error: { code: "data_locked", message: expect.stringContaining("file locks do not reach") },
};

export class MountedStore implements AsyncDisposable {
  readonly source: string;
  readonly target: string;
  readonly acknowledged: number[] = [];
  readonly #resources = new AsyncDisposableStack();

  constructor(directory: string) {
    this.source = join(directory, "host");
    this.target = join(directory, "mount");
    this.#resources.use(mountWithoutLocks(this.source, this.target));
  }

  /** Without `kernel`, the process sees the real one. */
  addSide(name: "host" | "mount", kernel?: Kernel): Side {
    const preload = join(import.meta.dirname, "other-kernel.cjs");
    const node = kernel
      ? [`KVORUM_VM_BOOT=${kernel.boot}`, process.execPath, "--require", preload]
      : [process.execPath];
    const program = new StoreProcess("env", ...node, STORE_PROGRAM, BUILT);
    this.#resources.defer(() => program.end("kill"));
    return { name, root: name === "host" ? this.source : this.target, process: program };
  }

  tryOpen({ process, root }: Side, name = "data"): Promise<Reply> {
    return process.send({ kind: "open", api: "sdk", handle: name, path: join(root, name) });
  }

  /** Expects every acknowledged write. */
  async open(side: Side, name = "data"): Promise<void> {
    expect(await this.tryOpen(side, name)).toEqual({ keys: this.acknowledged });
  }

  async write({ process }: Side, sizeBytes?: number): Promise<void> {
    const key = this.acknowledged.length;
    expect(await process.send({ kind: "write", handle: "data", key, sizeBytes })).toEqual({ ok: true });
    this.acknowledged.push(key);
  }

  async close({ process }: Side, name = "data"): Promise<void> {
    await process.send({ kind: "close", handle: name });
  }

  /** Expects a refusal, does what it advises for a holder that has ended, and opens the store. */
  async openByRemedy(side: Side, name = "data"): Promise<void> {
    const reply = await this.tryOpen(side, name);
    expect(reply).toEqual(REFUSAL);
    this.run(mustExist(reply.error?.message.split(", run: ")[1], "the command").replace(side.root, this.source));
    await this.open(side, name);
  }

  /** Runs a shell command in the host's directory. */
  run(command: string): void {
    execFileSync("sh", ["-ec", command], { cwd: this.source, stdio: "pipe" });
  }

  /** Differs after any change of the store's files. */
  fingerprint(): readonly string[] {
    const directory = join(this.source, "data");
    return [".", ...readdirSync(directory, { recursive: true, encoding: "utf8" }).sort()].map(
      (name) => `${name} ${lstatSync(join(directory, name), { bigint: true }).ctimeNs}`,
    );
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#resources.disposeAsync();
  }
}
