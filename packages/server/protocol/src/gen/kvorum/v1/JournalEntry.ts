// Original file: kvorum/v1/admin.proto

import type { Long } from '@grpc/proto-loader';

export interface JournalEntry {
  'epoch'?: (number | string | Long);
  'index'?: (number | string | Long);
  'commitAtMs'?: (number | string);
  'sizeBytes'?: (number | string | Long);
  'role'?: (string);
  'keys'?: (Buffer | Uint8Array | string)[];
}

export interface JournalEntry__Output {
  'epoch': (number);
  'index': (number);
  'commitAtMs': (number);
  'sizeBytes': (number);
  'role': (string);
  'keys': (Buffer)[];
}
