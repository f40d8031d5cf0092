// Validates a user's action, for the server and for playground links.
import { faultActionSchema, isOnEveryCluster } from "@kvorum/cluster/portable";
import { z } from "zod";
import type { UserAction } from "./user-action.ts";

interface ActionLimits {
  /** Of a key, a value or a region. */
  readonly textCharactersMax: number;
  readonly scenarioCharactersMax: number;
}

export function userActionSchema({ textCharactersMax, scenarioCharactersMax }: ActionLimits): z.ZodType<UserAction> {
  const text = z.string().max(textCharactersMax);
  const client = { client: z.enum(["a", "b"]), region: text };
  const consistency = z.enum(["strong", "session", "eventual"]);
  // The page can neither show nor heal the other kinds.
  const fault = faultActionSchema.refine(({ kind }) => isOnEveryCluster(kind), "the console cannot inject this kind");
  return z.discriminatedUnion("kind", [
    z.strictObject({ kind: z.literal("set"), ...client, key: text, value: text }),
    z.strictObject({ kind: z.literal("delete"), ...client, key: text }),
    z.strictObject({ kind: z.literal("get"), ...client, key: text, consistency }),
    z.strictObject({ kind: z.literal("enqueue"), ...client, value: text }),
    z.strictObject({ kind: z.literal("listen"), ...client }),
    z.strictObject({ kind: z.literal("watch"), key: text.nullable() }),
    z.strictObject({ kind: z.literal("fault"), action: fault }),
    z.strictObject({ kind: z.literal("run"), scenario: z.string().max(scenarioCharactersMax) }),
    z.strictObject({ kind: z.literal("traffic") }),
    z.strictObject({ kind: z.literal("stop_run") }),
  ]);
}
