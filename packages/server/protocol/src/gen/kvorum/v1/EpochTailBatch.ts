// Original file: kvorum/v1/admin.proto

import type { Long } from '@grpc/proto-loader';

export interface EpochTailBatch {
  'commitIndex'?: (number | string | Long);
  'frames'?: (Buffer | Uint8Array | string)[];
}

export interface EpochTailBatch__Output {
  'commitIndex': (number);
  'frames': (Buffer)[];
}
