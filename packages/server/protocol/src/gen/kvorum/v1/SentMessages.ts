// Original file: kvorum/v1/admin.proto

import type { Long } from '@grpc/proto-loader';

export interface SentMessages {
  'to'?: (string);
  'append'?: (number | string | Long);
  'ship'?: (number | string | Long);
  'request'?: (number | string | Long);
  'answer'?: (number | string | Long);
  'heartbeat'?: (number | string | Long);
  'other'?: (number | string | Long);
}

export interface SentMessages__Output {
  'to': (string);
  'append': (number);
  'ship': (number);
  'request': (number);
  'answer': (number);
  'heartbeat': (number);
  'other': (number);
}
