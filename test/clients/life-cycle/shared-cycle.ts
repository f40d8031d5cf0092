// One seeded life cycle of a store that several processes and threads write at the same time. They start, close, exit and are killed
// at drawn moments. No call may fail, and the store must end up with exactly what the actors' own tallies allow.
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { createPrng, mustExist, type Prng } from "@kvorum/base";
import { expect } from "vitest";
import type { ProcessEnd, StoreProcess } from "./store-process.ts";

const STEPS = 8;
const WRITERS_MAX = 4;
/** The pauses are inputs, which move a step into an open or a takeover. No check depends on them. */
const PAUSES_MS = [0, 0, 2, 10, 30, 100];

export interface Host {
  readonly name: string;
  readonly process: StoreProcess;
}

interface Actor {
  readonly id: number;
  readonly host: Host;
  readonly isThread: boolean;
}

interface TallyLine {
  readonly sent?: number;
  readonly hasMessage?: boolean;
  readonly acknowledged?: number;
  readonly versionstamp?: string;
  readonly error?: string;
}

export class SharedCycle {
  /** The steps so far, for the report of a failure. */
  readonly trace: string[] = [];
  readonly #random: Prng;
  readonly #directory: string;
  readonly #path: string;
  readonly #hosts: readonly Host[];
  readonly #writers = new Set<Actor>();
  #observer: Actor | undefined;
  #actorCount = 0;

  constructor(seed: number, directory: string, hosts: readonly Host[]) {
    this.#random = createPrng(seed);
    this.#directory = directory;
    this.#path = join(directory, "store");
    this.#hosts = hosts;
    const isFile = this.#pick([true, false]);
    this.trace.push(`seed ${seed}, in a ${isFile ? "file" : "directory"}`);
    if (isFile) {
      writeFileSync(this.#path, "");
    }
  }

  async run(): Promise<void> {
    await this.#startWriter();
    await this.#startWriter();
    await this.#awaitProgress();
    for (let step = 0; step < STEPS; step++) {
      await sleep(this.#pick(PAUSES_MS));
      await this.#step();
    }
    await this.#awaitProgress();
    for (const writer of this.#writers) {
      await this.#stop(writer, "close");
    }
    await this.#verify();
  }

  #step(): Promise<void> {
    // The oldest writer is the most likely holder.
    const [oldest] = this.#writers;
    if (oldest === undefined || (this.#writers.size === 1 && this.#random.float() < 0.8)) {
      return this.#startWriter();
    }
    const writer = this.#pick([oldest, this.#pick([...this.#writers])]);
    const steps: readonly (readonly [weight: number, run: false | (() => Promise<void>)])[] = [
      [6, this.#writers.size < WRITERS_MAX && (() => this.#startWriter())],
      [2, this.#observer === undefined && (() => this.#startObserver())],
      [4, () => this.#awaitProgress()],
      [3, () => this.#stop(writer, "close")],
      [2, writer.isThread && (() => this.#stop(writer, "return"))],
      [6, writer.isThread && (() => this.#stop(writer, "terminate"))],
      [
        4,
        writer.host !== this.#observer?.host &&
          (() => this.#end(writer.host, this.#pick(["return", "exit", "kill", "kill"]))),
      ],
    ];
    return this.#pick(steps.flatMap(([length, run]) => (run ? Array.from({ length }, () => run) : [])))();
  }

  async #startWriter(): Promise<void> {
    const plan = { lanes: this.#pick([1, 1, 4, 64]), commitsPerOpen: this.#pick([1, 20, 1e9, 1e9, 1e9]) };
    this.#writers.add(await this.#start(plan));
  }

  async #startObserver(): Promise<void> {
    this.#observer = await this.#start({ isObserver: true });
  }

  async #start(plan: object): Promise<Actor> {
    const actor = { id: this.#actorCount++, host: this.#pick(this.#hosts), isThread: this.#random.float() < 0.4 };
    const { id, host, isThread } = actor;
    this.trace.push(`${host.name}: start ${id}${isThread ? " in a thread" : ""}, ${JSON.stringify(plan)}`);
    await this.#send(actor, { kind: "start", ...plan, isThread, path: this.#path, tally: this.#tallyOf(id) });
    return actor;
  }

  async #awaitProgress(): Promise<void> {
    for (const writer of this.#writers) {
      this.trace.push(`await a commit of ${writer.id}`);
      await this.#send(writer, { kind: "progress" });
    }
  }

  async #stop(writer: Actor, how: "close" | "return" | "terminate"): Promise<void> {
    this.trace.push(`${how} ${writer.id}`);
    this.#writers.delete(writer);
    await this.#send(writer, { kind: "stop", how });
  }

  /** A process that returns must exit although it has closed nothing, and although the other writers continue. */
  async #end(host: Host, how: ProcessEnd): Promise<void> {
    for (const writer of [...this.#writers].filter((it) => it.host === host)) {
      await (how === "return" ? this.#stop(writer, how) : this.#writers.delete(writer));
    }
    this.trace.push(`${host.name}: ${how}`);
    await host.process.end(how);
  }

  async #verify(): Promise<void> {
    this.trace.push("verify");
    const { counts = {}, error } = await this.#pick(this.#hosts).process.send({ kind: "list", path: this.#path });
    expect(error).toBeUndefined();
    const { total = 0, ...commits } = counts;
    const expected: Record<string, number> = {};
    const enqueued: string[] = [];
    for (let id = 0; id < this.#actorCount; id++) {
      const lines = this.#readTally(id);
      const stamps = new Map(lines.map(({ acknowledged, versionstamp }) => [acknowledged, versionstamp]));
      // A commit that was in flight when its actor was killed may be applied or not, but never twice.
      const applied = lines.filter(
        ({ sent }) => sent !== undefined && (stamps.has(sent) || `commit/${id}/${sent}` in commits),
      );
      for (const { sent, hasMessage } of applied) {
        expected[`commit/${id}/${sent}`] = 1;
        enqueued.push(...(hasMessage ? [`${id}/${sent}`] : []));
      }
      const order = applied.flatMap(({ sent }) => stamps.get(sent) ?? []);
      expect(order, `the order of the commits of ${id}`).toEqual(order.toSorted());
    }
    expect(commits).toEqual(expected);
    expect(total).toBe(Object.keys(expected).length);
    expect(total).toBeGreaterThan(0);
    if (this.#observer !== undefined) {
      this.trace.push("await the observer's total and messages");
      await this.#send(this.#observer, { kind: "stop", total, enqueued });
      this.#readTally(this.#observer.id);
    }
  }

  #readTally(id: number): readonly TallyLine[] {
    const text = existsSync(this.#tallyOf(id)) ? readFileSync(this.#tallyOf(id), "utf8") : "";
    // A kill may have cut the last line short.
    const lines = text
      .split("\n")
      .slice(0, -1)
      .map((line): TallyLine => JSON.parse(line));
    expect(lines.flatMap(({ error }) => error ?? [])).toEqual([]);
    return lines;
  }

  async #send({ id, host }: Actor, command: object): Promise<void> {
    expect(await host.process.send({ ...command, id })).toEqual({});
  }

  #tallyOf(id: number): string {
    return join(this.#directory, `tally-${id}`);
  }

  #pick<const T>(items: readonly T[]): T {
    return mustExist(items[this.#random.integer(0, items.length - 1)], "an item");
  }
}
