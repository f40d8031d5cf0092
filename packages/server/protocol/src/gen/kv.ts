// Generated from proto/kvorum/v1/kv.proto by tools/generate-proto.ts. Do not edit.

export interface Kv {
  readonly SnapshotRead: { kind: "unary"; request: SnapshotReadRequest; response: SnapshotReadResponse };
  readonly AtomicWrite: { kind: "unary"; request: AtomicWriteRequest; response: AtomicWriteResponse };
  readonly Watch: { kind: "stream"; request: WatchRequest; response: WatchResponse };
  readonly TakeMessages: { kind: "unary"; request: TakeMessagesRequest; response: TakeMessagesResponse };
  readonly KeepMessages: { kind: "unary"; request: KeepMessagesRequest; response: Record<never, never> };
  readonly FinishMessages: { kind: "unary"; request: FinishMessagesRequest; response: Record<never, never> };
  readonly ListDatabases: { kind: "unary"; request: ListDatabasesRequest; response: ListDatabasesResponse };
  readonly DropDatabase: { kind: "unary"; request: DropDatabaseRequest; response: Record<never, never> };
  readonly Session: { kind: "duplex"; request: SessionFrame; response: SessionFrame };
  readonly Discover: { kind: "unary"; request: Record<never, never>; response: DiscoverResponse };
  readonly Ping: { kind: "unary"; request: Record<never, never>; response: PingResponse };
}

/** One part of a key, in the order in which types sort. */
export interface KeyPart {
  readonly bytes?: Buffer;
  readonly string?: string;
  /** decimal digits, an optional minus first */
  readonly bigint?: string;
  readonly number?: number;
  readonly boolean?: boolean;
}

export interface KeyParts {
  readonly parts: readonly KeyPart[];
}

export interface Key {
  /** the tuple encoding of Deno KV: docs/reference/wire.md */
  readonly encoded?: Buffer;
  readonly parts?: KeyParts;
}

export interface Value {
  /** required */
  readonly encoding: "VALUE_ENCODING_UNSPECIFIED" | "VALUE_ENCODING_V8" | "VALUE_ENCODING_LE64" | "VALUE_ENCODING_BYTES";
  readonly data: Buffer;
}

export interface Entry {
  /** encoded */
  readonly key: Buffer;
  readonly value: Value | null;
  /** 10 bytes */
  readonly versionstamp: Buffer;
  /** the same key, decoded */
  readonly keyParts: KeyParts | null;
}

export interface ReadRange {
  /** required; inclusive */
  readonly start: Key | null;
  /** required; exclusive */
  readonly end: Key | null;
  /** 1..1000; 0 means 100, or fewer if the response would exceed 4 MiB */
  readonly limit: number;
  readonly reverse: boolean;
}

export interface SnapshotReadRequest {
  /** at most 10 with ranges together */
  readonly keys: readonly Key[];
  readonly ranges: readonly ReadRange[];
  readonly consistency: "CONSISTENCY_UNSPECIFIED" | "CONSISTENCY_STRONG" | "CONSISTENCY_EVENTUAL" | "CONSISTENCY_SESSION" | "CONSISTENCY_BOUNDED";
  /** 0 means 5000 */
  readonly timeoutMs: number;
  /** The highest versionstamp that the session has seen: of its commits, and of the provenance of its reads. 10 bytes; empty: it has seen nothing. */
  readonly bookmark: Buffer;
  /** 0..3600000 */
  readonly maxStalenessMs: number;
  /** empty: the default one */
  readonly database: string;
  /** absent: the client's sessions are not audited */
  readonly audit: AuditWords | null;
}

/** Client context that lets an audit attribute a stale read (docs/guides/audit.md). */
export interface AuditWords {
  /** of its commit ids; empty: it uses none */
  readonly clientId: Buffer;
  /** at most 64 characters */
  readonly clientName: string;
  /** at most 256 characters, like "src/cart.ts:42" */
  readonly callSite: string;
  /** Commits acknowledged before the read was sent, ascending, at most 32. A read that misses one is a violation. */
  readonly acknowledged: readonly SequenceRange[];
  /** The highest provenance versionstamp of its earlier reads. Reading an older state is a violation. 10 bytes or empty. */
  readonly seen: Buffer;
}

/** Both ends are inclusive. */
export interface SequenceRange {
  /** from 1 */
  readonly first: number;
  readonly last: number;
}

