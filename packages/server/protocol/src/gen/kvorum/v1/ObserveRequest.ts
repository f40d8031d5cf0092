// Original file: kvorum/v1/admin.proto

import type { JournalCursor as _kvorum_v1_JournalCursor, JournalCursor__Output as _kvorum_v1_JournalCursor__Output } from '../../kvorum/v1/JournalCursor.ts';
import type { Long } from '@grpc/proto-loader';

export interface ObserveRequest {
  'cursor'?: (_kvorum_v1_JournalCursor | null);
  'commitsFromIndex'?: (number | string | Long);
}

export interface ObserveRequest__Output {
  'cursor': (_kvorum_v1_JournalCursor__Output | null);
  'commitsFromIndex': (number);
}
