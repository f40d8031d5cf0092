// Converts between the objects of protobufjs and the generated types of Admin messages, as admin-types.ts says. It runs outside
// gRPC's deserializer, which would report an invalid name as an internal error.
import { mustExist, plainBytes } from "@kvorum/base";
import protobuf from "protobufjs";
import { findAdminType, isRequired, pathOf } from "./admin-types.ts";
import { findMethod, LOADER_OPTIONS } from "./services.ts";

export interface MessageCodec {
  /** The message has no fields. */
  readonly isEmpty: boolean;
  readonly encode: (value: unknown) => unknown;
  /** @throws KvorumError invalid_argument — a field is not valid for its type */
  readonly decode: (message: unknown) => unknown;
}

type Direction = "encode" | "decode";
/** Undefined: nothing needs converting, so the thousands of rows of a journal page are not copied. */
type Convert = ((value: never) => unknown) | undefined;

const codecs = new Map<protobuf.Type, MessageCodec>();

export function adminCodecOf(method: string, side: "Request" | "Response"): MessageCodec {
  const type = mustExist(findMethod("Admin", method)?.[`resolved${side}Type`] ?? undefined, `the ${side} of ${method}`);
  const converterOf = (direction: Direction) => {
    const convert = messageConverter(type, direction);
    return (value: unknown): unknown => (convert === undefined ? value : convert(value as never));
  };
  return codecs.getOrInsertComputed(type, () => ({
    isEmpty: type.fieldsArray.length === 0,
    encode: converterOf("encode"),
    decode: converterOf("decode"),
  }));
}

function messageConverter(type: protobuf.Type, direction: Direction): Convert {
  const steps = type.fieldsArray.flatMap((field) => {
    const convert = fieldConverter(field, direction);
    return convert === undefined ? [] : [{ name: field.name, convert }];
  });
  const convertFields = (message: Readonly<Record<string, never>>): object => {
    const converted: Record<string, unknown> = { ...message };
    for (const { name, convert } of steps) {
      converted[name] = convert(message[name] as never);
    }
    return converted;
  };
  return withDomainType(type, direction, steps.length === 0 ? undefined : convertFields);
}

function fieldConverter(field: protobuf.Field, direction: Direction): Convert {
  const message = field.resolvedType instanceof protobuf.Type ? field.resolvedType : undefined;
  const isDecoded = direction === "decode";
  const ofBytes = isDecoded && field.type === "bytes" ? plainBytes : undefined;
  const convert = withDomainType(field, direction, message ? messageConverter(message, direction) : ofBytes);
  if (field.repeated) {
    return convert && ((values: readonly never[] = []) => values.map((value) => convert(value)));
  }
  const isFilled = isDecoded && message !== undefined && isRequired(field);
  if (convert === undefined && !isFilled && !(isDecoded && field.partOf !== null)) {
    return undefined;
  }
  return (found: unknown) => {
    const value = found ?? (isFilled ? message.toObject(message.create(), LOADER_OPTIONS) : null);
    return value === null || convert === undefined ? value : convert(value as never);
  };
}

/** Adds the conversion of the domain type, if there is one: after `inner` when decoding, and before it when encoding. */
function withDomainType(declared: protobuf.ReflectionObject, direction: Direction, inner: Convert): Convert {
  const outer = findAdminType(declared)?.[direction];
  const path = pathOf(declared);
  const own: Convert = outer && ((value) => (direction === "decode" ? outer(value, path) : (outer as Unary)(value)));
  const [first, second] = direction === "decode" ? [inner, own] : [own, inner];
  return first && second ? (value) => second(first(value) as never) : (first ?? second);
}

type Unary = NonNullable<Convert>;