export interface KeyResult {
  /** absent: no such key */
  readonly entry: Entry | null;
}

export interface RangeResult {
  readonly entries: readonly Entry[];
  /** the range may have further entries: continue after the last one */
  readonly more: boolean;
}

export interface Provenance {
  readonly region: string;
  readonly datacenter: string;
  readonly versionstamp: Buffer;
  /** absent: unknown */
  readonly ageMs?: number;
  readonly strong: boolean;
}

export interface SnapshotReadResponse {
  /** in request order */
  readonly keys: readonly KeyResult[];
  /** in request order */
  readonly ranges: readonly RangeResult[];
  readonly provenance: Provenance | null;
}

export interface Check {
  readonly key: Key | null;
  /** 10 bytes; empty: the key must not exist */
  readonly versionstamp: Buffer;
}

export interface Mutation {
  readonly set?: SetMutation;
  readonly delete?: DeleteMutation;
  readonly sum?: SumMutation;
  readonly min?: OperandMutation;
  readonly max?: OperandMutation;
  /** Appends one part to the key: the commit's versionstamp, as a string of 20 hex digits. */
  readonly setVersionstamped?: SetMutation;
}

export interface SetMutation {
  readonly key: Key | null;
  readonly value: Value | null;
  /** ms since 1970 */
  readonly expireAtMs?: number;
  /** from the arrival of the write (docs/reference/wire.md) */
  readonly expireInMs?: number;
}

export interface DeleteMutation {
  readonly key: Key | null;
}

/** Adds to the current value; an absent key is set to the operand. Clears any expiry. */
export interface SumMutation {
  readonly key: Key | null;
  /** LE64, wrapping around at 2^64, or a V8 number or bigint */
  readonly operand: Value | null;
  /** V8 */
  readonly min: Buffer;
  /** V8 */
  readonly max: Buffer;
  /** clamp a result to the bounds; otherwise the write is rejected */
  readonly clamp: boolean;
}

export interface OperandMutation {
  readonly key: Key | null;
  /** LE64 */
  readonly operand: Value | null;
}

/** A message for the queue of the database. */
export interface Enqueue {
  /** V8 */
  readonly payload: Buffer;
  /** ms since 1970 */
  readonly deliverAtMs?: number;
  /** from the arrival of the write (docs/reference/wire.md); at most 30 days */
  readonly delayMs?: number;
  /** the payload is written there when every attempt has failed */
  readonly keysIfUndelivered: readonly Key[];
  /** absent: attempts after 0.1, 1, 5, 30 and 60 s */
  readonly backoff: Backoff | null;
}

/** Retry delays after failed attempts. Once they are exhausted, the message is undelivered. */
export interface Backoff {
  readonly pausesMs: readonly number[];
}

/** Makes a retry after an unknown outcome safe: applied once per (client_id, sequence). */
export interface CommitId {
  /** 16 random bytes */
  readonly clientId: Buffer;
  /** from 1 */
  readonly sequence: number;
  /** required, 1 to sequence; results of lower sequences may be forgotten */
  readonly finishedBelow: number;
}

export interface AtomicWriteRequest {
  readonly checks: readonly Check[];
  readonly mutations: readonly Mutation[];
  readonly commitId: CommitId | null;
  /** 0 means 5000 */
  readonly timeoutMs: number;
  /** empty: the default one; created by its first write */
  readonly database: string;
  readonly enqueues: readonly Enqueue[];
}

export interface AtomicWriteResponse {
  readonly ok: boolean;
  /** 10 bytes when ok */
  readonly versionstamp: Buffer;
  /** indexes when not ok */
  readonly failedChecks: readonly number[];
  /** held the commit on disk when it was acknowledged */
  readonly datacentersDurable: number;
}

export interface WatchRequest {
  /** at most 10 */
  readonly keys: readonly Key[];
  /** Unspecified means session. Strong: the leader answers, with what a strong read would see. Not bounded. */
  readonly consistency: "CONSISTENCY_UNSPECIFIED" | "CONSISTENCY_STRONG" | "CONSISTENCY_EVENTUAL" | "CONSISTENCY_SESSION" | "CONSISTENCY_BOUNDED";
  /** as in SnapshotReadRequest */
  readonly bookmark: Buffer;
  /** empty: the default one */
  readonly database: string;
  /** as in SnapshotReadRequest */
  readonly audit: AuditWords | null;
}

export interface WatchResponse {
  /** every one, in request order */
  readonly keys: readonly KeyResult[];
  readonly provenance: Provenance | null;
}

