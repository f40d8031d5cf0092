// Original file: kvorum/v1/admin.proto

import type { Long } from '@grpc/proto-loader';

export interface JournalCursor {
  'openedAtMs'?: (number | string);
  'sequence'?: (number | string | Long);
}

export interface JournalCursor__Output {
  'openedAtMs': (number);
  'sequence': (number);
}
