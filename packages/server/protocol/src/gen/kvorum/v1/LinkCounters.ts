// Original file: kvorum/v1/admin.proto

import type { Long } from '@grpc/proto-loader';

export interface LinkCounters {
  'from'?: (string);
  'bytes'?: (number | string | Long);
  'busyMs'?: (number | string);
  'waitingBytes'?: (number | string | Long);
  'bandwidthBytesPerSecond'?: (number | string);
}

export interface LinkCounters__Output {
  'from': (string);
  'bytes': (number);
  'busyMs': (number);
  'waitingBytes': (number);
  'bandwidthBytesPerSecond': (number);
}
