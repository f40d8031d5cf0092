// A token is kvorum_NAME_SECRET. It is looked up by name, which is not secret, so lookup time leaks nothing. The hashes
// are then compared in constant time.
import { createHash, randomBytes, timingSafeEqual } from "node:crypto";
import { SECRET_BYTES } from "./limits.ts";

export const TOKEN_HASH_BYTES = 32;

const TOKEN = /^kvorum_(?<name>[a-z0-9-]{1,63})_/;
const BEARER = /^Bearer (?<token>\S+)$/i;

export function createToken(name: string): string {
  return `kvorum_${name}_${randomBytes(SECRET_BYTES).toString("hex")}`;
}

export function findTokenName(token: string): string | undefined {
  return TOKEN.exec(token)?.groups?.name;
}

/** Extracts the token from an `authorization` header. */
export function findBearer(authorization: string | undefined): string | undefined {
  return BEARER.exec(authorization ?? "")?.groups?.token;
}

export function hashOfToken(token: string): Uint8Array {
  return createHash("sha256").update(token).digest();
}

export function isTokenOf(token: string, hash: Uint8Array): boolean {
  return timingSafeEqual(hashOfToken(token), hash);
}
