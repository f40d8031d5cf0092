// Original file: kvorum/v1/admin.proto


export interface FenceRequest {
  'claimant'?: (string);
}

export interface FenceRequest__Output {
  'claimant': (string);
}
