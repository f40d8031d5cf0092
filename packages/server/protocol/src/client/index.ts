// The parts that the SDK uses. Nothing here imports grpc-js or reads proto/ (ADR 22).
export { type ClientAccess, completeAccess } from "./client-access.ts";
export { connectKv } from "./kv-connection.ts";
