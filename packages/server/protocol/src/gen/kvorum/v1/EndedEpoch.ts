// Original file: kvorum/v1/admin.proto


export interface EndedEpoch {
  'epoch'?: (number);
  'voters'?: (string)[];
  'wereVotersChanging'?: (boolean);
}

export interface EndedEpoch__Output {
  'epoch': (number);
  'voters': (string)[];
  'wereVotersChanging': (boolean);
}
