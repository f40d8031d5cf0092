// Encodes a stored value as JSON, losslessly.
import { KvorumError } from "@kvorum/base";
import { KvU64, VALUE_BYTES_MAX, VALUE_DEPTH_MAX } from "@kvorum/keyspace";
import { bytesOfDeepValue, v8Serializer } from "../values/v8-serializer.ts";
import { findForm, type Json, type JsonObject } from "./json-form.ts";

/** `value` as a document that JSON.stringify writes without loss; decodeJsonValue gives an equal value back. */
export function encodeJsonValue(value: unknown): Json {
  try {
    return encode(value, { ancestors: [], membersLeft: MEMBERS_MAX });
  } catch (error) {
    if (error instanceof NotRepresentableError) {
      return throughV8(value);
    }
    throw error;
  }
}

/** A member takes at least a byte, so only shared references exceed this. JSON repeats those, in the worst case exponentially. */
const MEMBERS_MAX = 4 * VALUE_BYTES_MAX;

interface Traversal {
  readonly ancestors: object[];
  membersLeft: number;
}

/** A value that contains itself, or is too deep or too large as JSON. */
class NotRepresentableError extends Error {}

function encode(value: unknown, traversal: Traversal): Json {
  if (--traversal.membersLeft < 0) {
    throw new NotRepresentableError();
  }
  switch (typeof value) {
    case "string":
    case "boolean":
      return value;
    case "number":
      return Number.isFinite(value) && !Object.is(value, -0)
        ? value
        : { $number: Object.is(value, -0) ? "-0" : `${value}` };
    case "bigint":
      return { $bigint: `${value}` };
    case "undefined":
      return { $undefined: true };
    case "object":
      return value === null ? null : encodeObject(value, traversal);
    default:
      throw new KvorumError("invalid_argument", `a ${typeof value} is not a value that can be stored`);
  }
}

/** Always a copy: an object that occurs twice must become two, as it does in JSON text. */
function encodeObject(value: object, traversal: Traversal): Json {
  const { ancestors } = traversal;
  if (ancestors.length === VALUE_DEPTH_MAX || ancestors.includes(value)) {
    throw new NotRepresentableError();
  }
  ancestors.push(value);
  const document = isPlainObject(value) ? encodeMembers(value, traversal) : encodeInstance(value, traversal);
  ancestors.pop();
  return document;
}

function encodeMembers(object: Record<string, unknown>, traversal: Traversal): Json {
  const names = Object.keys(object);
  // A spread defines __proto__ as an own member, which the assignment then overwrites like any other.
  const copy = { ...object };
  for (const name of names) {
    const member = copy[name];
    const encoded = encode(member, traversal);
    if (encoded !== member) {
      copy[name] = encoded;
    }
  }
  const members = copy as JsonObject;
  return findForm(members, names) === undefined ? members : { $object: members };
}

function encodeInstance(value: object, traversal: Traversal): Json {
  const inside = (member: unknown): Json => encode(member, traversal);
  if (isDenseArray(value)) {
    return value.map(inside);
  }
  if (value instanceof KvU64) {
    return { $u64: `${value.value}` };
  }
  if (value instanceof Uint8Array) {
    return { $bytes: Buffer.from(value.buffer, value.byteOffset, value.byteLength).toString("base64") };
  }
  if (value instanceof Date && !Number.isNaN(value.getTime())) {
    return { $date: value.toISOString() };
  }
  if (value instanceof Map) {
    return { $map: [...value].map(([key, member]) => [inside(key), inside(member)]) };
  }
  return value instanceof Set ? { $set: [...value].map(inside) } : throughV8(value);
}

function throughV8(value: unknown): Json {
  return { $v8: Buffer.from(bytesOfDeepValue(value) ?? v8Serializer.serialize(value)).toString("base64") };
}

/** JSON cannot represent an array's holes or extra properties. */
function isDenseArray(value: object): value is readonly unknown[] {
  return Array.isArray(value) && Object.values(value).length === value.length;
}

function isPlainObject(value: object): value is Record<string, unknown> {
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === Object.prototype || prototype === null;
}
