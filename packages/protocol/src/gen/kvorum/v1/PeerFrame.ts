// Original file: kvorum/v1/replication.proto


export interface PeerFrame {
  'packed'?: (Buffer | Uint8Array | string);
  'sentAtMs'?: (number | string);
  'unfinished'?: (boolean);
  'sharedUse'?: (Buffer | Uint8Array | string);
  '_sharedUse'?: "sharedUse";
}

export interface PeerFrame__Output {
  'packed': (Buffer);
  'sentAtMs': (number);
  'unfinished': (boolean);
  'sharedUse'?: (Buffer);
  '_sharedUse'?: "sharedUse";
}
