// Original file: kvorum/v1/admin.proto

import type { JournalCursor as _kvorum_v1_JournalCursor, JournalCursor__Output as _kvorum_v1_JournalCursor__Output } from '../../kvorum/v1/JournalCursor.ts';

export interface ReadJournalRequest {
  'cursor'?: (_kvorum_v1_JournalCursor | null);
}

export interface ReadJournalRequest__Output {
  'cursor': (_kvorum_v1_JournalCursor__Output | null);
}
