// Many clients increment a few counters. Each acknowledged increment counts exactly once, one of unknown outcome at most once.

import { formatCount, KvorumError, mustExist } from "@kvorum/base";
import type { ClusterKv } from "@kvorum/cluster";
import type { OperationKind } from "@kvorum/measurements";
import { type Check, requireExamined } from "@kvorum/report";
import { type KvKey, KvU64 } from "@kvorum/sdk";
import { z } from "zod";
import { acknowledge } from "../acknowledge.ts";
import type { LoadPhase } from "../arrivals.ts";
import { loadFields, ONE_RATE } from "../load-schema.ts";
import { type ClientOperation, planOperations } from "../plan-operations.ts";
import { recordOperation } from "../record-operation.ts";
import { waitUntil } from "../wait.ts";
import { WorkloadClients } from "../workload-clients.ts";
import { type IsLost, WorkloadDriver } from "../workload-driver.ts";
import type { CountsOf, WorkloadKind } from "../workload-kind.ts";
import { writeChecked } from "../write-checked.ts";

const counterSchema = z
  .strictObject({
    kind: z
      .literal("counter")
      .describe("Increments counters, and checks that each acknowledged increment counted exactly once."),
    ...loadFields,
    counters: z.int().min(1).max(1_000).default(1).describe("number of counters"),
    method: z
      .enum(["sum", "sum-min-max", "read-modify-write"])
      .default("sum")
      .describe(
        "How to increment a counter. `sum` commits one sum mutation. `sum-min-max` does the same, and in that commit " +
          "also applies a sum, a min and a max to three other keys. `read-modify-write` reads the counter, writes it " +
          "with a check, and retries on conflict.",
      ),
  })
  .refine(...ONE_RATE)
  .readonly();

type CounterWorkload = z.output<typeof counterSchema>;

const COUNTS = ["acknowledged", "unknown", "retries", "final", "drift"] as const;

interface CounterOperation extends ClientOperation {
  readonly counter: number;
}

/** The counters' total increase, or why they could not be read. */
type FinalRead =
  | { readonly kind: "open" }
  | { readonly kind: "seen"; readonly final: number }
  | { readonly kind: "failed"; readonly failure: KvorumError };

export const counterKind = {
  schema: counterSchema,
  counts: COUNTS,
  describe: ({ counters, method }) => `adding to ${formatCount(counters, "counter")} by ${method}`,
  draw: () => [{ method: "sum-min-max" }],
  createDriver: (workload, name, context) => new CounterDriver(workload, name, context),
} satisfies WorkloadKind<CounterWorkload>;

class CounterDriver extends WorkloadDriver<CounterOperation, CounterWorkload> {
  readonly #clients = new WorkloadClients();
  readonly #counts = { acknowledged: 0, unknown: 0, retries: 0 };
  readonly #versionstamps: string[] = [];
  /** Acknowledged additions that a forced failover lost. */
  #lost = 0;
  #before = 0;
  #finalRead: FinalRead = { kind: "open" };

