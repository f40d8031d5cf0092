export { ERROR_CODES, type ErrorCode, type ErrorCodeInfo, KvorumError } from "@kvorum/base";
export { KvU64 } from "@kvorum/keyspace";
export { STALENESS_MS_MAX } from "@kvorum/kv";
export { AtomicOperation } from "./atomic-operation.ts";
export { BadResource, DataCloneError } from "./deno-errors.ts";
export { COMMIT_VERSIONSTAMP } from "./encode-kv-key.ts";
export { Kv, type KvSessionOptions } from "./kv.ts";
export type { KvParts } from "./kv-session.ts";
export type {
  AtomicCheck,
  KvCloseOptions,
  KvCommitError,
  KvCommitResult,
  KvConsistencyLevel,
  KvDatabase,
  KvEnqueueOptions,
  KvEntry,
  KvEntryMaybe,
  KvKey,
  KvKeyPart,
  KvListenOptions,
  KvListOptions,
  KvListSelector,
  KvMutation,
  KvProvenance,
  KvReadOptions,
  KvSetOptions,
  KvSumMutation,
  KvU64Value,
  KvWatchConsistencyLevel,
  KvWatchOptions,
  KvWriteOptions,
} from "./kv-types.ts";
export { QUEUE_KEEP_MS } from "./limits.ts";
export { KvListIterator } from "./list-iterator.ts";
export {
  callSiteOfStack,
  captureCallSite,
  isApplicationSite,
  isCalledByApplication,
  MAP_STACK,
  PRELOAD_SUFFIX,
} from "./observers/call-site.ts";
export type { KvCall, KvMethod, KvObserver, SendOperation } from "./observers/observer.ts";
export type { KvAudit } from "./observers/session-audit.ts";
export { type OpenKvOptions, type OpenStore, openKv, openKvUnredirected, openKvWith } from "./open-kv.ts";
export { type OpenSubmitterOptions, openSubmitter } from "./open-submitter.ts";
export { redactUrl } from "./redact-url.ts";
export { CommitSequence } from "./remote/commit-sequence.ts";
export { redirectStores } from "./store-redirect.ts";
export type { SubmitReport, Submitter } from "./submitter.ts";
export type { KvTarget, StoreTarget } from "./target.ts";
export { checkStorePath } from "./url-like-path.ts";
export { UndecodableValue } from "./values/undecodable-value.ts";
export { bytesOfDeepValue, v8Codec, v8Serializer } from "./values/v8-serializer.ts";
