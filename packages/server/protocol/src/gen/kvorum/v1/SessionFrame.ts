// Original file: kvorum/v1/kv.proto


export interface SessionFrame {
  'packed'?: (Buffer | Uint8Array | string);
  'traces'?: (Buffer | Uint8Array | string);
  'options'?: (Buffer | Uint8Array | string);
  '_traces'?: "traces";
  '_options'?: "options";
}

export interface SessionFrame__Output {
  'packed': (Buffer);
  'traces'?: (Buffer);
  'options'?: (Buffer);
  '_traces'?: "traces";
  '_options'?: "options";
}
