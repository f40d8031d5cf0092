export { LinkedAbortController, onAbort } from "./abort-signals.ts";
export { environment } from "./environment.ts";
export { isPermitted } from "./is-permitted.ts";
export { minimalList } from "./minimal-list.ts";
export { realTime } from "./real-time.ts";
export { findCoarseTimerTickMs } from "./timer-resolution.ts";
export { setOptimizing, tuneGarbageCollector } from "./v8-flags.ts";
export { delay, nextIteration } from "./waits.ts";
