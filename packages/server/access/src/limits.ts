// Limits for tokens and certificates, each with its unit and rationale.

/** Random bytes per token: too many to guess, so a fast hash is as safe as a slow one. */
export const SECRET_BYTES = 32;
/** Minimum length of a user-chosen root token: 128 bits in hex digits. */
export const ROOT_TOKEN_LENGTH_MIN = 32;
/** Maximum tokens per cluster: one for each database. */
export const TOKENS_MAX = 10_000;
/** Maximum databases per token: each operation is compared with all of them. */
export const TOKEN_DATABASES_MAX = 16;
/** How long a token lookup is cached, in ms. Bounds both the delay of a replicated revocation and the hashing rate. */
export const TOKEN_CACHE_MS = 100;
/** How long a token change may wait for a leader, in ms: one election. */
export const TOKEN_COMMIT_TIMEOUT_MS = 4_000;
