// Original file: kvorum/v1/admin.proto

import type { PendingMessage as _kvorum_v1_PendingMessage, PendingMessage__Output as _kvorum_v1_PendingMessage__Output } from '../../kvorum/v1/PendingMessage.ts';
import type { Long } from '@grpc/proto-loader';

export interface InspectQueueResponse {
  'datacenter'?: (string);
  'isLeader'?: (boolean);
  'epoch'?: (number);
  'appliedIndex'?: (number | string | Long);
  'readAtMs'?: (number | string);
  'ready'?: (number | string | Long);
  'delayed'?: (number | string | Long);
  'inFlight'?: (number | string | Long);
  'messages'?: (_kvorum_v1_PendingMessage)[];
}

export interface InspectQueueResponse__Output {
  'datacenter': (string);
  'isLeader': (boolean);
  'epoch': (number);
  'appliedIndex': (number);
  'readAtMs': (number);
  'ready': (number);
  'delayed': (number);
  'inFlight': (number);
  'messages': (_kvorum_v1_PendingMessage__Output)[];
}
