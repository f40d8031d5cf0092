// The packed operations and outcomes of a session, for streams other than gRPC's. It loads no gRPC library.
export { frameMessageInParts, MessageDecoder } from "./client/message-framing.ts";
export { deferSessionFrame, sessionFrameCodec } from "./frame-codec.ts";
export type { StateChunk, StateRow } from "./gen/admin.ts";
export { SESSION_FRAME_BYTES } from "./limits.ts";
export { decodeOperations, type OperationItem, packSessionFrames } from "./operation-codec.ts";
export { decodeOutcomes, type OutcomeItem, packOutcomes } from "./outcome-codec.ts";
