export type { RaceSearch } from "../protocol/api.ts";
export type { RaceSource } from "./api-routes.ts";
export { type ConsoleOptions, type RunningConsole, startConsole } from "./console-server.ts";
export { servePlayground } from "./playground-server.ts";
