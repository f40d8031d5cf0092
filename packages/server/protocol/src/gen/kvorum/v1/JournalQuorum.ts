// Original file: kvorum/v1/admin.proto


export interface JournalQuorum {
  'atMs'?: (number | string);
  'quorumMs'?: (number | string);
}

export interface JournalQuorum__Output {
  'atMs': (number);
  'quorumMs': (number);
}
