// Original file: kvorum/v1/tokens.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { AddTokenRequest as _kvorum_v1_AddTokenRequest, AddTokenRequest__Output as _kvorum_v1_AddTokenRequest__Output } from '../../kvorum/v1/AddTokenRequest.ts';
import type { ListTokensRequest as _kvorum_v1_ListTokensRequest, ListTokensRequest__Output as _kvorum_v1_ListTokensRequest__Output } from '../../kvorum/v1/ListTokensRequest.ts';
import type { ListTokensResponse as _kvorum_v1_ListTokensResponse, ListTokensResponse__Output as _kvorum_v1_ListTokensResponse__Output } from '../../kvorum/v1/ListTokensResponse.ts';
import type { RevokeTokenRequest as _kvorum_v1_RevokeTokenRequest, RevokeTokenRequest__Output as _kvorum_v1_RevokeTokenRequest__Output } from '../../kvorum/v1/RevokeTokenRequest.ts';
import type { TokensChanged as _kvorum_v1_TokensChanged, TokensChanged__Output as _kvorum_v1_TokensChanged__Output } from '../../kvorum/v1/TokensChanged.ts';

export interface TokensClient extends grpc.Client {
  AddToken(argument: _kvorum_v1_AddTokenRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_kvorum_v1_TokensChanged__Output>): grpc.ClientUnaryCall;
  AddToken(argument: _kvorum_v1_AddTokenRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_kvorum_v1_TokensChanged__Output>): grpc.ClientUnaryCall;
  AddToken(argument: _kvorum_v1_AddTokenRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_kvorum_v1_TokensChanged__Output>): grpc.ClientUnaryCall;
  AddToken(argument: _kvorum_v1_AddTokenRequest, callback: grpc.requestCallback<_kvorum_v1_TokensChanged__Output>): grpc.ClientUnaryCall;
  addToken(argument: _kvorum_v1_AddTokenRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_kvorum_v1_TokensChanged__Output>): grpc.ClientUnaryCall;
  addToken(argument: _kvorum_v1_AddTokenRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_kvorum_v1_TokensChanged__Output>): grpc.ClientUnaryCall;
  addToken(argument: _kvorum_v1_AddTokenRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_kvorum_v1_TokensChanged__Output>): grpc.ClientUnaryCall;
  addToken(argument: _kvorum_v1_AddTokenRequest, callback: grpc.requestCallback<_kvorum_v1_TokensChanged__Output>): grpc.ClientUnaryCall;
  
  ListTokens(argument: _kvorum_v1_ListTokensRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_kvorum_v1_ListTokensResponse__Output>): grpc.ClientUnaryCall;
  ListTokens(argument: _kvorum_v1_ListTokensRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_kvorum_v1_ListTokensResponse__Output>): grpc.ClientUnaryCall;
  ListTokens(argument: _kvorum_v1_ListTokensRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_kvorum_v1_ListTokensResponse__Output>): grpc.ClientUnaryCall;
  ListTokens(argument: _kvorum_v1_ListTokensRequest, callback: grpc.requestCallback<_kvorum_v1_ListTokensResponse__Output>): grpc.ClientUnaryCall;
  listTokens(argument: _kvorum_v1_ListTokensRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_kvorum_v1_ListTokensResponse__Output>): grpc.ClientUnaryCall;
  listTokens(argument: _kvorum_v1_ListTokensRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_kvorum_v1_ListTokensResponse__Output>): grpc.ClientUnaryCall;
  listTokens(argument: _kvorum_v1_ListTokensRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_kvorum_v1_ListTokensResponse__Output>): grpc.ClientUnaryCall;
  listTokens(argument: _kvorum_v1_ListTokensRequest, callback: grpc.requestCallback<_kvorum_v1_ListTokensResponse__Output>): grpc.ClientUnaryCall;
  
  RevokeToken(argument: _kvorum_v1_RevokeTokenRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_kvorum_v1_TokensChanged__Output>): grpc.ClientUnaryCall;
  RevokeToken(argument: _kvorum_v1_RevokeTokenRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_kvorum_v1_TokensChanged__Output>): grpc.ClientUnaryCall;
  RevokeToken(argument: _kvorum_v1_RevokeTokenRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_kvorum_v1_TokensChanged__Output>): grpc.ClientUnaryCall;
  RevokeToken(argument: _kvorum_v1_RevokeTokenRequest, callback: grpc.requestCallback<_kvorum_v1_TokensChanged__Output>): grpc.ClientUnaryCall;
  revokeToken(argument: _kvorum_v1_RevokeTokenRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_kvorum_v1_TokensChanged__Output>): grpc.ClientUnaryCall;
  revokeToken(argument: _kvorum_v1_RevokeTokenRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_kvorum_v1_TokensChanged__Output>): grpc.ClientUnaryCall;
  revokeToken(argument: _kvorum_v1_RevokeTokenRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_kvorum_v1_TokensChanged__Output>): grpc.ClientUnaryCall;
  revokeToken(argument: _kvorum_v1_RevokeTokenRequest, callback: grpc.requestCallback<_kvorum_v1_TokensChanged__Output>): grpc.ClientUnaryCall;
  
}

export interface TokensHandlers extends grpc.UntypedServiceImplementation {
  AddToken: grpc.handleUnaryCall<_kvorum_v1_AddTokenRequest__Output, _kvorum_v1_TokensChanged>;
  
  ListTokens: grpc.handleUnaryCall<_kvorum_v1_ListTokensRequest__Output, _kvorum_v1_ListTokensResponse>;
  
  RevokeToken: grpc.handleUnaryCall<_kvorum_v1_RevokeTokenRequest__Output, _kvorum_v1_TokensChanged>;
  
}

export interface TokensDefinition extends grpc.ServiceDefinition {
  AddToken: MethodDefinition<_kvorum_v1_AddTokenRequest, _kvorum_v1_TokensChanged, _kvorum_v1_AddTokenRequest__Output, _kvorum_v1_TokensChanged__Output>
  ListTokens: MethodDefinition<_kvorum_v1_ListTokensRequest, _kvorum_v1_ListTokensResponse, _kvorum_v1_ListTokensRequest__Output, _kvorum_v1_ListTokensResponse__Output>
  RevokeToken: MethodDefinition<_kvorum_v1_RevokeTokenRequest, _kvorum_v1_TokensChanged, _kvorum_v1_RevokeTokenRequest__Output, _kvorum_v1_TokensChanged__Output>
}
