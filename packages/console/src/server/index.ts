export { type ConsoleOptions, type RunningConsole, startConsole } from "./console-server.ts";
export { servePlayground } from "./playground-server.ts";
