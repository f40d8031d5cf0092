// One client writes a few keys and watchers elsewhere are notified. Measures latency, and checks order and delivery of
// the last version. Watches may skip versions, but must not go backwards.

import { formatCount, KvorumError, LOG_INDEX_MAX, mustExist, parseRegion, type Region } from "@kvorum/base";
import type { ClusterKv } from "@kvorum/cluster";
import { type Check, requireExamined } from "@kvorum/report";
import type { KvEntryMaybe, KvKey } from "@kvorum/sdk";
import { z } from "zod";
import { positiveDurationText, regionText } from "../../common-schema.ts";
import { FINAL_CHECK_MS_MAX } from "../../limits.ts";
import { lastVersionstampOf } from "../../recording/abandoned-branches.ts";
import { epochOf } from "../../recording/acknowledged-writes.ts";
import { acknowledge } from "../acknowledge.ts";
import type { LoadPhase } from "../arrivals.ts";
import { levelSchema } from "../consistency-schema.ts";
import { loadFields, ONE_RATE } from "../load-schema.ts";
import { pick } from "../pick.ts";
import { type ClientOperation, planOperations } from "../plan-operations.ts";
import { recordOperation } from "../record-operation.ts";
import { waitUntil } from "../wait.ts";
import { type Notice, WatchedKey } from "../watched-key.ts";
import { WorkloadClients } from "../workload-clients.ts";
import { type IsLost, WorkloadDriver } from "../workload-driver.ts";
import type { CountsOf, WorkloadKind } from "../workload-kind.ts";

const watchSchema = z
  .strictObject({
    kind: z.literal("watch").describe("One client writes keys that the others watch."),
    ...loadFields,
    writerRegion: regionText.optional().describe("where the writes are made; default: the primary region"),
    keys: z.int().min(1).max(10).default(1).describe("keys that each watcher watches"),
    consistency: levelSchema
      .exclude(["bounded"])
      .default("eventual")
      .describe(
        "consistency level of the watches: strong ones are served by the leader, others by the nearest replica",
      ),
    wakeUpWithin: positiveDurationText
      .optional()
      .describe("after the load, one more write must reach every watcher within this time"),
  })
  .refine(...ONE_RATE)
  .transform(({ wakeUpWithin, ...rest }) => ({ ...rest, wakeUpWithinMs: wakeUpWithin }))
  .readonly();

type WatchWorkload = z.output<typeof watchSchema>;

const COUNTS = ["writes", "notices", "goingBack", "missedLast"] as const;

interface WatchOperation extends ClientOperation {
  readonly keyNumber: number;
  /** The value: writes are numbered in the order in which they are due. */
  readonly sequence: number;
}

interface Watcher {
  readonly keys: readonly WatchedKey[];
  client: ClusterKv;
  /** The state that served the last notification. */
  servedFrom: string;
}

export const watchKind = {
  schema: watchSchema,
  counts: COUNTS,
  otherRegions: ({ writerRegion }) => [{ region: writerRegion, path: ["writerRegion"] }],
  describe: ({ keys, writerRegion }) =>
    `changes of ${formatCount(keys, "key")}, written in ${writerRegion ?? "the primary region"}`,
  draw: (random, regions) =>
    ["strong", pick(random, ["session", "eventual"])].map((consistency) => ({
      consistency,
      writerRegion: pick(random, regions),
      ratePerSecond: 0.5,
      wakeUpWithin: "5s",
    })),
  createDriver: (workload, name, context) => new WatchDriver(workload, name, context),
} satisfies WorkloadKind<WatchWorkload>;

class WatchDriver extends WorkloadDriver<WatchOperation, WatchWorkload> {
  readonly #writerRegion = parseRegion(this.workload.writerRegion ?? this.context.primaryRegion);
  readonly #writer = new WorkloadClients();
  readonly #watching = new WorkloadClients();
  readonly #counts = { writes: 0, notices: 0, goingBack: 0 };
  /** For each notification that went backwards, the state that served the previous one. */
  readonly #wentBackFrom: string[] = [];
  #isLost: IsLost = () => false;
  #isFinished = false;
  #watchers: readonly Watcher[] = [];
  #readings: readonly Promise<void>[] = [];
  /** Why a watch ended before it was cancelled. */
  #watchFailure: KvorumError | null = null;

  /**
   * `writes`: acknowledged writes. `missedLast` (watchers without a last version) and `goingBack` (notifications) must
   * be 0.
   */
  get counts(): CountsOf<typeof COUNTS> {
    return { ...this.#counts, missedLast: this.#missedLast };
  }

  get checks(): readonly Check[] {
    const { notices, goingBack } = this.#counts;
    const ended = this.#watchFailure === null ? "" : `; a watch ended: ${this.#watchFailure.message}`;
    return [
      {
        name: `${this.name}: watchers learn of the last version`,
        ok: this.#missedLast === 0 && (this.workload.wakeUpWithinMs === undefined || this.#watchFailure === null),
        detail: `${this.#missedLast} of ${this.#watchers.length} watchers missed a final version${ended}`,
      },
      {
        name: `${this.name}: watches do not go back`,
        ok: goingBack === 0,
        detail: `${goingBack} of ${notices} notifications were older than a previous one`,
      },
    ].map((check) => requireExamined(this.#counts.writes, check));
  }

  async prepare(): Promise<void> {
    await Promise.all([
      this.#writer.open(this.context, 1, { region: this.#writerRegion, name: this.name }),
      this.#watching.open(this.context, this.workload.clients, { region: this.region, name: this.name }),
    ]);
    this.#watchers = this.#watching.all.map((client) => ({
      keys: Array.from({ length: this.workload.keys }, () => new WatchedKey()),
      client,
      servedFrom: "",
    }));
    this.#readings = this.#watchers.map((watcher) => this.#read(watcher));
  }

