// Original file: kvorum/v1/admin.proto

import type { Long } from '@grpc/proto-loader';

export interface JournalStep {
  'kind'?: (string);
  'epoch'?: (number | string | Long);
  'index'?: (number | string | Long);
  'atMs'?: (number | string);
  'isLearner'?: (boolean);
}

export interface JournalStep__Output {
  'kind': (string);
  'epoch': (number);
  'index': (number);
  'atMs': (number);
  'isLearner': (boolean);
}
