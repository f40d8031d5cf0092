// Original file: kvorum/v1/admin.proto

import type { ConfigureWanResponse as _kvorum_v1_ConfigureWanResponse, ConfigureWanResponse__Output as _kvorum_v1_ConfigureWanResponse__Output } from '../../kvorum/v1/ConfigureWanResponse.ts';
import type { ArchiveStatus as _kvorum_v1_ArchiveStatus, ArchiveStatus__Output as _kvorum_v1_ArchiveStatus__Output } from '../../kvorum/v1/ArchiveStatus.ts';
import type { Long } from '@grpc/proto-loader';

export interface NodeRuntime {
  'cluster'?: (string);
  'monotonicAtMs'?: (number | string);
  'wallAtMs'?: (number | string);
  'regionLeaseMs'?: (number | string);
  'links'?: (_kvorum_v1_ConfigureWanResponse | null);
  'flushDelayMs'?: (number | string);
  'isExposedByUpgrade'?: (boolean);
  'tlsRejection'?: (string);
  'isAtConnectionLimit'?: (boolean);
  'promisedEpoch'?: (number);
  'promisedTo'?: (string);
  'historyId'?: (number | string | Long);
  'stateRepairs'?: (number);
  'isCheckpointFailing'?: (boolean);
  'leaderTimeMs'?: (number | string);
  'archiveAgeMs'?: (number | string);
  'archives'?: (_kvorum_v1_ArchiveStatus)[];
}

export interface NodeRuntime__Output {
  'cluster': (string);
  'monotonicAtMs': (number);
  'wallAtMs': (number);
  'regionLeaseMs': (number);
  'links': (_kvorum_v1_ConfigureWanResponse__Output | null);
  'flushDelayMs': (number);
  'isExposedByUpgrade': (boolean);
  'tlsRejection': (string);
  'isAtConnectionLimit': (boolean);
  'promisedEpoch': (number);
  'promisedTo': (string);
  'historyId': (number);
  'stateRepairs': (number);
  'isCheckpointFailing': (boolean);
  'leaderTimeMs': (number);
  'archiveAgeMs': (number);
  'archives': (_kvorum_v1_ArchiveStatus__Output)[];
}
