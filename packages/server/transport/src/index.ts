export { ConnectionLimit, remoteKeyOf } from "./connection-limit.ts";
export {
  type ClientLink,
  type ClientMessage,
  createEmulatedWan,
  type EmulatedWan,
  type EmulatedWanOptions,
  type InboundFrame,
} from "./emulated-wan/emulated-wan.ts";
export type { Protection } from "./grpc/grpc-server.ts";
export { type GrpcServer, type GrpcServerOptions, startGrpcServer } from "./grpc/grpc-server.ts";
export type { NodeIdentity, NodeServices } from "./grpc/node-services.ts";
export {
  type AcceptedLane,
  GrpcPeerTransport,
  type GrpcPeerTransportOptions,
  type PeerAddress,
  type PeerInbox,
} from "./grpc/peer-transport.ts";
export type { TokenHandlers } from "./grpc/token-service.ts";
export { HeldMessages } from "./held-messages.ts";
export { PEER_FRAME_BYTES } from "./limits.ts";
export { MemoryNetwork, type MemoryNetworkOptions } from "./memory/memory-network.ts";
export { messageBytes } from "./memory/message-bytes.ts";
export { monotonicNowMs } from "./monotonic-clock.ts";
export { OperationIntake } from "./operation-intake.ts";
export { dataBytes, operationBytes, outcomeBytes } from "./peer-codec/content-bytes.ts";
export { rowOf } from "./peer-codec/peer-messages.ts";
export { isNote, messageOfNote, type TraceNote } from "./peer-codec/trace-note.ts";
export { assertStateReadable, readState } from "./state-reading.ts";
export { createWallClock } from "./wall-clock.ts";
export { WithdrawalRule } from "./withdrawal-rule.ts";
