// All workload kinds.
import { z } from "zod";
import { bankKind } from "./kinds/bank.ts";
import { counterKind } from "./kinds/counter.ts";
import { databaseKind } from "./kinds/database.ts";
import { expiryKind } from "./kinds/expiry.ts";
import { functionKind } from "./kinds/function.ts";
import { kvKind } from "./kinds/kv.ts";
import { queueKind } from "./kinds/queue.ts";
import { registerKind } from "./kinds/register.ts";
import { travellerKind } from "./kinds/traveller.ts";
import { watchKind } from "./kinds/watch.ts";
import type { InOneRegion } from "./load-schema.ts";
import type { WorkloadKind } from "./workload-kind.ts";

/** One group of clients: where they are, what they do, how often, on which keys, with which values. */
export const writtenWorkloadSchema = z.discriminatedUnion("kind", [
  kvKind.schema,
  bankKind.schema,
  counterKind.schema,
  queueKind.schema,
  watchKind.schema,
  travellerKind.schema,
  registerKind.schema,
  expiryKind.schema,
  databaseKind.schema,
  functionKind.schema,
]);

export type WrittenWorkload = z.output<typeof writtenWorkloadSchema>;

/** One workload with every default filled in. */
export type Workload = InOneRegion<WrittenWorkload> & {
  /** Its position in the file. Set if a workload of that file lists several regions. */
  readonly writtenIndex?: number;
};

/** For a workload outside a scenario. */
export const workloadSchema = writtenWorkloadSchema.refine(
  (workload): workload is Workload => typeof workload.clientRegion === "string",
  "expected one clientRegion",
);

export const WORKLOAD_KINDS: Readonly<Record<Workload["kind"], WorkloadKind<WrittenWorkload>>> = {
  kv: kvKind,
  bank: bankKind,
  counter: counterKind,
  queue: queueKind,
  watch: watchKind,
  traveller: travellerKind,
  register: registerKind,
  expiry: expiryKind,
  database: databaseKind,
  function: functionKind,
};
