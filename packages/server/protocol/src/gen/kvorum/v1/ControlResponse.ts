// Original file: kvorum/v1/admin.proto

import type { EndedEpoch as _kvorum_v1_EndedEpoch, EndedEpoch__Output as _kvorum_v1_EndedEpoch__Output } from '../../kvorum/v1/EndedEpoch.ts';
import type { Long } from '@grpc/proto-loader';

export interface ControlResponse {
  'epoch'?: (number);
  'index'?: (number | string | Long);
  'ended'?: (_kvorum_v1_EndedEpoch | null);
}

export interface ControlResponse__Output {
  'epoch': (number);
  'index': (number);
  'ended': (_kvorum_v1_EndedEpoch__Output | null);
}
