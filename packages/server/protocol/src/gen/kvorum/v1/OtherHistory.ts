// Original file: kvorum/v1/admin.proto

import type { Long } from '@grpc/proto-loader';

export interface OtherHistory {
  'id'?: (string);
  'lastIndex'?: (number | string | Long);
  'lastCommitAtMs'?: (number | string);
  'sizeBytes'?: (number | string | Long);
  'datacenter'?: (string);
}

export interface OtherHistory__Output {
  'id': (string);
  'lastIndex': (number);
  'lastCommitAtMs': (number);
  'sizeBytes': (number);
  'datacenter': (string);
}
