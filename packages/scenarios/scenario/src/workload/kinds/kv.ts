// Single-key reads and writes, range reads and read-modify-writes: the load of most scenarios. It has no checks of its
// own; the replicas measure the staleness of its reads.

import { formatCount, sharedBytes } from "@kvorum/base";
import type { ClusterKv } from "@kvorum/cluster";
import type { OperationKind } from "@kvorum/measurements";
import type { Check } from "@kvorum/report";
import type { KvKey } from "@kvorum/sdk";
import { z } from "zod";
import {
  LIST_LIMIT_MAX,
  PRELOAD_BATCH_BYTES_MAX,
  PRELOAD_BATCH_KEYS_MAX,
  PRELOADED_BYTES_MAX,
  PRELOADED_KEYS_MAX,
} from "../../limits.ts";
import { acknowledge } from "../acknowledge.ts";
import type { LoadPhase } from "../arrivals.ts";
import { consistencyOf, type Level, levelSchema, maxStalenessSchema } from "../consistency-schema.ts";
import { createKeyChooser } from "../key-chooser.ts";
import { KeyRing } from "../key-ring.ts";
import { keysFrom, keysSchema, problemsOfKeys } from "../keys-schema.ts";
import { type InOneRegion, loadFields, ONE_RATE } from "../load-schema.ts";
import { type ClientOperation, planOperations } from "../plan-operations.ts";
import { recordOperation } from "../record-operation.ts";
import { sizesFrom, valueSizeSchema } from "../value-sizes.ts";
import { WorkloadClients } from "../workload-clients.ts";
import { WorkloadDriver } from "../workload-driver.ts";
import type { CountsOf, WorkloadKind } from "../workload-kind.ts";
import { writeChecked } from "../write-checked.ts";
import { ACTION_KIND, actionAt, type KvAction, keyDistributionOf, mixSchema, sharesOf, ycsbSchema } from "./kv-mix.ts";

const kvSchema = z
  .strictObject({
    kind: z.literal("kv").default("kv").describe("Reads and writes single keys."),
    ...loadFields,
    mix: mixSchema.optional().describe("the percentage of each operation; they must add up to 100"),
    ycsb: ycsbSchema,
    readConsistency: levelSchema.optional().describe("consistency level of a ycsb workload's reads; default: eventual"),
    keys: keysSchema.describe("which keys are used, and how often"),
    valueSizeBytes: valueSizeSchema.default(100),
    preload: z
      .boolean()
      .default(false)
      .describe("every key is written and replicated before the load; a ycsb workload otherwise writes up to 10,000"),
    maxStaleness: maxStalenessSchema,
    listLimit: z.int().min(1).max(LIST_LIMIT_MAX).default(20).describe("entries of a page"),
    listConsistency: levelSchema.default("eventual"),
  })
  .refine(...ONE_RATE)
  .refine(({ mix, ycsb }) => (mix === undefined) !== (ycsb === undefined), "a kv workload has a mix or a ycsb letter")
  .superRefine(({ mix, readConsistency, keys, ycsb }, context) => {
    const reportProblem = (path: readonly string[], message: string) =>
      context.addIssue({ code: "custom", path: [...path], message });
    if (mix !== undefined && readConsistency !== undefined) {
      reportProblem(
        ["readConsistency"],
        "a mix sets its own read consistency: strongRead, sessionRead, boundedRead, eventualRead",
      );
    }
    for (const { field, message } of problemsOfKeys(keys, keys.distribution ?? keyDistributionOf(ycsb))) {
      reportProblem(["keys", field], message);
    }
  })
  .transform(({ maxStaleness, readConsistency, keys, ...rest }) => ({
    ...rest,
    readConsistency: readConsistency ?? "eventual",
    keys: keysFrom(keys, keys.distribution ?? keyDistributionOf(rest.ycsb)),
    maxStalenessMs: maxStaleness,
  }))
  .readonly();

export type KvWorkload = InOneRegion<z.output<typeof kvSchema>>;

