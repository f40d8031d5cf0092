export { ApplicationCopy } from "./application-copy.ts";
export { BroadcastChannels } from "./broadcast-channels.ts";
export { type Copy, scriptContext } from "./context.ts";
export type { CronJobState } from "./cron-jobs.ts";
export { capturePlace, type DescribedException, describeException } from "./describe-exception.ts";
export { REAL_WAITS_SHOWN_MAX } from "./limits.ts";
export { loadFailure } from "./load-failure.ts";
export { hasLoadedPackages, type ModuleLoader } from "./module-loader.ts";
export { PrivateStores } from "./private-stores.ts";
export type { RealWaits } from "./real-waits.ts";
export { prepareProcess, ScriptHost } from "./script-host.ts";
export {
  type Call,
  type CallSink,
  exceptionText,
  type FailedCall,
  type RealWait,
  type RequestMeter,
  type Task,
} from "./task.ts";
export { type FollowedRedirects, type RequestSummary, TaskRequests } from "./task-requests.ts";
