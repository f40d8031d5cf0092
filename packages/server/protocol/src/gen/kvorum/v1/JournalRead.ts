// Original file: kvorum/v1/admin.proto


export interface JournalRead {
  'atMs'?: (number | string);
  'fingerprint'?: (number);
}

export interface JournalRead__Output {
  'atMs': (number);
  'fingerprint': (number);
}
