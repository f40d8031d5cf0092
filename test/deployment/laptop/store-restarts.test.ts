// Generated restarts of an embedded store: how its holder ends, and what changes before the next open. Boots, machines and containers
// are real namespaces, and each mount is a FUSE mirror. The oracle is the writers' tally of acknowledgements, and the side that was drawn.
// KVORUM_RESTART_SEEDS=1..200 chooses the seeds, and KVORUM_LIFE_CYCLE_CHECKOUT another built checkout.
import { execFileSync, spawnSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createPrng, mustExist, type Prng } from "@kvorum/base";
import { seedsOf } from "@kvorum/runtime/testing";
import { expect, test } from "vitest";
import { BUILT, DENO, type Reply, STORE_PROGRAM, StoreProcess } from "../../clients/life-cycle/store-process.ts";
import { Workplace } from "../../support/kvorum.ts";
import { findMountObstacle, mountMirror } from "./lockless-mount.ts";

const RESTARTS = 5;
const SHARES = {
  "desktop mount": [],
  "desktop mount that denies chmod": ["--chmod-deny", "--perms=a+rwX"],
  "network volume": ["--multithreaded", "--enable-lock-forwarding"],
} as const;
const DENO_FLAGS = ["--allow-read", "--allow-write", "--allow-env", "--allow-ffi"];
const RUNTIMES = {
  node: [process.execPath],
  "deno without statfs": [
    DENO,
    "run",
    "--no-config",
    "--no-prompt",
    ...DENO_FLAGS,
    "--allow-sys=uid,gid,osUptime,cpus,osRelease,hostname",
  ],
} as const;
const ENDS = ["close", "exit", "kill", "crash", "crash during a write", "crash during an open"] as const;
const BIND_IDS = `mount --bind "$1" /proc/sys/kernel/random/boot_id
[ ! -f /etc/machine-id ] || mount --bind "$2" /etc/machine-id
echo "$3" > /proc/sys/kernel/hostname; shift 3; exec "$@"`;
const obstacle =
  findMountObstacle() ??
  (spawnSync("unshare", ["-mupf", "--time", "true"]).status === 0 ? null : "needs the right to create namespaces");

/** Equal numbers mean the same boot, machine or mount. */
interface Place {
  readonly side: "disk" | "share";
  readonly machine: number;
  readonly boot: number;
  readonly mount: number;
  readonly isContainer: boolean;
  readonly runtime: keyof typeof RUNTIMES;
}

interface Holder {
  readonly place: Place;
  readonly process: StoreProcess;
  readonly path: string;
}

class Restarts implements AsyncDisposable {
  readonly trace: string[] = [];
  readonly #random: Prng;
  readonly #directory: string;
  readonly #share: keyof typeof SHARES;
  readonly #resources = new AsyncDisposableStack();
  readonly #acknowledged: number[] = [];
  #nextKey = 0;
  #nextNumber = 1;

