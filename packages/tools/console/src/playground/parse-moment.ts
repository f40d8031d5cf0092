// Validates and bounds the untrusted content of a playground link.
import { KvorumError, parseDatacenterId, parseRegion } from "@kvorum/base";
import type { FaultAction } from "@kvorum/cluster";
import { schemaProblems, topologySchema } from "@kvorum/wan";
import { z } from "zod";
import type { Moment } from "../protocol/channel.ts";
import type { UserAction } from "../protocol/user-action.ts";
import { ACTIONS_MAX, RECORDING_MS_MAX, SCENARIO_CHARACTERS_MAX, TEXT_CHARACTERS_MAX } from "./limits.ts";

const text = z.string().max(TEXT_CHARACTERS_MAX);
const datacenter = text.transform(parseDatacenterId);
const datacenters = z.array(datacenter).max(ACTIONS_MAX);
const ends = { a: text, b: text.nullable() };
const client = { client: z.enum(["a", "b"]), region: text };
const atMs = z.number().min(0).max(RECORDING_MS_MAX);

const actionSchema = z.discriminatedUnion("kind", [
  z.strictObject({ kind: z.literal("partition"), ...ends, oneWay: z.boolean() }),
  z.strictObject({ kind: z.literal("slow-link"), ...ends, rttMs: z.number() }),
  z.strictObject({ kind: z.literal("loss"), ...ends, percent: z.number() }),
  z.strictObject({ kind: z.literal("bandwidth"), ...ends, bytesPerSecond: z.number() }),
  z.strictObject({ kind: z.literal("heal"), a: text.nullable(), b: text.nullable() }),
  z.strictObject({ kind: z.literal("kill"), datacenters }),
  z.strictObject({ kind: z.literal("restart"), datacenters, stopFirst: z.boolean() }),
  z.strictObject({ kind: z.literal("pause"), datacenters }),
  z.strictObject({ kind: z.literal("resume"), datacenters }),
  z.strictObject({ kind: z.literal("wipe"), datacenters }),
  z.strictObject({ kind: z.literal("slow-disk"), datacenters, flushMs: z.number().nullable() }),
  z.strictObject({ kind: z.literal("transfer-leadership"), to: datacenter.nullable() }),
  z.strictObject({ kind: z.literal("failover"), to: text.transform(parseRegion), force: z.boolean() }),
]) satisfies z.ZodType<FaultAction>;

const actSchema = z.discriminatedUnion("kind", [
  z.strictObject({ kind: z.literal("set"), ...client, key: text, value: text }),
  z.strictObject({ kind: z.literal("delete"), ...client, key: text }),
  z.strictObject({
    kind: z.literal("get"),
    ...client,
    key: text,
    consistency: z.enum(["strong", "session", "eventual"]),
  }),
  z.strictObject({ kind: z.literal("enqueue"), ...client, value: text }),
  z.strictObject({ kind: z.literal("listen"), ...client }),
  z.strictObject({ kind: z.literal("watch"), key: text.nullable() }),
  z.strictObject({ kind: z.literal("fault"), action: actionSchema }),
  z.strictObject({ kind: z.literal("run"), scenario: z.string().max(SCENARIO_CHARACTERS_MAX) }),
  z.strictObject({ kind: z.literal("stop_run") }),
]) satisfies z.ZodType<UserAction>;

const momentSchema = z.strictObject({
  topology: z.union([text, topologySchema]),
  seed: z.int().min(0),
  settings: z
    .strictObject({ regionLeaseMs: z.int().min(0).nullable(), operationsOpenMax: z.int().min(1).nullable() })
    .exactOptional(),
  acts: z.array(z.strictObject({ id: z.int().min(1), atMs, act: actSchema })).max(ACTIONS_MAX),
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
