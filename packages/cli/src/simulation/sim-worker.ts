// A worker of `kvorum sim --seeds`.
import { drawRunPlan } from "@kvorum/simulator";
import { runTimed, type SeedTask, summarizeSeed } from "@kvorum/simulator/corpus";
import { serveTasks } from "../frame/worker-pool.ts";

serveTasks(async ({ replay, ...settings }: SeedTask) => summarizeSeed(await runTimed(drawRunPlan(settings)), replay));
