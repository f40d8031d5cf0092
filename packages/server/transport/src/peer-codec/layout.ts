// Describes a message's bytes once, for both directions: a layout lists its fields in the order in which they are written.
// A codec that is declared as `Layout<Message>` compiles only if it has every field of every kind of that message.
import { type ByteReader, type ByteWriter, mustExist, times } from "@kvorum/base";

export interface Layout<Value> {
  readonly write: (writer: ByteWriter, value: Value) => void;
  /** @throws KvorumError data_corrupt — malformed */
  readonly read: (reader: ByteReader) => Value;
}

export interface Union<Value> extends Layout<Value> {
  /** For a caller that has already read the first byte. */
  readonly readAfter: (reader: ByteReader, code: number) => Value;
}

interface AnyLayout {
  readonly write: (writer: ByteWriter, value: never) => void;
  readonly read: (reader: ByteReader) => unknown;
}

interface Variant extends AnyLayout {
  readonly code: number;
  readonly kind: string;
  readonly matches: (message: never) => boolean;
}

type Fields = Readonly<Record<string, AnyLayout>>;
type ValuesOf<Of extends Fields> = { readonly [Name in keyof Of]: ReturnType<Of[Name]["read"]> };

/** @param fixed properties that are not written, because the context implies them */
export function record<Of extends Fields>(fields: Of, fixed: object = {}): Layout<ValuesOf<Of>> {
  const entries = Object.entries(fields);
  return {
    write(writer, value) {
      for (const [name, field] of entries) {
        field.write(writer, value[name] as never);
      }
    },
    read(reader) {
      const value: Record<string, unknown> = { ...fixed };
      for (const [name, field] of entries) {
        value[name] = field.read(reader);
      }
      return value as ValuesOf<Of>;
    },
  };
}

/** One form of a message. Its first byte, `code`, stands for the `fixed` properties. */
export function variant<const Fixed extends { readonly kind: string }, Of extends Fields>(
  code: number,
  fixed: Fixed,
  fields: Of,
): Variant & Layout<Fixed & ValuesOf<Of>> {
  const constants = Object.entries(fixed);
  const matches = (message: Record<string, unknown>): boolean => constants.every(([name, is]) => message[name] === is);
  return { code, kind: fixed.kind, matches, ...(record(fields, fixed) as unknown as Layout<Fixed & ValuesOf<Of>>) };
}

/** A message is written as the first variant that matches it. */
export function union<Of extends Variant>(what: string, variants: readonly Of[]): Union<ReturnType<Of["read"]>> {
  const byKind = Map.groupBy(variants, ({ kind }) => kind);
  const byCode = new Map(variants.map((it) => [it.code, it]));
  const readAfter = (reader: ByteReader, code: number): ReturnType<Of["read"]> =>
    (byCode.get(code) ?? reader.fail(`${what} of unknown kind ${code}`)).read(reader) as ReturnType<Of["read"]>;
  return {
    write(writer, message) {
      const found = byKind.get((message as Variant).kind)?.find(({ matches }) => matches(message as never));
      const { code, write } = mustExist(found, what);
      writer.uint8(code);
      write(writer, message as never);
    },
    read: (reader) => readAfter(reader, reader.uint8()),
    readAfter,
  };
}

/** A varint count, then the items. @param itemBytesMin bounds the count that a damaged frame can announce */
export function list<Item>(item: Layout<Item>, itemBytesMin: number): Layout<readonly Item[]> {
  return {
    write(writer, items) {
      writer.varint(items.length);
      for (const one of items) {
        item.write(writer, one);
      }
    },
    read: (reader) => times(reader.count(itemBytesMin), () => item.read(reader)),
  };
}

/** A value that is stored as another. `decode` validates it. */
export function storedAs<Stored, Value>(
  stored: Layout<Stored>,
  encode: (value: Value) => Stored,
  decode: (stored: Stored, reader: ByteReader) => Value,
): Layout<Value> {
  return {
    write: (writer, value) => stored.write(writer, encode(value)),
    read: (reader) => decode(stored.read(reader), reader),
  };
}
