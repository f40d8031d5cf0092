// Original file: kvorum/v1/kv.proto


export interface SessionFrame {
  'packed'?: (Buffer | Uint8Array | string);
  'traces'?: (Buffer | Uint8Array | string);
  '_traces'?: "traces";
}

export interface SessionFrame__Output {
  'packed': (Buffer);
  'traces'?: (Buffer);
  '_traces'?: "traces";
}
