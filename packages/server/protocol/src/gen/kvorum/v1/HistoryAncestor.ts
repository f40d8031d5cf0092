// Original file: kvorum/v1/admin.proto

import type { Long } from '@grpc/proto-loader';

export interface HistoryAncestor {
  'history'?: (string);
  'epoch'?: (number);
  'index'?: (number | string | Long);
}

export interface HistoryAncestor__Output {
  'history': (string);
  'epoch': (number);
  'index': (number);
}
