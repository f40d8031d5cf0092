// Original file: kvorum/v1/admin.proto


export interface PendingMessage {
  'versionstamp'?: (Buffer | Uint8Array | string);
  'position'?: (number);
  'inFlight'?: (boolean);
  'dueAtMs'?: (number | string);
  'deliveries'?: (number);
  'attemptsLeft'?: (number);
  'payload'?: (Buffer | Uint8Array | string);
}

export interface PendingMessage__Output {
  'versionstamp': (Buffer);
  'position': (number);
  'inFlight': (boolean);
  'dueAtMs': (number);
  'deliveries': (number);
  'attemptsLeft': (number);
  'payload': (Buffer);
}
