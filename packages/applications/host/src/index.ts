// The host of an application's code, which every tool uses: its stores, clocks, random values and real work.
export { ApplicationTimers, isVirtualTimer, type Timer } from "./application-timers.ts";
export { type CronClock, type CronJob, parseCronJob, runOnSchedule } from "./cron/cron-job.ts";
export { type CronTimers, installRoutedCron, runRoutedCron } from "./cron/routed-cron.ts";
export { type ApplicationRandom, hostApplication, type VirtualEnvironment } from "./host-application.ts";
export { FETCH_WAIT_MS_MAX, TIMER_DELAY_MS_MAX, WORKER_WAIT_MS_MAX } from "./limits.ts";
export { replaceNodeClocks } from "./node-clocks.ts";
export { readBodyAhead } from "./real-work.ts";
export type { RealWork, RealWorkTracker } from "./real-work-tracker.ts";
export type { ApplicationClock } from "./replace-clocks.ts";
export { interceptCalls, replaceProperties } from "./replace-properties.ts";
export {
  beginRouting,
  databaseOf,
  HANDLE_ROUTER,
  installRoutedOpenKv,
  ROUTED_STORES,
  routedStores,
} from "./routed-stores.ts";
export type { Route } from "./router.ts";
export { hostStores, type Store } from "./stores.ts";
export { guardWorkers } from "./workers/guard-workers.ts";
