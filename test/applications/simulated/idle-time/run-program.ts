// Runs a drawn program on kvorum/testing, and records all that it sees.
import { KvorumError } from "@kvorum/base";
import type { Kv } from "@kvorum/sdk";
import { type CreateClusterOptions, createCluster, type EmulatedCluster } from "@kvorum/testing";
import { type Fault, MINUTE_MS, PRIMARY, type Program, type Step } from "./draw-program.ts";

const TIMEOUT_CODES = ["deadline_exceeded", "no_leader", "unreachable", "region_fenced"];

export interface Observation {
  /** Since the program began. */
  readonly atMs: number;
  readonly value: string;
  readonly ageMs?: number | null | undefined;
}

export interface Recording {
  /** By the watch, message or step that saw them, in order. */
  readonly observations: ReadonlyMap<string, readonly Observation[]>;
  /** Of the datacenters that run at the end: a measure of the time that was simulated. */
  readonly heartbeats: number;
}

interface Message {
  readonly name: string;
  readonly failures: number;
  readonly handlerMinutes: number;
}

export async function runProgram(program: Program, options: CreateClusterOptions): Promise<Recording> {
  await using cluster = await createCluster(program.topology, options);
  return await new ProgramRun(program, cluster).run();
}

class ProgramRun {
  readonly #program: Program;
  readonly #cluster: EmulatedCluster;
  readonly #startMs: number;
  readonly #startWallMs: number;
  readonly #writer: Kv;
  readonly #readers = new Map<string, Kv>();
  readonly #observations = new Map<string, Observation[]>();
  #deliveries = 0;
  #killed = "";

  constructor(program: Program, cluster: EmulatedCluster) {
    this.#program = program;
    this.#cluster = cluster;
    this.#startMs = cluster.nowMs;
    this.#startWallMs = cluster.wallNowMs;
    this.#writer = cluster.client(PRIMARY);
  }

