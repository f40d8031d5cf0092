// Original file: kvorum/v1/admin.proto

import type { Long } from '@grpc/proto-loader';

export interface Removal {
  'datacenter'?: (string);
  'epoch'?: (number);
  'index'?: (number | string | Long);
}

export interface Removal__Output {
  'datacenter': (string);
  'epoch': (number);
  'index': (number);
}
