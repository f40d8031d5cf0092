// Bounds of tokens and certificates, each with its unit and its reason.

/** Random bytes of a token: too many to guess, so a plain hash keeps it as well as a slow one would. */
export const SECRET_BYTES = 32;
/** Characters of a root token, which people choose: 128 bits, if they are hex digits. */
export const ROOT_TOKEN_LENGTH_MIN = 32;
/** Tokens of a cluster: one for each of its databases. */
export const TOKENS_MAX = 10_000;
/** Databases that one token names: each operation is compared with all of them. */
export const TOKEN_DATABASES_MAX = 16;
/** How long a token that was looked up is believed, in ms: so late is a revocation that has arrived, and so seldom is one hashed. */
export const TOKEN_BELIEVED_MS = 100;
/** How long a change of the tokens may wait for a leader, in ms: one election. */
export const TOKEN_COMMIT_TIMEOUT_MS = 4_000;
/** How often the files of TLS are read again, in ms. They are not watched: Kubernetes and others swap a link to their folder. */
export const CERTIFICATE_LOOK_INTERVAL_MS = 2_000;
