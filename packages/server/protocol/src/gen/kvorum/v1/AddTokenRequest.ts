// Original file: kvorum/v1/tokens.proto

import type { TokenGrant as _kvorum_v1_TokenGrant, TokenGrant__Output as _kvorum_v1_TokenGrant__Output } from '../../kvorum/v1/TokenGrant.ts';

export interface AddTokenRequest {
  'grant'?: (_kvorum_v1_TokenGrant | null);
  'hash'?: (Buffer | Uint8Array | string);
}

export interface AddTokenRequest__Output {
  'grant': (_kvorum_v1_TokenGrant__Output | null);
  'hash': (Buffer);
}