  plan(phases: readonly LoadPhase[]): Iterable<WatchOperation> {
    const { random } = this.context;
    const keyNumbers = random.stream("key");
    let sequence = 0;
    const choose = () => {
      sequence += 1;
      return { keyNumber: keyNumbers.integer(0, this.workload.keys - 1), sequence };
    };
    return planOperations(this.workload, { phases, random, choose });
  }

  async execute(operation: WatchOperation, intendedAtMs: number): Promise<void> {
    await recordOperation(this.context, { region: this.#writerRegion, kind: "write", intendedAtMs }, () =>
      this.#write(operation),
    );
  }

  protected override regionOf(): Region {
    return this.#writerRegion;
  }

  /** Waits for the last versions, then ends the watches. */
  override async finish(isLost: IsLost): Promise<void> {
    this.#isLost = isLost;
    const { wakeUpWithinMs, consistency } = this.workload;
    const { longestDelayMs = 0, recorder } = this.context;
    const delayMs = consistency === "strong" ? 0 : Math.max(longestDelayMs, recorder.longestDelayMs);
    const isCurrent = (): boolean => this.#missedLast === 0;
    await waitUntil(this.context, isCurrent);
    // The first write replaces long polls that faults have lost. The second must wake the watchers before their polls time out.
    for (const timeoutMs of wakeUpWithinMs === undefined ? [] : [FINAL_CHECK_MS_MAX, wakeUpWithinMs]) {
      await waitUntil(this.context, () => this.#write({ keyNumber: 0, sequence: 0 }).then(() => true)).catch(
        (thrown: unknown) => {
          this.#watchFailure ??= KvorumError.from(thrown);
        },
      );
      await waitUntil(this.context, isCurrent, timeoutMs + delayMs);
    }
    // After a forced failover an eventual watch starts over at any replica; the others only leave what was lost.
    const mayGoBack = (from: string): boolean =>
      isLost(consistency === "eventual" ? lastVersionstampOf({ epoch: epochOf(from), index: LOG_INDEX_MAX }) : from);
    this.#counts.goingBack = this.#wentBackFrom.filter((from) => !mayGoBack(from)).length;
    this.#isFinished = true;
    for (const { client } of this.#watchers) {
      client[Symbol.dispose]();
    }
    await Promise.all(this.#readings);
  }

  async #write({ keyNumber, sequence }: Pick<WatchOperation, "keyNumber" | "sequence">): Promise<void> {
    const writer = { client: this.#writer.at(0), region: this.#writerRegion };
    const set = () => writer.client.set(this.#keyOf(keyNumber), sequence);
    const { versionstamp, ackedAtMs: atMs } = await acknowledge(this.context, writer, set);
    this.#counts.writes += 1;
    for (const { keys } of this.#watchers) {
      this.#record(mustExist(keys[keyNumber], "a watched key").acknowledged({ versionstamp, atMs }));
    }
  }

  /** Until the client is closed. A session whose bookmark was lost is replaced. */
  async #read(watcher: Watcher): Promise<void> {
    try {
      const keys = watcher.keys.map((_, number) => this.#keyOf(number));
      const reader = watcher.client.watch(keys, { consistency: this.workload.consistency }).getReader();
      for (let emission = await reader.read(); !emission.done; emission = await reader.read()) {
        this.#notice(watcher, emission.value);
      }
    } catch (thrown) {
      const failure = KvorumError.from(thrown);
      const next =
        failure.code === "bookmark_lost"
          ? await this.context.openClient({ region: this.region, name: this.name }).catch(() => null)
          : null;
      if (next === null || this.#isFinished) {
        this.#watchFailure ??= failure;
        return;
      }
      watcher.client[Symbol.dispose]();
      await this.#read(Object.assign(watcher, { client: next, servedFrom: "" }));
    }
  }

  #notice(watcher: Watcher, entries: readonly KvEntryMaybe<unknown>[]): void {
    const atMs = this.context.clock.nowMs();
    const before = watcher.servedFrom;
    for (const [number, { versionstamp, provenance }] of entries.entries()) {
      const { wentBack, notices } = mustExist(watcher.keys[number], "a watched key").noticed({ versionstamp, atMs });
      watcher.servedFrom = provenance.versionstamp;
      if (before !== "" && (wentBack || watcher.servedFrom < before)) {
        this.#wentBackFrom.push(before);
      }
      this.#counts.notices += 1;
      this.#record(notices);
    }
  }

  #record(notices: readonly Notice[]): void {
    for (const { ackedAtMs: intendedAtMs, noticedAtMs: endedAtMs } of notices) {
      this.context.recorder.succeeded({ region: this.region, kind: "watch", intendedAtMs, endedAtMs });
    }
  }

  get #missedLast(): number {
    return this.#watchers.filter(({ keys }) => keys.some((key) => key.isBehind(this.#isLost))).length;
  }

  #keyOf(number: number): KvKey {
    return [this.name, number];
  }
}
