export { commonKeyParts, keyPartText, shortKeyText } from "./audit-key-text.ts";
export { type Distribution, DurationHistogram } from "./duration-histogram.ts";
export { EntryTraces } from "./entry-traces.ts";
export { type FlowKind, flowKindOf } from "./flow-kind.ts";
export { FlushTimes } from "./flush-times.ts";
export { journalKeyOf, readFingerprintOf } from "./journal.ts";
export { DRIVE, SCHEDULING_SAMPLE_INTERVAL_MS } from "./limits.ts";
export { Measurements, type Totals } from "./measurements.ts";
export {
  type AuditedReads,
  type AuditFindings,
  type FoundExample,
  mergeAudits,
} from "./merge-audits.ts";
export { OPERATION_KINDS, type OperationKind } from "./operation-kind.ts";
export { PeerTraffic } from "./peer-traffic.ts";
export { medianOf, quantileOf } from "./quantile.ts";
export { ReadAudit } from "./read-audit.ts";
export type { MissedVersion, ReadVerdict, VerdictObserver } from "./read-verdict.ts";
export { rpoExposureOf } from "./rpo-exposure.ts";