const TEXT_ENCODER = new TextEncoder();
const COUNTS = ["writes", "deletes", "transactions", "reads", "pages", "retries"] as const;

interface KvOperation extends ClientOperation {
  readonly action: KvAction;
  /** As a KeyChooser draws it. */
  readonly drawnKey: number;
  readonly valueSizeBytes: number;
}

export const kvKind = {
  schema: kvSchema,
  counts: COUNTS,
  describe: ({ mix, ycsb, keys }) => {
    const shares = Object.entries(mix ?? {}).filter(([, share]) => share > 0);
    const what =
      ycsb === undefined ? shares.map(([action, share]) => `${share} % ${action}`).join(", ") : `YCSB ${ycsb}`;
    return `${what}; ${formatCount(keys.count, "key")} under ${keys.prefix}, ${keys.distribution}`;
  },
  createDriver: (workload, name, context) => new KvDriver(workload, name, context),
} satisfies WorkloadKind<z.output<typeof kvSchema>>;

class KvDriver extends WorkloadDriver<KvOperation, KvWorkload> {
  readonly checks: readonly Check[] = [];
  readonly #clients = new WorkloadClients();
  #values = 0;
  readonly #ring = new KeyRing(this.workload.keys.count, preloadedKeysOf(this.workload));
  readonly #counts = { writes: 0, deletes: 0, transactions: 0, reads: 0, pages: 0, retries: 0 };

  /** Operations that succeeded, warm-up included. */
  get counts(): CountsOf<typeof COUNTS> {
    return this.#counts;
  }

  async prepare(): Promise<void> {
    await this.#clients.open(this.context, this.workload.clients, { region: this.region, name: this.name });
    await this.#preload();
  }

  plan(phases: readonly LoadPhase[]): Iterable<KvOperation> {
    const { random } = this.context;
    const shares = sharesOf(this.workload);
    const sizes = sizesFrom(this.workload.valueSizeBytes);
    const actions = random.stream("action");
    const valueSizes = random.stream("value");
    const chooseKey = createKeyChooser(this.workload.keys, random.stream("key"));
    const choose = (): Omit<KvOperation, keyof ClientOperation> => ({
      action: actionAt(shares, actions.float() * 100),
      drawnKey: chooseKey(),
      valueSizeBytes: valueSizes.integer(sizes.min, sizes.max),
    });
    return planOperations(this.workload, { phases, random, choose });
  }

  override kindOf({ action }: KvOperation): OperationKind {
    return ACTION_KIND[action];
  }

  async execute(operation: KvOperation, intendedAtMs: number): Promise<void> {
    const due = { region: this.region, kind: this.kindOf(operation), intendedAtMs };
    await recordOperation(this.context, due, () => this.#perform(operation));
  }

  async #perform(operation: KvOperation): Promise<void> {
    const client = this.#clients.at(operation.clientNumber);
    const { drawnKey } = operation;
    const key = this.#keyOf(this.#isLatest ? this.#ring.recent(drawnKey) : drawnKey);
    switch (operation.action) {
      case "write":
        return await this.#write(client, key, operation);
      case "delete":
        return await this.#delete(client, key);
      case "readModifyWrite":
        return await this.#readModifyWrite(client, key, operation);
      case "strongRead":
        return await this.#read(client, key, "strong");
      case "sessionRead":
        return await this.#read(client, key, "session");
      case "boundedRead":
        return await this.#read(client, key, "bounded");
      case "eventualRead":
        return await this.#read(client, key, "eventual");
      case "list":
        return await this.#readPage(client, key);
    }
  }

