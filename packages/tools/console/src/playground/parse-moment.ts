// Validates the untrusted content of a playground link. link.ts bounds its size.
import { KvorumError } from "@kvorum/base";
import { START_DATES } from "@kvorum/cluster/portable";
import { schemaProblems, topologySchema } from "@kvorum/wan";
import { z } from "zod";
import type { Moment } from "../protocol/channel.ts";
import { userActionSchema } from "../protocol/user-action-schema.ts";
import { RECORDING_MS_MAX } from "./limits.ts";

const atMs = z.number().min(0).max(RECORDING_MS_MAX);

const momentSchema = z.strictObject({
  topology: z.union([z.string(), topologySchema]),
  seed: z.int().min(0),
  settings: z
    .strictObject({
      regionLeaseMs: z.int().min(0).nullable(),
      operationsOpenMax: z.int().min(1).nullable(),
      startAtMs: z.int().min(Date.parse(START_DATES.min)).max(Date.parse(START_DATES.max)).exactOptional(),
    })
    .exactOptional(),
  acts: z.array(z.strictObject({ id: z.int().min(1), atMs, act: userActionSchema })),
  atMs,
}) satisfies z.ZodType<Moment>;

/** @throws KvorumError invalid_argument — says what is wrong, and where */
export function parseMoment(value: unknown): Moment {
  const parsed = momentSchema.safeParse(value);
  if (parsed.success) {
    return parsed.data;
  }
  const [problem] = schemaProblems(parsed.error.issues, value);
  throw new KvorumError("invalid_argument", `the link is invalid: ${problem?.message ?? "it has another form"}`);
}
