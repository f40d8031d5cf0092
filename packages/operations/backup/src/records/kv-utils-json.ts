// Keys and values as @deno/kv-utils and kv-toolbox export them, {"type":"bigint","value":"100"}, in the typed forms of
// @kvorum/sdk/typed-json. Types that have no form of their own become what V8 writes for them.
import { KvorumError } from "@kvorum/base";
import { v8Serializer } from "@kvorum/sdk";
import { decodeJsonValue, excerpt, isJsonObject, type Json, type JsonObject } from "@kvorum/sdk/typed-json";

/** Whether a key is in this format; no other key has objects with these members. */
export function isKvUtilsKey(key: Json | undefined): key is readonly JsonObject[] {
  return (
    Array.isArray(key) && key.length > 0 && key.every((part) => isJsonObject(part) && typeof part.type === "string")
  );
}

/** @throws KvorumError invalid_argument — an unknown type, or a value that does not match its type */
export function formFromKvUtils(document: Json): Json {
  const { type, value = null } = isJsonObject(document) ? document : refuse(document);
  switch (type) {
    case "string":
    case "boolean":
      return typeof value === type ? value : refuse(document);
    case "number":
      return typeof value === "string" ? { $number: value } : value;
    case "null":
      return null;
    case "undefined":
      return { $undefined: true };
    case "bigint":
      return { $bigint: value };
    case "KvU64":
      return { $u64: value };
    case "Date":
      return { $date: value };
    case "Uint8Array":
      return { $bytes: bytesFrom(document, value).toString("base64") };
    case "Array":
      return listFrom(document, value).map(formFromKvUtils);
    case "Set":
      return { $set: listFrom(document, value).map(formFromKvUtils) };
    case "Map":
      return { $map: listFrom(document, value).map((pair) => listFrom(document, pair).map(formFromKvUtils)) };
    case "object":
      return { $object: membersFrom(isJsonObject(value) ? value : refuse(document)) };
    default:
      return {
        $v8: Buffer.from(v8Serializer.serialize(cloneableFrom(document, String(type), value))).toString("base64"),
      };
  }
}

function membersFrom(value: JsonObject): JsonObject {
  return Object.fromEntries(Object.entries(value).map(([name, member]) => [name, formFromKvUtils(member)]));
}

function listFrom(document: Json, value: Json): readonly Json[] {
  return Array.isArray(value) ? value : refuse(document);
}

function bytesFrom(document: Json, value: Json): Buffer {
  return typeof value === "string" && /^[\w-]*={0,2}$/.test(value) ? Buffer.from(value, "base64url") : refuse(document);
}

const VIEWS: ReadonlyMap<string, new (buffer: ArrayBuffer) => ArrayBufferView> = new Map(
  [
    DataView,
    Int8Array,
    Uint8ClampedArray,
    Int16Array,
    Uint16Array,
    Int32Array,
    Uint32Array,
    Float32Array,
    Float64Array,
    BigInt64Array,
    BigUint64Array,
  ].map((View) => [View.name, View]),
);
const ERRORS = new Map(
  [Error, EvalError, RangeError, ReferenceError, SyntaxError, TypeError, URIError].map((Kind) => [Kind.name, Kind]),
);

/** Types that structured clone supports and JSON does not. */
function cloneableFrom(document: Json, type: string, value: Json): unknown {
  const ErrorKind = ERRORS.get(type);
  if (ErrorKind !== undefined && isJsonObject(value)) {
    const cause = value.cause === undefined ? {} : { cause: decodeJsonValue(formFromKvUtils(value.cause)) };
    const error = new ErrorKind(String(value.message), cause);
    error.stack = String(value.stack ?? "");
    return error;
  }
  const [, source, flags] = type === "RegExp" ? (/^\/(.*)\/([a-z]*)$/s.exec(String(value)) ?? []) : [];
  if (source !== undefined) {
    return new RegExp(source, flags);
  }
  const View = VIEWS.get(type);
  if (View === undefined && type !== "ArrayBuffer") {
    return refuse(document);
  }
  const { buffer } = new Uint8Array(bytesFrom(document, value));
  return View === undefined ? buffer : new View(buffer);
}

function refuse(document: Json): never {
  throw new KvorumError(
    "invalid_argument",
    `the key is in the format of @deno/kv-utils, so its value must be too, found ${excerpt(JSON.stringify(document))}`,
  );
}
