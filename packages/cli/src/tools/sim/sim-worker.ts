// A worker of `kvorum sim --seeds`.
import { drawRunPlan } from "@kvorum/fault-search";
import { runTimed, type SeedTask, summarizeSeed } from "@kvorum/fault-search/corpus";
import { serveTasks } from "../../frame/worker-pool.ts";

serveTasks(async ({ replay, ...settings }: SeedTask) => summarizeSeed(await runTimed(drawRunPlan(settings)), replay));
