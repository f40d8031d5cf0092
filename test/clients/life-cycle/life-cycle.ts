// One seeded life cycle of a few stores, run step by step on kvorum and on Deno's own KV. Each step must give Deno's result, or an
// error whose cause is present. The error's remedy is then followed, after which the step must give Deno's result.
import { cpSync, existsSync, mkdirSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { createPrng, mustExist, type Prng } from "@kvorum/base";
import { expect } from "vitest";
import type { ProcessEnd, Reply, StoreProcess } from "./store-process.ts";

const STEPS = 18;
const NAMES = ["a", "a", "a", "b", "b", "c"];

/** The same program on both stores. */
export interface ProcessPair {
  readonly name: string;
  readonly kvorum: StoreProcess;
  readonly deno: StoreProcess;
}

interface Handle {
  readonly id: number;
  readonly pair: ProcessPair;
  /** The name that was opened, and those to which its store was renamed. */
  readonly names: string[];
  /** Its store was deleted, renamed or replaced. */
  isStale: boolean;
}

interface Store {
  /** Otherwise Deno's data is partly in its write-ahead log, and its file alone has no defined contents. */
  readonly wasClosed: boolean;
  /** For a file that was copied or renamed alone: the directory that was beside it then. */
  readonly omitted?: string | undefined;
}

export class LifeCycle {
  /** The steps so far, for the report of a failure. */
  readonly trace: string[] = [];
  readonly #random: Prng;
  readonly #directory: string;
  readonly #pairs: readonly ProcessPair[];
  readonly #api: "sdk" | "register";
  readonly #handles = new Set<Handle>();
  readonly #stores = new Map<string, Store>();

  constructor(seed: number, directory: string, pairs: readonly ProcessPair[]) {
    this.#random = createPrng(seed);
    this.#directory = directory;
    this.#pairs = pairs;
    this.#api = this.#pick(["sdk", "register", "register"]);
    this.trace.push(`seed ${seed}, through ${this.#api}`);
    mkdirSync(join(directory, "kvorum"));
    mkdirSync(join(directory, "deno"));
  }

  async run(): Promise<void> {
    for (let step = 0; step < STEPS; step++) {
      await this.#step();
    }
    await this.#close([...this.#handles]);
    for (const name of [...this.#stores.keys()]) {
      await this.#close([await this.#open(this.#pick(this.#pairs), name)]);
    }
  }

  /** Steps that start a process or a thread are rare because they are slow. */
  async #step(): Promise<unknown> {
    const name = this.#pick(NAMES);
    const pair = this.#pick(this.#pairs);
    const handle = this.#handles.size > 0 ? this.#pick([...this.#handles]) : undefined;
    const steps: readonly (readonly [weight: number, run: (() => unknown) | undefined])[] = [
      [20, () => this.#open(pair, name)],
      [1, () => this.#runWorker(pair, name)],
      [5, () => this.#delete(name)],
      [12, () => this.#transfer("copy", name)],
      [5, () => this.#transfer("rename", name)],
      [35, handle && (() => this.#use(handle, "write"))],
      [5, handle && (() => this.#use(handle, "read"))],
      [25, handle && (() => this.#close([handle]))],
      [2, handle && (() => this.#end(handle.pair, this.#pick(["return", "exit", "kill"])))],
    ];
    return await this.#pick(steps.flatMap(([length, run]) => (run ? Array.from({ length }, () => run) : [])))();
  }

  async #open(pair: ProcessPair, name: string): Promise<Handle> {
    const id = this.trace.push(`${pair.name}: open ${name} as ${this.trace.length + 1}`);
    const command = { kind: "open", handle: id };
    const reply = await this.#openWithRemedies(pair, name, command);
    expect(reply).toEqual(await pair.deno.send({ ...command, path: this.#pathOf("deno", name) }));
    const handle = { id, pair, names: [name], isStale: false };
    this.#handles.add(handle);
    this.#stores.set(name, { wasClosed: false });
    return handle;
  }

  async #runWorker(pair: ProcessPair, name: string): Promise<void> {
    const end = this.#pick(["close", "return", "terminate"]);
    const command = { kind: "worker", end, key: this.trace.push(`${pair.name}: a worker writes to ${name}; ${end}`) };
    const reply = await this.#openWithRemedies(pair, name, command);
    // Otherwise Deno would close its files in the background, during the next steps.
    expect(reply).toEqual(await pair.deno.send({ ...command, end: "close", path: this.#pathOf("deno", name) }));
    this.#stores.set(name, { wasClosed: end === "close" && this.#handlesOf(name).length === 0 });
  }

  async #openWithRemedies(pair: ProcessPair, name: string, command: object): Promise<Reply> {
    const path = this.#pathOf("kvorum", name);
    const send = (): Promise<Reply> => pair.kvorum.send({ ...command, api: this.#api, path });
    const omitted = this.#stores.get(name)?.omitted;
    let reply = await send();
    if (reply.error?.code === "data_mismatch" && omitted !== undefined) {
      this.trace.push("refused: the file came without its directory");
      expect(reply.error.message).toContain(`${name}.kvorum`);
      rmSync(`${path}.kvorum`, { recursive: true, force: true });
      cpSync(omitted, `${path}.kvorum`, { recursive: true });
      reply = await send();
    }
    return reply;
  }

  async #use(handle: Handle, kind: "read" | "write"): Promise<void> {
    const command = { kind, handle: handle.id, key: this.trace.push(`${kind} through ${handle.id}`) };
    const reply = await handle.pair.kvorum.send(command);
    if (reply.error?.code === "data_mismatch" && handle.isStale) {
      this.trace.push("refused: the store is gone");
      expect(reply.error.message).toMatch(/deleted, moved or replaced.*open the store again/);
      await this.#close([handle]);
      await this.#open(handle.pair, mustExist(handle.names.at(-1), "a name"));
    } else {
      expect(reply).toEqual(await handle.pair.deno.send(command));
    }
  }

  async #close(handles: readonly Handle[]): Promise<void> {
    for (const handle of handles) {
      const { id, pair, names, isStale } = handle;
      this.trace.push(`close ${id}`);
      await Promise.all([pair.kvorum, pair.deno].map((side) => side.send({ kind: "close", handle: id })));
      this.#handles.delete(handle);
      for (const name of isStale ? [] : names) {
        this.#stores.set(name, { wasClosed: this.#handlesOf(name).length === 0 });
      }
    }
  }

  async #end(pair: ProcessPair, how: ProcessEnd): Promise<void> {
    this.trace.push(`${pair.name}: ${how}`);
    await Promise.all([pair.kvorum.end(how), pair.deno.end(how)]);
    for (const handle of this.#handles) {
      if (handle.pair === pair) {
        this.#handles.delete(handle);
      }
    }
  }

  #delete(name: string, isFileAlone: boolean = this.#api === "register" && this.#random.float() < 0.5): void {
    this.trace.push(`delete ${name}${isFileAlone ? ", the file alone" : ""}`);
    for (const path of this.#filesOf(name, isFileAlone)) {
      rmSync(path, { recursive: true, force: true });
    }
    this.#forget(name);
  }

  /** Replaces the store `to`, so a copy of a copy puts it back. */
  async #transfer(kind: "copy" | "rename", to: string): Promise<void> {
    const sources = [...this.#stores].filter(([name]) => name !== to);
    if (sources.length === 0) {
      return;
    }
    const [from, store] = this.#pick(sources);
    const isFileAlone = this.#api === "register" && store.wasClosed && this.#random.float() < 0.7;
    let { omitted } = store;
    if (isFileAlone) {
      // SQLite's behavior is undefined if its file is overwritten while it is open.
      await this.#close(this.#handlesOf(to));
      if (omitted === undefined) {
        omitted = join(this.#directory, `omitted-${this.trace.length}`);
        cpSync(this.#pathOf("kvorum", `${from}.kvorum`), omitted, { recursive: true });
      }
    }
    this.#delete(to, isFileAlone);
    this.trace.push(`${kind} ${from} to ${to}${isFileAlone ? ", the file alone" : ""}`);
    const targets = this.#filesOf(to, isFileAlone);
    const transfer = kind === "rename" ? renameSync : (a: string, b: string) => cpSync(a, b, { recursive: true });
    for (const [index, source] of this.#filesOf(from, isFileAlone).entries()) {
      if (existsSync(source)) {
        transfer(source, mustExist(targets[index], "a target"));
      }
    }
    this.#stores.set(to, { ...store, omitted });
    if (kind === "rename") {
      this.#forget(from);
      for (const handle of this.#handlesOf(from)) {
        handle.names.push(to);
      }
    }
  }

  #forget(name: string): void {
    this.#stores.delete(name);
    for (const handle of this.#handlesOf(name)) {
      handle.isStale = true;
    }
  }

  #filesOf(name: string, isFileAlone: boolean): readonly string[] {
    return [
      ...["", "-wal", "-shm"].map((suffix) => this.#pathOf("deno", name + suffix)),
      ...(isFileAlone ? [""] : ["", ".kvorum"]).map((suffix) => this.#pathOf("kvorum", name + suffix)),
    ];
  }

  #pathOf(side: "kvorum" | "deno", name: string): string {
    return join(this.#directory, side, name);
  }

  #handlesOf(name: string): Handle[] {
    return [...this.#handles].filter(({ names }) => names.includes(name));
  }

  #pick<const T>(items: readonly T[]): T {
    return mustExist(items[this.#random.integer(0, items.length - 1)], "an item");
  }
}
