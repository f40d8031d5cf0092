// Original file: kvorum/v1/admin.proto


export interface ArchiveStatus {
  'destination'?: (string);
  'ageMs'?: (number | string);
  'silenceMs'?: (number | string);
  'problem'?: (string);
}

export interface ArchiveStatus__Output {
  'destination': (string);
  'ageMs': (number);
  'silenceMs': (number);
  'problem': (string);
}
