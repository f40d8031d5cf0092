// Original file: kvorum/v1/admin.proto

import type { Long } from '@grpc/proto-loader';

export interface ReadEpochTailRequest {
  'epoch'?: (number);
  'forkIndex'?: (number | string | Long);
}

export interface ReadEpochTailRequest__Output {
  'epoch': (number);
  'forkIndex': (number);
}
