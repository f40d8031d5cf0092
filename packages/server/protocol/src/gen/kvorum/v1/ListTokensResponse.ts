// Original file: kvorum/v1/tokens.proto

import type { TokenGrant as _kvorum_v1_TokenGrant, TokenGrant__Output as _kvorum_v1_TokenGrant__Output } from '../../kvorum/v1/TokenGrant.ts';

export interface ListTokensResponse {
  'grants'?: (_kvorum_v1_TokenGrant)[];
}

export interface ListTokensResponse__Output {
  'grants': (_kvorum_v1_TokenGrant__Output)[];
}
