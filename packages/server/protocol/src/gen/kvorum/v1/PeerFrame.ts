// Original file: kvorum/v1/replication.proto


export interface PeerFrame {
  'packed'?: (Buffer | Uint8Array | string);
  'sentAtMs'?: (number | string);
  'unfinished'?: (boolean);
  'sharedUse'?: (Buffer | Uint8Array | string);
  'history'?: (Buffer | Uint8Array | string);
  '_sharedUse'?: "sharedUse";
  '_history'?: "history";
}

export interface PeerFrame__Output {
  'packed': (Buffer);
  'sentAtMs': (number);
  'unfinished': (boolean);
  'sharedUse'?: (Buffer);
  'history'?: (Buffer);
  '_sharedUse'?: "sharedUse";
  '_history'?: "history";
}
