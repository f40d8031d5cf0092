// Encodes a stored value as JSON, losslessly.
import { KvorumError } from "@kvorum/base";
import { KvU64, VALUE_BYTES_MAX, VALUE_DEPTH_MAX } from "@kvorum/keyspace";
import { bytesOfDeepValue, v8Serializer } from "../values/v8-serializer.ts";
import { findForm, type Json, mapMembers } from "./json-form.ts";

/** `value` as a document that JSON.stringify writes without loss; decodeJsonValue gives an equal value back. */
export function encodeJsonValue(value: unknown): Json {
  try {
    return encode(value, [], { members: MEMBERS_MAX });
  } catch (error) {
    if (error instanceof NotRepresentableError) {
      return throughV8(value);
    }
    throw error;
  }
}

/** A member takes at least a byte, so only shared references exceed this. JSON repeats those, in the worst case exponentially. */
const MEMBERS_MAX = 4 * VALUE_BYTES_MAX;

interface Budget {
  members: number;
}

/** A value that contains itself, or is too deep or too large as JSON. */
class NotRepresentableError extends Error {}

function encode(value: unknown, ancestors: readonly object[], budget: Budget): Json {
  if (--budget.members < 0) {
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
      return value === null ? null : encodeObject(value, ancestors, budget);
    default:
      throw new KvorumError("invalid_argument", `a ${typeof value} is not a value that can be stored`);
  }
}

function encodeObject(value: object, ancestors: readonly object[], budget: Budget): Json {
  if (ancestors.length === VALUE_DEPTH_MAX || ancestors.includes(value)) {
    throw new NotRepresentableError();
  }
  const path = [...ancestors, value];
  const inside = (member: unknown): Json => encode(member, path, budget);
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
  if (value instanceof Set) {
    return { $set: [...value].map(inside) };
  }
  if (isDenseArray(value)) {
    return value.map(inside);
  }
  if (!isPlainObject(value)) {
    return throughV8(value);
  }
  const members = mapMembers(value, inside);
  return findForm(members) === undefined ? members : { $object: members };
}

function throughV8(value: unknown): Json {
  return { $v8: Buffer.from(bytesOfDeepValue(value) ?? v8Serializer.serialize(value)).toString("base64") };
}

/** JSON cannot represent an array's holes or extra properties. */
function isDenseArray(value: object): value is readonly unknown[] {
  return Array.isArray(value) && Object.keys(value).length === value.length;
}

function isPlainObject(value: object): value is Record<string, unknown> {
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === Object.prototype || prototype === null;
}
