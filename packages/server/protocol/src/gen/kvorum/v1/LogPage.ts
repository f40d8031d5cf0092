// Original file: kvorum/v1/admin.proto

import type { LineageStep as _kvorum_v1_LineageStep, LineageStep__Output as _kvorum_v1_LineageStep__Output } from '../../kvorum/v1/LineageStep.ts';
import type { HistoryAncestor as _kvorum_v1_HistoryAncestor, HistoryAncestor__Output as _kvorum_v1_HistoryAncestor__Output } from '../../kvorum/v1/HistoryAncestor.ts';
import type { Long } from '@grpc/proto-loader';

export interface LogPage {
  'cluster'?: (string);
  'history'?: (string);
  'lineage'?: (_kvorum_v1_LineageStep)[];
  'firstIndex'?: (number | string | Long);
  'appliedIndex'?: (number | string | Long);
  'stateDigest'?: (string);
  'completeAtMs'?: (number | string);
  'frames'?: (Buffer | Uint8Array | string)[];
  'ancestors'?: (_kvorum_v1_HistoryAncestor)[];
  'startedAtMs'?: (number | string);
}

export interface LogPage__Output {
  'cluster': (string);
  'history': (string);
  'lineage': (_kvorum_v1_LineageStep__Output)[];
  'firstIndex': (number);
  'appliedIndex': (number);
  'stateDigest': (string);
  'completeAtMs': (number);
  'frames': (Buffer)[];
  'ancestors': (_kvorum_v1_HistoryAncestor__Output)[];
  'startedAtMs': (number);
}
