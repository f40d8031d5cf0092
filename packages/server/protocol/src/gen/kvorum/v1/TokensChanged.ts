// Original file: kvorum/v1/tokens.proto


export interface TokensChanged {
}

export interface TokensChanged__Output {
}