  async #read(client: ClusterKv, key: KvKey, level: Level): Promise<void> {
    await client.get(key, { consistency: consistencyOf(level, this.workload) });
    this.#counts.reads += 1;
  }

  /** Reads at most one page, starting at the key. */
  async #readPage(client: ClusterKv, start: KvKey): Promise<void> {
    const { keys, listLimit: limit, listConsistency } = this.workload;
    const consistency = consistencyOf(listConsistency, this.workload);
    for await (const _entry of client.list({ prefix: [keys.prefix], start }, { limit, consistency })) {
      // a page is read to its end
    }
    this.#counts.pages += 1;
  }

  /** A workload that inserts writes to the next key of its ring, not to the one that was chosen. */
  async #write(client: ClusterKv, chosenKey: KvKey, operation: KvOperation): Promise<void> {
    const drawn = isSequential(this.workload) ? this.#ring.draw() : null;
    const key = drawn === null ? chosenKey : this.#keyOf(this.#ring.keyOf(drawn));
    await this.#acknowledge(client, () => client.set(key, this.#valueFor(operation)), operation.valueSizeBytes);
    if (drawn !== null) {
      this.#ring.wrote(drawn);
    }
    this.#counts.writes += 1;
  }

  async #delete(client: ClusterKv, key: KvKey): Promise<void> {
    await this.#acknowledge(client, () => client.atomic().delete(key).commit());
    this.#counts.deletes += 1;
  }

  async #readModifyWrite(client: ClusterKv, key: KvKey, operation: KvOperation): Promise<void> {
    const attempt = async (): ReturnType<typeof acknowledge> => {
      const { versionstamp } = await client.get(key, { consistency: "strong" });
      const write = client.atomic().check({ key, versionstamp }).set(key, this.#valueFor(operation));
      return await this.#acknowledge(client, () => write.commit(), operation.valueSizeBytes);
    };
    await writeChecked(attempt, () => {
      this.#counts.retries += 1;
    });
    this.#counts.transactions += 1;
  }

  #acknowledge(
    client: ClusterKv,
    commit: Parameters<typeof acknowledge>[2],
    valueBytes = 0,
  ): ReturnType<typeof acknowledge> {
    return acknowledge(this.context, { client, region: this.region, valueBytes }, commit);
  }

  /** The load phase of YCSB: its keys are there before the first operation. */
  async #preload(): Promise<void> {
    const client = this.#clients.at(0);
    const valueSizeBytes = sizesFrom(this.workload.valueSizeBytes).max;
    const keysPerWrite = Math.min(PRELOAD_BATCH_KEYS_MAX, Math.ceil(PRELOAD_BATCH_BYTES_MAX / (valueSizeBytes + 1)));
    const count = Math.ceil(preloadedKeysOf(this.workload) * (this.context.preloadShare ?? 1));
    for (let first = 0; first < count; first += keysPerWrite) {
      const write = client.atomic();
      for (let key = first; key < Math.min(first + keysPerWrite, count); key++) {
        write.set(this.#keyOf(key), this.#valueFor({ valueSizeBytes }));
      }
      // With a short log retention, these entries may be compacted before the run could verify them.
      await (this.workload.preload ? write.commit() : this.#acknowledge(client, () => write.commit()));
    }
  }

  get #isLatest(): boolean {
    return this.workload.keys.distribution === "latest";
  }

  #keyOf(keyNumber: number): KvKey {
    return [this.workload.keys.prefix, keyNumber];
  }

  /** Begins with a unique text, so that a checker can tell which write a read saw. A shorter value grows to hold it. */
  #valueFor({ valueSizeBytes }: Pick<KvOperation, "valueSizeBytes">): Uint8Array {
    const text = `${this.name}:${++this.#values}`;
    const value = sharedBytes(Math.max(valueSizeBytes, text.length));
    TEXT_ENCODER.encodeInto(text, value);
    return value;
  }
}

/** Whether it writes its keys in order, so that they are not drawn at random. */
export function isSequential({ keys, ycsb }: KvWorkload): boolean {
  return keys.distribution === "latest" || ycsb === "e";
}

export function preloadedKeysOf(workload: KvWorkload): number {
  const withinBytes = Math.floor(PRELOADED_BYTES_MAX / (sizesFrom(workload.valueSizeBytes).max + 1));
  if (workload.preload) {
    return workload.keys.count;
  }
  return workload.ycsb === undefined ? 0 : Math.min(workload.keys.count, PRELOADED_KEYS_MAX, withinBytes);
}
