import type * as grpc from '@grpc/grpc-js';
import type { MessageTypeDefinition } from '@grpc/proto-loader';

import type { AddTokenRequest as _kvorum_v1_AddTokenRequest, AddTokenRequest__Output as _kvorum_v1_AddTokenRequest__Output } from './kvorum/v1/AddTokenRequest.ts';
import type { ListTokensRequest as _kvorum_v1_ListTokensRequest, ListTokensRequest__Output as _kvorum_v1_ListTokensRequest__Output } from './kvorum/v1/ListTokensRequest.ts';
import type { ListTokensResponse as _kvorum_v1_ListTokensResponse, ListTokensResponse__Output as _kvorum_v1_ListTokensResponse__Output } from './kvorum/v1/ListTokensResponse.ts';
import type { RevokeTokenRequest as _kvorum_v1_RevokeTokenRequest, RevokeTokenRequest__Output as _kvorum_v1_RevokeTokenRequest__Output } from './kvorum/v1/RevokeTokenRequest.ts';
import type { TokenGrant as _kvorum_v1_TokenGrant, TokenGrant__Output as _kvorum_v1_TokenGrant__Output } from './kvorum/v1/TokenGrant.ts';
import type { TokensClient as _kvorum_v1_TokensClient, TokensDefinition as _kvorum_v1_TokensDefinition } from './kvorum/v1/Tokens.ts';
import type { TokensChanged as _kvorum_v1_TokensChanged, TokensChanged__Output as _kvorum_v1_TokensChanged__Output } from './kvorum/v1/TokensChanged.ts';

type SubtypeConstructor<Constructor extends new (...args: any) => any, Subtype> = {
  new(...args: ConstructorParameters<Constructor>): Subtype;
};

export interface ProtoGrpcType {
  kvorum: {
    v1: {
      AddTokenRequest: MessageTypeDefinition<_kvorum_v1_AddTokenRequest, _kvorum_v1_AddTokenRequest__Output>
      ListTokensRequest: MessageTypeDefinition<_kvorum_v1_ListTokensRequest, _kvorum_v1_ListTokensRequest__Output>
      ListTokensResponse: MessageTypeDefinition<_kvorum_v1_ListTokensResponse, _kvorum_v1_ListTokensResponse__Output>
      RevokeTokenRequest: MessageTypeDefinition<_kvorum_v1_RevokeTokenRequest, _kvorum_v1_RevokeTokenRequest__Output>
      TokenGrant: MessageTypeDefinition<_kvorum_v1_TokenGrant, _kvorum_v1_TokenGrant__Output>
      Tokens: SubtypeConstructor<typeof grpc.Client, _kvorum_v1_TokensClient> & { service: _kvorum_v1_TokensDefinition }
      TokensChanged: MessageTypeDefinition<_kvorum_v1_TokensChanged, _kvorum_v1_TokensChanged__Output>
    }
  }
}

