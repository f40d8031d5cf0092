// Generated from proto/kvorum/v1/replication.proto by tools/generate-proto.ts. Do not edit.

export interface Replication {
  readonly Append: { kind: "duplex"; request: PeerFrame; response: PeerFrame };
  readonly Ship: { kind: "duplex"; request: PeerFrame; response: PeerFrame };
  readonly Forward: { kind: "duplex"; request: PeerFrame; response: PeerFrame };
}

/** A batch of messages encoded by packages/server/protocol, or a part of a large frame. The receiver holds it until sent_at_ms + the emulated delay of the link. */
export interface PeerFrame {
  readonly packed: Buffer;
  /** sender's monotonic clock */
  readonly sentAtMs: number;
  /** The frame continues in the next message of the stream. */
  readonly unfinished: boolean;
  /** In place of messages, and not delayed: the sender's use of an emulated bandwidth that the receiver shares. Encoded by packages/server/transport. */
  readonly sharedUse?: Buffer;
  /** The identity of the sender's data, from this frame on. Absent: as before on this stream. Encoded by packages/server/transport. */
  readonly history?: Buffer;
}
