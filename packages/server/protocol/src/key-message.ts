// Keys in unary messages: encoded as Deno KV does, or as typed parts for clients that do not know that encoding.
import { KvorumError, plainBytes } from "@kvorum/base";
import { decodeKey, encodeKey, type Key, type KeyPart } from "@kvorum/keyspace";
import type { Key as KeyMessage, KeyPart as KeyPartMessage, KeyParts as KeyPartsMessage } from "./gen/kv.ts";
import type { MessageInit } from "./services.ts";

const BIGINT_PATTERN = /^-?[0-9]+$/;
/** The digits of the largest key bigint (255 bytes), plus a sign. Longer text is rejected before parsing. */
const BIGINT_CHARACTERS_MAX = 616;

/**
 * The encoded key of a message.
 * @param field the key's path in the request, for errors: "checks[0].key"
 * @throws KvorumError invalid_argument — absent, or not a valid key
 */
export function keyFromMessage(message: KeyMessage | null, field: string): Uint8Array {
  const encoded = keyBoundFromMessage(message, field);
  try {
    decodeKey(encoded);
  } catch (error) {
    throw new KvorumError("invalid_argument", `${field}: ${KvorumError.from(error).message}`, { cause: error });
  }
  return encoded;
}

/**
 * The bytes of a range bound. Any byte string is valid, since a bound need not be a key.
 * @throws KvorumError invalid_argument — absent, or parts that are not a valid key
 */
export function keyBoundFromMessage(message: KeyMessage | null, field: string): Uint8Array {
  if (message?.encoded !== undefined) {
    return plainBytes(message.encoded);
  }
  if (message?.parts === undefined || message.parts === null) {
    throw new KvorumError("invalid_argument", `${field}: expected encoded bytes or parts, found neither`);
  }
  try {
    return encodeKey(message.parts.parts.map(partFromMessage));
  } catch (error) {
    throw new KvorumError("invalid_argument", `${field}: ${KvorumError.from(error).message}`, { cause: error });
  }
}

/**
 * The parts of a stored key; null if the bytes are not a valid key (a range bound written as a key by a session
 * client).
 */
export function keyPartsToMessage(encoded: Uint8Array): MessageInit<KeyPartsMessage> | null {
  let key: Key;
  try {
    key = decodeKey(encoded);
  } catch {
    return null;
  }
  return { parts: key.map(partToMessage) };
}

function partFromMessage(message: KeyPartMessage): KeyPart {
  if (message.bytes !== undefined) {
    return plainBytes(message.bytes);
  }
  const part = message.string ?? message.number ?? message.boolean;
  if (part !== undefined) {
    return part;
  }
  if (message.bigint === undefined) {
    throw new KvorumError("invalid_argument", "a key part is bytes, a string, a bigint, a number or a boolean");
  }
  if (message.bigint.length > BIGINT_CHARACTERS_MAX || !BIGINT_PATTERN.test(message.bigint)) {
    throw new KvorumError("invalid_argument", "a bigint key part is decimal digits of at most 255 bytes' worth");
  }
  return BigInt(message.bigint);
}

function partToMessage(part: KeyPart): MessageInit<KeyPartMessage> {
  if (part instanceof Uint8Array) {
    return { bytes: part };
  }
  switch (typeof part) {
    case "string":
      return { string: part };
    case "number":
      return { number: part };
    case "bigint":
      return { bigint: part.toString() };
    case "boolean":
      return { boolean: part };
  }
}
