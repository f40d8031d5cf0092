// Original file: kvorum/v1/admin.proto


export interface SettingsDifference {
  'found'?: (string);
  'command'?: (string);
}

export interface SettingsDifference__Output {
  'found': (string);
  'command': (string);
}
