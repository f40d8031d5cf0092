// Original file: kvorum/v1/admin.proto


export interface PauseRequest {
  'durationMs'?: (number | string);
}

export interface PauseRequest__Output {
  'durationMs': (number);
}
