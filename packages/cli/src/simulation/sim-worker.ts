// A worker of `kvorum sim --seeds`.
import { drawRunPlan } from "@kvorum/simulator";
import { serveTasks } from "../frame/worker-pool.ts";
import { runTimed, type SeedTask, summarizeSeed } from "./seed-summary.ts";

serveTasks(async ({ replay, ...settings }: SeedTask) => summarizeSeed(await runTimed(drawRunPlan(settings)), replay));