  async run(): Promise<Recording> {
    const { steps, faults, minutes, listenMinute, waits } = this.#program;
    const cluster = this.#cluster;
    const actions = [
      { atMs: listenMinute * MINUTE_MS, act: async () => this.#listen() },
      ...steps.map((step, i) => ({
        atMs: step.minute * MINUTE_MS + 1_000 * (i % 2),
        act: () => this.#take(step, `${i}`),
      })),
      ...faults.flatMap((fault) => [
        { atMs: fault.fromMs, act: () => this.#inject(fault) },
        { atMs: fault.untilMs, act: () => this.#repair(fault) },
      ]),
    ].sort((a, b) => a.atMs - b.atMs);
    for (const { atMs, act } of actions) {
      if (waits === "timers") {
        cluster.callAt(this.#startMs + atMs, act);
      } else if (waits === "concurrent") {
        void cluster.sleepUntil(this.#startMs + atMs).then(act);
      } else {
        await cluster.advance(this.#startMs + atMs - cluster.nowMs);
        void act();
      }
    }
    await cluster.sleepUntil(this.#startMs + minutes * MINUTE_MS + 15_000);
    const entries = await Array.fromAsync(this.#writer.list({ prefix: ["expiring"] }));
    this.#see("end", entries.map(({ key }) => key[1]).join());
    const sent = cluster.datacenters.flatMap(({ status }) => status?.sentMessages ?? []);
    return { observations: this.#observations, heartbeats: sent.reduce((sum, { heartbeat }) => sum + heartbeat, 0) };
  }

  #see(name: string, value: string, ageMs?: number | null): void {
    const { nowMs, wallNowMs, closing } = this.#cluster;
    const atMs = nowMs - this.#startMs;
    const clocks = Math.abs(wallNowMs - this.#startWallMs - atMs) <= 1 ? "" : ", and the wall clock disagrees";
    if (!closing.aborted) {
      this.#observations.set(name, [...(this.#observations.get(name) ?? []), { atMs, value: value + clocks, ageMs }]);
    }
  }

  /** A single attempt that times out may be applied later or never, depending on jitter. */
  get #mayWrite(): boolean {
    const atMs = this.#cluster.nowMs - this.#startMs;
    return !this.#program.faults.some(
      ({ kind, region, fromMs, untilMs }) =>
        fromMs < atMs && atMs < untilMs && (region === PRIMARY || kind === "kill-leader"),
    );
  }

  async #take(step: Step, name: string): Promise<void> {
    try {
      await this.#perform(step, name);
    } catch (error) {
      // Which of these a call gets depends on the node that it tried last.
      if (!(error instanceof KvorumError && TIMEOUT_CODES.includes(error.code))) {
        throw error;
      }
      this.#see(name, "timed out");
    }
  }

  async #perform(step: Step, name: string): Promise<void> {
    const cluster = this.#cluster;
    if (step.kind === "expire" && this.#mayWrite) {
      await this.#writer.set(["expiring", name], name, { expireIn: step.inMinutes * MINUTE_MS });
      await cluster.advance(3_000);
      const kv = cluster.client(step.watchFrom);
      for await (const [entry] of kv.watch([["expiring", name]], { consistency: step.level })) {
        this.#see(name, String(entry.value));
      }
    } else if (step.kind === "enqueue" && this.#mayWrite) {
      const message: Message = { name, failures: step.retryMinutes.length, handlerMinutes: step.handlerMinutes };
      const backoffSchedule = step.retryMinutes.map((it) => it * MINUTE_MS);
      await this.#writer.enqueue(message, { delay: step.inMinutes * MINUTE_MS, backoffSchedule });
    } else if (step.kind === "read") {
      await cluster.advance(6_000);
      await this.#read(step, name);
    } else if (step.kind === "write") {
      await this.#writeUntilAcknowledged(step.region, name);
    } else if (step.kind === "interval") {
      const tick = (): void => {
        this.#see(name, "tick");
        cluster.callAt(cluster.nowMs + step.everyMinutes * MINUTE_MS, tick);
      };
      tick();
    } else if (step.kind === "poll") {
      // Like a scheduler that wakes only to look at the clock.
      const tick = (): void => {
        this.#see(name, "poll");
        cluster.callAt(cluster.nowMs + (step.minute % 2 === 0 ? 3_000 : MINUTE_MS / 2), tick);
      };
      tick();
    } else if (step.kind === "until") {
      await cluster.advance(12_000);
      const deliveries = this.#deliveries;
      const minute = Math.floor(cluster.nowMs / MINUTE_MS) + step.withinMinutes;
      const isDone = (): boolean =>
        step.awaits === "message" ? this.#deliveries > deliveries : Math.floor(cluster.nowMs / MINUTE_MS) === minute;
      await cluster.until(isDone, step.withinMinutes * MINUTE_MS);
      this.#see(name, "met");
    }
  }

  /** Also during an outage. Every attempt writes the same value, so it does not matter which of them is applied. */
  async #writeUntilAcknowledged(region: string, name: string): Promise<void> {
    const kv = this.#cluster.client(region);
    for (;;) {
      try {
        await kv.set(["written", name], name);
        break;
      } catch (error) {
        if (!(error instanceof KvorumError && [...TIMEOUT_CODES, "outcome_unknown"].includes(error.code))) {
          throw error;
        }
        await this.#cluster.advance(1_000);
      }
    }
    this.#see(name, `wrote ${(await kv.get(["written", name])).value}`);
  }

  async #read({ region, level, boundMinutes }: Extract<Step, { kind: "read" }>, name: string): Promise<void> {
    const kv = this.#readers.get(region) ?? this.#cluster.client(region);
    this.#readers.set(region, kv);
    const consistency = level === "bounded" ? { level, maxStalenessMs: boundMinutes * MINUTE_MS } : level;
    const keys = this.#program.steps.map((_, i) => ["expiring", `${i}`]);
    const entries = await kv.getMany(keys, { consistency });
    const provenance = entries[0]?.provenance;
    const values = entries.flatMap(({ value }) => value ?? []).join();
    this.#see(name, `${values} in ${provenance?.region}, strong: ${provenance?.strong}`, provenance?.ageMs);
    const replica = this.#cluster.datacenters.find((it) => it.region === region && region !== PRIMARY)?.status;
    this.#see(`${name} status`, `${replica?.role}`, replica?.silenceMs);
  }

  #listen(): void {
    const kv = this.#cluster.client(this.#program.listenFrom);
    void kv.listenQueue(async (value) => {
      const { name, failures, handlerMinutes } = value as Message;
      this.#deliveries += 1;
      this.#see(name, "delivered");
      const attempt = this.#observations.get(name)?.length ?? 0;
      await this.#cluster.advance(handlerMinutes * MINUTE_MS);
      if (attempt <= failures) {
        throw new Error("the handler fails");
      }
    });
  }

  async #inject({ kind, region }: Fault): Promise<void> {
    const cluster = this.#cluster;
    this.#killed = kind === "kill-leader" ? (cluster.leader ?? "") : region;
    const injections = {
      partition: () => cluster.partition(region),
      kill: () => cluster.kill(region),
      pause: () => cluster.pause(region),
      "pause-shipping": () => cluster.pauseShipping(region),
      "kill-leader": () => cluster.kill(this.#killed),
      slow: () => cluster.slow(PRIMARY, region, 600),
      "slow-disk": () => cluster.slowDisk(region, 200),
      adversary: () => cluster.adversary(30_000),
      bandwidth: () => cluster.bandwidth(PRIMARY, region, 100_000),
      loss: () => cluster.changeLinks({ changes: [{ from: PRIMARY, to: region, bothWays: true, lossPercent: 2 }] }),
    };
    await injections[kind]();
  }

  async #repair({ kind, region }: Fault): Promise<void> {
    const cluster = this.#cluster;
    if (kind === "kill" || kind === "kill-leader") {
      await cluster.restart(this.#killed);
    } else if (kind === "pause") {
      cluster.resume(region);
    } else if (kind === "adversary") {
      cluster.adversary(null);
    } else {
      cluster.heal();
    }
  }
}
