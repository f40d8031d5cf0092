// Original file: kvorum/v1/admin.proto


export interface InspectQueueRequest {
  'database'?: (string);
  'messagesMax'?: (number);
  'leaderOnly'?: (boolean);
}

export interface InspectQueueRequest__Output {
  'database': (string);
  'messagesMax': (number);
  'leaderOnly': (boolean);
}
