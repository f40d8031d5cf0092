// Validates a user's action, for the server and for playground links. The size of the request or link bounds its texts.
import { faultActionSchema, isOnEveryCluster } from "@kvorum/cluster/portable";
import { z } from "zod";
import type { UserAction } from "./user-action.ts";

const text = z.string();
const client = { client: z.enum(["a", "b"]), region: text };
const reader = z.strictObject({ ...client, consistency: z.enum(["strong", "session", "eventual"]) });
// The page can neither show nor heal the other kinds.
const fault = faultActionSchema.refine(({ kind }) => isOnEveryCluster(kind), "the console cannot inject this kind");

export const userActionSchema: z.ZodType<UserAction> = z.discriminatedUnion("kind", [
  z.strictObject({ kind: z.literal("set"), ...client, key: text, value: text, reader: reader.exactOptional() }),
  z.strictObject({ kind: z.literal("delete"), ...client, key: text }),
  z.strictObject({ kind: z.literal("get"), ...reader.shape, key: text }),
  z.strictObject({ kind: z.literal("enqueue"), ...client, value: text }),
  z.strictObject({ kind: z.literal("listen"), ...client }),
  z.strictObject({ kind: z.literal("new_sessions") }),
  z.strictObject({ kind: z.literal("watch"), key: text.nullable() }),
  z.strictObject({ kind: z.literal("fault"), action: fault }),
  z.strictObject({ kind: z.literal("run"), scenario: text }),
  z.strictObject({ kind: z.literal("traffic") }),
  z.strictObject({ kind: z.literal("stop_run") }),
]);
