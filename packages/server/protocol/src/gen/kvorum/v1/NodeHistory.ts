// Original file: kvorum/v1/admin.proto

import type { OtherHistory as _kvorum_v1_OtherHistory, OtherHistory__Output as _kvorum_v1_OtherHistory__Output } from '../../kvorum/v1/OtherHistory.ts';
import type { Long } from '@grpc/proto-loader';

export interface NodeHistory {
  'id'?: (string);
  'lastIndex'?: (number | string | Long);
  'lastCommitAtMs'?: (number | string);
  'sizeBytes'?: (number | string | Long);
  'unconfirmed'?: (string)[];
  'others'?: (_kvorum_v1_OtherHistory)[];
}

export interface NodeHistory__Output {
  'id': (string);
  'lastIndex': (number);
  'lastCommitAtMs': (number);
  'sizeBytes': (number);
  'unconfirmed': (string)[];
  'others': (_kvorum_v1_OtherHistory__Output)[];
}
