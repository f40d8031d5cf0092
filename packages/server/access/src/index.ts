export {
  Certificates,
  checkTlsFiles,
  NO_CERTIFICATE,
  readPemFile,
  type ServerTls,
  type TlsParts,
} from "./certificates.ts";
export {
  EVERY_DATABASE,
  type Grant,
  parseGrant,
  type RequiredAccess,
  RIGHTS,
  type Right,
  validateTokenName,
} from "./grant.ts";
export { type Authorization, type Guard, NO_GUARD, type Refusal, TokenGuard } from "./guard.ts";
export { guardedGateway } from "./guarded-gateway.ts";
export { ROOT_TOKEN_LENGTH_MIN, TOKEN_CACHE_MS } from "./limits.ts";
export { expiryOfChain } from "./mutual-handshake.ts";
export { hasPeerName, peerName } from "./peer-name.ts";
export { createToken, findBearer, hashOfToken } from "./token.ts";
export { type KeptToken, TokenTable } from "./token-table.ts";
