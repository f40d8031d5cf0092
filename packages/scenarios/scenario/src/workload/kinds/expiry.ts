// Writes keys that expire, and overwrites some of them without an expiry. In the end the former must be gone and the latter present.

import { KvorumError } from "@kvorum/base";
import type { OperationKind } from "@kvorum/measurements";
import { type Check, requireExamined } from "@kvorum/report";
import { z } from "zod";
import { acknowledge } from "../acknowledge.ts";
import type { LoadPhase } from "../arrivals.ts";
import { loadFields, ONE_RATE } from "../load-schema.ts";
import { pick } from "../pick.ts";
import { type ClientOperation, planOperations } from "../plan-operations.ts";
import { recordOperation } from "../record-operation.ts";
import { sleep, waitUntil } from "../wait.ts";
import { WorkloadClients } from "../workload-clients.ts";
import { type IsLost, WorkloadDriver } from "../workload-driver.ts";
import type { WorkloadKind } from "../workload-kind.ts";

const expirySchema = z
  .strictObject({
    kind: z
      .literal("expiry")
      .describe("Writes some keys with `expireIn` and some without, and checks that only those with it expire."),
    ...loadFields,
  })
  .refine(...ONE_RATE)
  .readonly();

type ExpiryWorkload = z.output<typeof expirySchema>;
type ExpiryOperation = ClientOperation & { readonly expireIn: number; readonly isKept: boolean };

const EXPIRE_IN_MS = [1, 200, 1_000, 4_000];
const KEPT_SHARE = 0.3;

export const expiryKind = {
  schema: expirySchema,
  hasOwnDatabase: true,
  counts: ["expiring", "kept", "notExpired", "missing"],
  describe: () => "keys that expire, some of them overwritten without an expiry",
  draw: () => [{}],
  createDriver: (workload, name, context) => new ExpiryDriver(workload, name, context),
} satisfies WorkloadKind<ExpiryWorkload>;

class ExpiryDriver extends WorkloadDriver<ExpiryOperation, ExpiryWorkload> {
  readonly counts = { expiring: 0, kept: 0, notExpired: 0, missing: 0 };
  readonly #clients = new WorkloadClients();
  /** Versionstamps of the writes without an expiry. */
  readonly #kept: string[] = [];
  #keys = 0;
  #failure: string | null = null;

  get checks(): readonly Check[] {
    const { expiring, kept, notExpired, missing } = this.counts;
    const detail =
      this.#failure ??
      `${notExpired} of ${expiring} keys did not expire; ${missing} of ${kept} overwritten keys are missing`;
    const ok = this.#failure === null && notExpired + missing === 0;
    return [requireExamined(expiring, { name: `${this.name}: keys expire unless they are overwritten`, ok, detail })];
  }

  async prepare(): Promise<void> {
    await this.#clients.open(this.context, this.workload.clients, {
      region: this.region,
      name: this.name,
      database: this.name,
    });
  }

  plan(phases: readonly LoadPhase[]): Iterable<ExpiryOperation> {
    const random = this.context.random.stream("plan");
    const choose = () => ({ expireIn: pick(random, EXPIRE_IN_MS), isKept: random.float() < KEPT_SHARE });
    return planOperations(this.workload, { phases, random, choose });
  }

  override kindOf({ isKept }: ExpiryOperation): OperationKind {
    return isKept ? "transaction" : "write";
  }

  async execute({ clientNumber, expireIn, isKept }: ExpiryOperation, intendedAtMs: number): Promise<void> {
    const writer = { client: this.#clients.at(clientNumber), region: this.region };
    const key = [++this.#keys];
    await recordOperation(
      this.context,
      { region: this.region, kind: isKept ? "transaction" : "write", intendedAtMs },
      async () => {
        await acknowledge(this.context, writer, () => writer.client.set(key, "expires", { expireIn }));
        this.counts.expiring += 1;
        if (isKept) {
          const { versionstamp } = await acknowledge(this.context, writer, () => writer.client.set(key, "kept"));
          this.counts.kept = this.#kept.push(versionstamp);
        }
      },
    );
  }

  override async finish(isLost: IsLost): Promise<void> {
    await sleep(this.context, Math.max(...EXPIRE_IN_MS));
    await waitUntil(this.context, async () => {
      const entries = await Array.fromAsync(this.#clients.at(0).list({ prefix: [] }));
      const present = new Set(entries.map(({ versionstamp }) => versionstamp));
      this.counts.missing = this.#kept.filter(
        (versionstamp) => !present.has(versionstamp) && !isLost(versionstamp),
      ).length;
      this.counts.notExpired = entries.filter(({ value }) => value === "expires").length;
      return this.counts.notExpired === 0;
    }).catch((thrown: unknown) => {
      this.#failure = `the keys cannot be read: ${KvorumError.from(thrown).message}`;
    });
  }
}
