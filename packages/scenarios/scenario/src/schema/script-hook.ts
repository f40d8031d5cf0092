// The fields `setup` and `teardown` of a script.
import type { ClusterKv } from "@kvorum/cluster";
import { z } from "zod";
import type { ScriptApps } from "../workload/script-apps.ts";

/** A script's `setup` or `teardown`. The client and `app` are in the topology's primary region. */
export type ScriptHook<App = unknown> = (kv: ClusterKv, apps: ScriptApps<App>) => unknown;

export const scriptHookSchema = z.custom<ScriptHook>(
  (hook) => typeof hook === "function",
  "expected a function such as async (kv) => { … }, which only a script can have",
);
