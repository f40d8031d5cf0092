// Original file: kvorum/v1/admin.proto


export interface PauseResponse {
}

export interface PauseResponse__Output {
}
