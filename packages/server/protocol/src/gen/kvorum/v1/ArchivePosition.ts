// Original file: kvorum/v1/admin.proto

import type { Long } from '@grpc/proto-loader';

export interface ArchivePosition {
  'history'?: (string);
  'index'?: (number | string | Long);
  'restorableAtMs'?: (number | string);
  'destination'?: (string);
  'problem'?: (string);
  'isRetired'?: (boolean);
}

export interface ArchivePosition__Output {
  'history': (string);
  'index': (number);
  'restorableAtMs': (number);
  'destination': (string);
  'problem': (string);
  'isRetired': (boolean);
}
