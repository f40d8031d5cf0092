// Original file: kvorum/v1/admin.proto

import type { JournalCursor as _kvorum_v1_JournalCursor, JournalCursor__Output as _kvorum_v1_JournalCursor__Output } from '../../kvorum/v1/JournalCursor.ts';
import type { JournalStep as _kvorum_v1_JournalStep, JournalStep__Output as _kvorum_v1_JournalStep__Output } from '../../kvorum/v1/JournalStep.ts';
import type { JournalEntry as _kvorum_v1_JournalEntry, JournalEntry__Output as _kvorum_v1_JournalEntry__Output } from '../../kvorum/v1/JournalEntry.ts';
import type { JournalRead as _kvorum_v1_JournalRead, JournalRead__Output as _kvorum_v1_JournalRead__Output } from '../../kvorum/v1/JournalRead.ts';
import type { LinkCounters as _kvorum_v1_LinkCounters, LinkCounters__Output as _kvorum_v1_LinkCounters__Output } from '../../kvorum/v1/LinkCounters.ts';
import type { JournalQuorum as _kvorum_v1_JournalQuorum, JournalQuorum__Output as _kvorum_v1_JournalQuorum__Output } from '../../kvorum/v1/JournalQuorum.ts';

export interface JournalPage {
  'next'?: (_kvorum_v1_JournalCursor | null);
  'isContinuous'?: (boolean);
  'hasMore'?: (boolean);
  'asOfMs'?: (number | string);
  'steps'?: (_kvorum_v1_JournalStep)[];
  'entries'?: (_kvorum_v1_JournalEntry)[];
  'reads'?: (_kvorum_v1_JournalRead)[];
  'inboundLinks'?: (_kvorum_v1_LinkCounters)[];
  'quorums'?: (_kvorum_v1_JournalQuorum)[];
}

export interface JournalPage__Output {
  'next': (_kvorum_v1_JournalCursor__Output | null);
  'isContinuous': (boolean);
  'hasMore': (boolean);
  'asOfMs': (number);
  'steps': (_kvorum_v1_JournalStep__Output)[];
  'entries': (_kvorum_v1_JournalEntry__Output)[];
  'reads': (_kvorum_v1_JournalRead__Output)[];
  'inboundLinks': (_kvorum_v1_LinkCounters__Output)[];
  'quorums': (_kvorum_v1_JournalQuorum__Output)[];
}
