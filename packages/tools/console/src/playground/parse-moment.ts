// Validates the untrusted content of a playground link. link.ts bounds its size.
import { KvorumError } from "@kvorum/base";
import { START_DATES } from "@kvorum/cluster/portable";
import { schemaProblems, topologySchema } from "@kvorum/wan";
import { z } from "zod";
import type { Moment } from "../protocol/channel.ts";
import { userActionSchema } from "../protocol/user-action-schema.ts";
import { RECORDING_MS_MAX, SPEED_MAX, SPEED_MIN } from "./limits.ts";

const atMs = z.number().min(0).max(RECORDING_MS_MAX);
const count = z.int().min(0);
const placeName = topologySchema.shape.primaryRegion;

const progressSchema = z.strictObject({
  home: placeName,
  sinceMs: atMs,
  actionIds: z.record(z.string(), count),
  position: count,
  start: z.strictObject({ leader: placeName.nullable(), down: z.array(placeName) }),
  answer: z.strictObject({ chosen: count.nullable() }).nullable(),
  movesDone: count,
});

const momentSchema = z.strictObject({
  topology: z.union([z.string(), topologySchema]),
  seed: count,
  settings: z
    .strictObject({
      regionLeaseMs: count.nullable(),
      operationsOpenMax: z.int().min(1).nullable(),
      startAtMs: z.int().min(Date.parse(START_DATES.min)).max(Date.parse(START_DATES.max)).exactOptional(),
    })
    .exactOptional(),
  acts: z.array(z.strictObject({ id: z.int().min(1), atMs, act: userActionSchema })),
  atMs,
  speed: z.number().min(SPEED_MIN).max(SPEED_MAX).exactOptional(),
  isPlaying: z.boolean().exactOptional(),
  lesson: z.strictObject({ title: z.string(), progress: progressSchema.nullable() }).exactOptional(),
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