/** Identifies one delivery of a message; a redelivery has a different id. */
export interface DeliveryId {
  /** of the commit that enqueued it */
  readonly versionstamp: Buffer;
  /** among the enqueues of that commit */
  readonly position: number;
  /** the delivery count, from 1 */
  readonly delivery: number;
}

export interface Delivery {
  readonly id: DeliveryId | null;
  /** V8 */
  readonly payload: Buffer;
}

export interface TakeMessagesRequest {
  /** 0 means 1 */
  readonly messagesMax: number;
  /** how long to wait for a message; 0 means 5000 */
  readonly timeoutMs: number;
  /** empty: the default one */
  readonly database: string;
}

export interface TakeMessagesResponse {
  /** none: none was due in time */
  readonly deliveries: readonly Delivery[];
}

export interface KeepMessagesRequest {
  readonly deliveries: readonly DeliveryId[];
  /** 0 means 5000 */
  readonly timeoutMs: number;
  /** empty: the default one */
  readonly database: string;
}

export interface FinishMessagesRequest {
  /** removed permanently */
  readonly done: readonly DeliveryId[];
  /** redelivered after their next backoff delay, or undelivered */
  readonly failed: readonly DeliveryId[];
  /** 0 means 5000 */
  readonly timeoutMs: number;
  /** empty: the default one */
  readonly database: string;
}

export interface ListDatabasesRequest {
  /** 0 means 5000 */
  readonly timeoutMs: number;
}

export interface DatabaseInfo {
  /** empty: the default one */
  readonly name: string;
  readonly records: number;
  /** keys and values */
  readonly bytes: number;
}

export interface ListDatabasesResponse {
  readonly databases: readonly DatabaseInfo[];
}

export interface DropDatabaseRequest {
  /** required; empty: the default one */
  readonly database?: string;
  /** 0 means 5000 */
  readonly timeoutMs: number;
}

/** `packed` holds operations (client to node) or outcomes (node to client). If it is empty, the frame is a ping of the node, or the client's answer. A node pings only a session with the metadata `kvorum-session-pings`, when a keep-alive is late. A frame with `receipt` is no ping. */
export interface SessionFrame {
  readonly packed: Buffer;
  /** Of traced operations, each: varint request id, string traceparent. Absent when none is traced. */
  readonly traces?: Buffer;
  /** Of operations with durations or that ask for expiries, each: varint request id, options. Absent when none has any. */
  readonly options?: Buffer;
  /** From the node, if the session has the metadata `kvorum-session-receipts`: the client must send a receipt for each take in `packed` that has messages, before it runs them. The node renews a blocked client's leases only after that receipt. */
  readonly wantsReceipts?: boolean;
  /** From the client: the request id of that take. The node answers with the same id. */
  readonly receipt?: number;
  /** In that answer: the receipt came too late, so the messages go to another listener. */
  readonly withdrawn?: boolean;
  /** Of resent commits, each: varint request id, a versionstamp from before the first attempt. Absent when none is resent. */
  readonly resends?: Buffer;
}

export interface DatacenterInfo {
  readonly datacenter: string;
  readonly region: string;
  readonly grpcAddress: string;
  readonly httpAddress: string;
  readonly voter: boolean;
}

export interface DiscoverResponse {
  readonly cluster: string;
  readonly primaryRegion: string;
  /** empty: unknown */
  readonly leader: string;
  readonly datacenters: readonly DatacenterInfo[];
  /** datacenter */
  readonly answeredBy: string;
  /** The id of the node's history, which differs between clusters and after every restore; empty: none yet. A node refuses the operations of a Session whose metadata `kvorum-client-history` names another. */
  readonly history: string;
  /** The node has recently heard from a node of another history, so a client should compare the responses of all its addresses. */
  readonly hearsOtherHistory: boolean;
  /** The WAN is emulated, so all datacenters are equally near a client that names no region, whatever its pings measure. */
  readonly emulatesWan: boolean;
  /** a versionstamp that precedes that of every commit that is sent from now on */
  readonly applied?: Buffer;
}

export interface PingResponse {
  readonly datacenter: string;
  /** currently accepts operations */
  readonly ready: boolean;
  /** datacenter; empty: unknown to the responding node */
  readonly leader: string;
  /** as in DiscoverResponse */
  readonly history: string;
  /** as in DiscoverResponse */
  readonly applied?: Buffer;
}
