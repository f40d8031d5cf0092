export { type HandleRouter, pinOpenKv, type Route } from "@kvorum/hook";
export { ApplicationTimers } from "./application-timers.ts";
export { replaceNodeClocks } from "./node-clocks.ts";
export { type ApplicationClock, replaceClocks } from "./replace-clocks.ts";
export { replaceProperties } from "./replace-properties.ts";
export {
  HANDLE_ROUTER,
  installRoutedOpenKv,
  interceptOpenKv,
  type OpenKvRouting,
  type RouteOpenKvOptions,
  routeOpenKv,
} from "./route-open-kv.ts";
