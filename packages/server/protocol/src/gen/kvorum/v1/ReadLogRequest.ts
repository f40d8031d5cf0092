// Original file: kvorum/v1/admin.proto

import type { ArchivePosition as _kvorum_v1_ArchivePosition, ArchivePosition__Output as _kvorum_v1_ArchivePosition__Output } from '../../kvorum/v1/ArchivePosition.ts';
import type { Long } from '@grpc/proto-loader';

export interface ReadLogRequest {
  'fromIndex'?: (number | string | Long);
  'archived'?: (_kvorum_v1_ArchivePosition | null);
}

export interface ReadLogRequest__Output {
  'fromIndex': (number);
  'archived': (_kvorum_v1_ArchivePosition__Output | null);
}
