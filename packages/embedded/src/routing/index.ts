export { ApplicationTimers } from "./application-timers.ts";
export { type ApplicationClock, replaceClocks } from "./replace-clocks.ts";
export { replaceProperties } from "./replace-properties.ts";
export { interceptOpenKv } from "./route-open-kv.ts";
