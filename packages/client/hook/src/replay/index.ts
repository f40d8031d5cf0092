export { type ReplayedResponse, ReplayHost } from "./replay-host.ts";
export type { ServerClient } from "./send-request.ts";
