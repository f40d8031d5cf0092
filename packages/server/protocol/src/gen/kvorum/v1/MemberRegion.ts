// Original file: kvorum/v1/admin.proto


export interface MemberRegion {
  'datacenter'?: (string);
  'region'?: (string);
}

export interface MemberRegion__Output {
  'datacenter': (string);
  'region': (string);
}
