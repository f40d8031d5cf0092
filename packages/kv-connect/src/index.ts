export type { ClientAudit } from "./client-audit.ts";
export type { ClientLink, LinkMessage } from "./client-link.ts";
export type { HttpRequest, HttpResponse } from "./http-messages.ts";
export { HTTP_STATUS } from "./http-status.ts";
export { KvConnect, type KvConnectOptions } from "./kv-connect.ts";
export { REQUESTS_IN_FLIGHT_MAX } from "./limits.ts";
