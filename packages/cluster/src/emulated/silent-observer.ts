// An observer that discards metrics and logs: embedders have the responses, and the emulated cluster's status.
import type { ReplicaObserver } from "@kvorum/replica";

export const SILENT_OBSERVER: ReplicaObserver = {
  quorum: () => undefined,
  shipLag: () => undefined,
  durableLag: () => undefined,
  replicationLag: () => undefined,
  lagUnknown: () => undefined,
  acknowledged: () => undefined,
  entryStep: () => undefined,
  event: () => undefined,
};