  /** `final` and `drift` once the counters were read; `drift` must be 0. */
  get counts(): Partial<CountsOf<typeof COUNTS>> {
    const seen = this.#finalRead.kind === "seen" ? this.#finalRead.final : null;
    return { ...this.#counts, ...(seen === null ? {} : { final: seen, drift: this.#driftOf(seen) }) };
  }

  get checks(): readonly Check[] {
    const { acknowledged, unknown } = this.#counts;
    const name = `${this.name}: what was added is there, once`;
    const told = `${acknowledged} additions were acknowledged, ${unknown} have an unknown outcome${this.#lost > 0 ? `, a forced failover lost ${this.#lost}` : ""}`;
    const read = this.#finalRead;
    if (read.kind === "open") {
      return [{ name, ok: false, detail: `${told}; the counters were not read in the end` }];
    }
    if (read.kind === "failed") {
      return [{ name, ok: false, detail: `${told}; the counters cannot be read: ${read.failure.message}` }];
    }
    return [
      requireExamined(acknowledged, {
        name,
        ok: this.#driftOf(read.final) === 0,
        detail: `${told}; the counters total ${read.final}`,
      }),
    ];
  }

  /** Records the initial values: an existing cluster may already have the counters. */
  async prepare(): Promise<void> {
    await this.#clients.open(this.context, this.workload.clients, { region: this.region, name: this.name });
    this.#before = await this.#readSum();
  }

  plan(phases: readonly LoadPhase[]): Iterable<CounterOperation> {
    const { random } = this.context;
    const counters = random.stream("counter");
    const choose = () => ({ counter: counters.integer(0, this.workload.counters - 1) });
    return planOperations(this.workload, { phases, random, choose });
  }

  override kindOf(): OperationKind {
    return this.workload.method === "read-modify-write" ? "transaction" : "write";
  }

  async execute({ counter, clientNumber }: CounterOperation, intendedAtMs: number): Promise<void> {
    const client = this.#clients.at(clientNumber);
    const isSum = this.workload.method !== "read-modify-write";
    const due = { region: this.region, kind: this.kindOf(), intendedAtMs };
    const failure = await recordOperation(this.context, due, () =>
      isSum ? this.#sum(client, this.#keyOf(counter)) : this.#readModifyWrite(client, this.#keyOf(counter)),
    );
    if (failure === null) {
      this.#counts.acknowledged += 1;
    } else if (failure.code === "outcome_unknown") {
      this.#counts.unknown += 1;
    }
  }

  override async finish(isLost: IsLost): Promise<void> {
    this.#lost = this.#versionstamps.filter(isLost).length;
    try {
      await waitUntil(this.context, async () => {
        this.#finalRead = { kind: "seen", final: (await this.#readSum()) - this.#before };
        return true;
      });
    } catch (thrown) {
      this.#finalRead = { kind: "failed", failure: KvorumError.from(thrown) };
    }
  }

  async #sum(client: ClusterKv, key: KvKey): Promise<void> {
    const write = client.atomic().sum(key, 1n);
    if (this.workload.method === "sum-min-max") {
      const value = this.context.random.integer(1, 1_000);
      write
        .mutate({ type: "sum", key: ["sum", ...key], value })
        .min(["min", ...key], BigInt(value))
        .max(["max", ...key], BigInt(value));
    }
    const acknowledgement = await acknowledge(this.context, { client, region: this.region }, () => write.commit());
    this.#versionstamps.push(
      mustExist(acknowledgement ?? undefined, "the result of a commit without checks").versionstamp,
    );
  }

  async #readModifyWrite(client: ClusterKv, key: KvKey): Promise<void> {
    const attempt = async (): ReturnType<typeof acknowledge> => {
      const { value, versionstamp } = await client.get<KvU64>(key, { consistency: "strong" });
      const next = new KvU64((value?.value ?? 0n) + 1n);
      const write = client.atomic().check({ key, versionstamp }).set(key, next);
      return await acknowledge(this.context, { client, region: this.region }, () => write.commit());
    };
    const { versionstamp } = await writeChecked(attempt, () => {
      this.#counts.retries += 1;
    });
    this.#versionstamps.push(versionstamp);
  }

  /**
   * The sum of all counters, by strong reads. They are read in batches, so it is consistent only on a quiescent
   * cluster.
   */
  async #readSum(): Promise<number> {
    let sum = 0;
    for await (const { value } of this.#clients.at(0).list<KvU64>({ prefix: [this.name] }, { consistency: "strong" })) {
      sum += Number(value.value);
    }
    return sum;
  }

  /** How far the final value is outside the allowed range. */
  #driftOf(final: number): number {
    const certain = this.#counts.acknowledged - this.#lost;
    return Math.max(0, certain - final, final - certain - this.#counts.unknown);
  }

  #keyOf(counter: number): KvKey {
    return [this.name, counter];
  }
}
