// Validates the commands that a page sends to a running cluster.
import { parseDatacenterId, parseRegion } from "@kvorum/base";
import type { FaultAction } from "@kvorum/cluster";
import { FLUSH_DELAY_MS_MAX } from "@kvorum/storage";
import { BANDWIDTH_BYTES_PER_SECOND_MIN, RTT_MS_MAX } from "@kvorum/wan";
import { z } from "zod";
import type { UserAction } from "../protocol/user-action.ts";
import { COMMAND_BYTES_MAX, TYPED_CHARACTERS_MAX } from "./limits.ts";
import { parseBody } from "./parse-body.ts";

const place = z.string();
const datacenter = z.string().transform(parseDatacenterId);
const datacenters = z.array(datacenter);
const links = { a: place, b: place.nullable() };

const fault: z.ZodType<FaultAction> = z.discriminatedUnion("kind", [
  z.strictObject({ kind: z.literal("partition"), ...links, oneWay: z.boolean() }),
  z.strictObject({ kind: z.literal("slow-link"), ...links, rttMs: z.number().min(0).max(RTT_MS_MAX) }),
  z.strictObject({ kind: z.literal("loss"), ...links, percent: z.number().min(0).max(100) }),
  z.strictObject({
    kind: z.literal("bandwidth"),
    ...links,
    bytesPerSecond: z.number().min(BANDWIDTH_BYTES_PER_SECOND_MIN),
  }),
  z.strictObject({ kind: z.literal("heal"), a: place.nullable(), b: place.nullable() }),
  z.strictObject({ kind: z.literal("kill"), datacenters }),
  z.strictObject({ kind: z.literal("restart"), datacenters, stopFirst: z.boolean() }),
  z.strictObject({ kind: z.literal("pause"), datacenters }),
  z.strictObject({ kind: z.literal("resume"), datacenters }),
  z.strictObject({ kind: z.literal("wipe"), datacenters }),
  z.strictObject({
    kind: z.literal("slow-disk"),
    datacenters,
    flushMs: z.number().min(0).max(FLUSH_DELAY_MS_MAX).nullable(),
  }),
  z.strictObject({ kind: z.literal("transfer-leadership"), to: datacenter.nullable() }),
  z.strictObject({ kind: z.literal("failover"), to: z.string().transform(parseRegion), force: z.boolean() }),
]);

const typed = z.string().max(TYPED_CHARACTERS_MAX);
const byClient = { client: z.enum(["a", "b"]), region: z.string() };

const act: z.ZodType<UserAction> = z.discriminatedUnion("kind", [
  z.strictObject({ kind: z.literal("set"), ...byClient, key: typed, value: typed }),
  z.strictObject({ kind: z.literal("delete"), ...byClient, key: typed }),
  z.strictObject({
    kind: z.literal("get"),
    ...byClient,
    key: typed,
    consistency: z.enum(["strong", "session", "eventual"]),
  }),
  z.strictObject({ kind: z.literal("enqueue"), ...byClient, value: typed }),
  z.strictObject({ kind: z.literal("listen"), ...byClient }),
  z.strictObject({ kind: z.literal("watch"), key: typed.nullable() }),
  z.strictObject({ kind: z.literal("fault"), action: fault }),
  z.strictObject({ kind: z.literal("run"), scenario: z.string().max(COMMAND_BYTES_MAX) }),
  z.strictObject({ kind: z.literal("stop_run") }),
]);

const command = z.strictObject({
  kind: z.literal("act", { error: "a running cluster accepts only actions, not playback commands" }),
  act,
});

/** @throws KvorumError invalid_argument — not a valid command for a live cluster */
export function parseCommand(body: string): UserAction {
  return parseBody(command, body).act;
}