  constructor(seed: number, directory: string) {
    this.#random = createPrng(seed);
    this.#directory = directory;
    this.#share = this.#pick(Object.keys(SHARES) as (keyof typeof SHARES)[]);
    this.trace.push(this.#share);
    mkdirSync(join(directory, "disk"));
  }

  async run(): Promise<void> {
    const side = this.#pick(["disk", "share", "share"] as const);
    let holder = this.#start(this.#change({ side, machine: 0, boot: 0, mount: 0, isContainer: true, runtime: "node" }));
    this.#expectWrites(await this.#tryOpen(holder));
    for (let count = 0; count < RESTARTS; count++) {
      await this.#write(holder);
      if (this.#random.integer(0, 3) === 0) {
        holder = await this.#openBeside(holder);
      }
      const end = this.#pick(ENDS);
      await this.#end(holder, end);
      const next = this.#start(this.#change(holder.place));
      const reply = await this.#tryOpen(next);
      if (next.place.side !== holder.place.side && end !== "close" && reply.error !== undefined) {
        this.#runAdvisedCommand(reply);
        this.#expectWrites(await this.#tryOpen(next));
      } else {
        this.#expectWrites(reply);
      }
      holder = next;
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#resources.disposeAsync();
  }

  /** Another machine opens the store while its holder runs. @returns the holder afterwards */
  async #openBeside(holder: Holder): Promise<Holder> {
    const side = holder.place.side === "disk" ? "share" : this.#pick(["disk", "share", "share"] as const);
    const number = this.#nextNumber++;
    this.trace.push("beside the holder:");
    const rival = this.#start({ ...holder.place, side, machine: number, boot: number, mount: number });
    const reply = await this.#tryOpen(rival);
    if (side !== holder.place.side || this.#share === "network volume") {
      expect(reply.error?.code).toBe("data_locked");
      await rival.process.crash();
      await this.#write(holder);
      return holder;
    }
    // Nothing excludes a second client of a share without locks, so the first must stop.
    this.#expectWrites(reply);
    await this.#write(rival);
    expect((await this.#tryWrite(holder)).error?.code).toBe("data_mismatch");
    await holder.process.end("exit");
    await this.#write(rival);
    return rival;
  }

  async #end(holder: Holder, end: (typeof ENDS)[number]): Promise<void> {
    const { process } = holder;
    this.trace.push(end);
    if (end === "close" || end === "crash during an open") {
      await process.send({ kind: "close", handle: "data" });
    }
    if (end === "close" || end === "exit" || end === "kill") {
      await process.end(end === "close" ? "return" : end);
      return;
    }
    const calls = { crash: undefined, "crash during a write": this.#tryWrite, "crash during an open": this.#tryOpen };
    const call = calls[end]?.call(this, holder).catch(() => undefined);
    // It spins, since the drawn moment is shorter than a timer's resolution.
    for (const endMs = performance.now() + this.#random.integer(0, 300) / 10; performance.now() < endMs;);
    await process.crash();
    await call;
  }

  /** A new machine is also a new boot, and a new boot a new mount. */
  #change(place: Place): Place {
    const depth = this.#random.integer(0, 3);
    const number = this.#nextNumber++;
    const otherSide = place.side === "disk" ? "share" : "disk";
    return {
      side: this.#random.integer(0, 3) === 0 ? otherSide : place.side,
      mount: depth >= 1 ? number : place.mount,
      boot: depth >= 2 ? number : place.boot,
      machine: depth >= 3 ? number : place.machine,
      isContainer: this.#pick([true, false]),
      runtime: this.#pick(["node", "node", "node", "deno without statfs"] as const),
    };
  }

  #start(place: Place): Holder {
    const { side, machine, boot, mount, isContainer, runtime } = place;
    this.trace.push(JSON.stringify(place));
    const root = join(this.#directory, side === "disk" ? "disk" : `mount-${mount}`);
    if (!existsSync(root)) {
      this.#resources.use(mountMirror(join(this.#directory, "disk"), root, SHARES[this.#share]));
    }
    // Deno with few permissions knows a boot only by the uptime.
    const uptime = ["--time", `--boottime=${1_000 * boot}`];
    const namespaces = ["-mu", ...uptime, ...(isContainer ? ["-pf", "--kill-child", "--mount-proc"] : [])];
    const ids = [this.#provideId(`boot-${boot}`), this.#provideId(`machine-${machine}`), `machine-${machine}`];
    const program = [...RUNTIMES[runtime], STORE_PROGRAM, BUILT];
    const process = new StoreProcess("unshare", ...namespaces, "sh", "-ec", BIND_IDS, "sh", ...ids, ...program);
    this.#resources.defer(() => process.end("kill"));
    // The name needs quotes in the advised command.
    return { place, process, path: join(root, "the shop's data") };
  }

  #provideId(name: string): string {
    const path = join(this.#directory, name);
    if (!existsSync(path)) {
      writeFileSync(path, `${randomUUID()}\n`);
    }
    return path;
  }

  #tryOpen({ process, path }: Holder): Promise<Reply> {
    return process.send({ kind: "open", api: "sdk", handle: "data", path, timeoutMs: 10_000 });
  }

  async #tryWrite({ process }: Holder): Promise<Reply> {
    const key = this.#nextKey++;
    const reply = await process.send({ kind: "write", handle: "data", key });
    if (reply.error === undefined) {
      this.#acknowledged.push(key);
    }
    return reply;
  }

  async #write(holder: Holder): Promise<void> {
    for (let count = this.#random.integer(1, 5); count > 0; count--) {
      expect(await this.#tryWrite(holder)).toEqual({ ok: true });
    }
  }

  #expectWrites(reply: Reply): void {
    expect(reply).toEqual({ keys: expect.arrayContaining(this.#acknowledged) });
  }

  #runAdvisedCommand({ error }: Reply): void {
    expect(error).toMatchObject({ code: "data_locked", message: expect.stringContaining(", run: ") });
    const command = mustExist(error?.message.split(", run: ")[1], "the command");
    this.trace.push(command);
    execFileSync("sh", ["-c", command]);
  }

  #pick<T>(choices: readonly T[]): T {
    return mustExist(choices[this.#random.integer(0, choices.length - 1)], "a choice");
  }
}

test.for(seedsOf("KVORUM_RESTART_SEEDS", "1..6"))(
  "restarts: with seed %i the same side always reopens the store, which has every acknowledged write",
  async (seed, { skip, onTestFailed }) => {
    skip(obstacle !== null, obstacle ?? "");
    await using workplace = new Workplace();
    await using restarts = new Restarts(seed, workplace.directory);
    onTestFailed(() => void process.stderr.write(`seed ${seed}:\n  ${restarts.trace.join("\n  ")}\n`));
    await restarts.run();
  },
);
