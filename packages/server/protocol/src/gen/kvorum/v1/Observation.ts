// Original file: kvorum/v1/admin.proto

import type { NodeStatus as _kvorum_v1_NodeStatus, NodeStatus__Output as _kvorum_v1_NodeStatus__Output } from '../../kvorum/v1/NodeStatus.ts';
import type { JournalPage as _kvorum_v1_JournalPage, JournalPage__Output as _kvorum_v1_JournalPage__Output } from '../../kvorum/v1/JournalPage.ts';
import type { CommitRecord as _kvorum_v1_CommitRecord, CommitRecord__Output as _kvorum_v1_CommitRecord__Output } from '../../kvorum/v1/CommitRecord.ts';

export interface Observation {
  'status'?: (_kvorum_v1_NodeStatus | null);
  'journal'?: (_kvorum_v1_JournalPage | null);
  'commits'?: (_kvorum_v1_CommitRecord)[];
  'schedulingDelaysMs'?: (number | string)[];
}

export interface Observation__Output {
  'status': (_kvorum_v1_NodeStatus__Output | null);
  'journal': (_kvorum_v1_JournalPage__Output | null);
  'commits': (_kvorum_v1_CommitRecord__Output)[];
  'schedulingDelaysMs': (number)[];
}
