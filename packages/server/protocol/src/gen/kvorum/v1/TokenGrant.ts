// Original file: kvorum/v1/tokens.proto


export interface TokenGrant {
  'name'?: (string);
  'rights'?: (string)[];
  'databases'?: (string)[];
  'expiresAtMs'?: (number | string);
  '_expiresAtMs'?: "expiresAtMs";
}

export interface TokenGrant__Output {
  'name': (string);
  'rights': (string)[];
  'databases': (string)[];
  'expiresAtMs'?: (number);
  '_expiresAtMs'?: "expiresAtMs";
}
