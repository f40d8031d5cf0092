// Translates a stored V8 value straight to the text of its typed JSON, which costs a fraction of building the value first.
// It accepts only a tree of common types, for which an import is certain to give an equal value. stored-json.ts decides on the rest.
import type { ByteReader } from "@kvorum/base";
import {
  findV8View,
  openV8,
  type V8Container,
  type V8Visitor,
  VALUE_BYTES_MAX,
  VALUE_DEPTH_MAX,
  walkV8,
} from "@kvorum/keyspace";
import { createView, readLeaf } from "../values/read-leaf.ts";
import { decline, declineUnless } from "./decline.ts";
import { encodeJsonValue } from "./encode-json-value.ts";
import { JsonTextWriter } from "./json-text-writer.ts";
import { OpenNames } from "./open-names.ts";

/** An import may choose a longer encoding for a leaf, such as a double for an integer, but adds no more than this. */
const LEAF_GROWTH_BYTES_MAX = 8;
const DOLLAR = 0x24;

const OPENINGS = { o: "{", A: "[", a: "[", ";": '{"$map":[', "'": '{"$set":[' } as const;
const CLOSINGS = { o: "}", A: "]", a: "]", ";": "]}", "'": "]}" } as const;

interface Frame {
  readonly parent: Frame | null;
  readonly kind: keyof typeof OPENINGS;
  readonly depth: number;
  /** The offset of its contents in the text. */
  readonly start: number;
  /** As for OpenNames. */
  readonly firstName: number;
  /** Of an array. */
  readonly length: number;
  /** Keys and values so far. */
  parts: number;
}

/** V8 repeats no name, but another encoder may, and an import would refuse that. */
const names = new OpenNames();
let sharedText: JsonTextWriter | undefined;

/** The text of encodeJsonValue for the value in `data`; undefined if it is not such a tree, or is malformed. */
export function translateToJson(data: Uint8Array): string | undefined {
  sharedText ??= new JsonTextWriter(4 * VALUE_BYTES_MAX);
  sharedText.clear();
  names.count = 0;
  try {
    const reader = openV8(data);
    const translator = new Translator(reader, sharedText);
    walkV8(reader, translator);
    reader.end();
    return data.length + translator.leaves * LEAF_GROWTH_BYTES_MAX <= VALUE_BYTES_MAX ? sharedText.text() : undefined;
  } catch {
    return undefined;
  }
}

class Translator implements V8Visitor {
  leaves = 0;
  readonly #reader: ByteReader;
  readonly #text: JsonTextWriter;
  #frame: Frame | null = null;

  constructor(reader: ByteReader, text: JsonTextWriter) {
    this.#reader = reader;
    this.#text = text;
  }

  open(kind: V8Container, length: number): void {
    const parent = this.#frame;
    const depth = (parent?.depth ?? 0) + 1;
    if (kind === "r" || depth === VALUE_DEPTH_MAX || (parent !== null && isKeyNext(parent))) {
      decline();
    }
    this.#beginValue();
    this.#text.ascii(OPENINGS[kind]);
    this.#frame = { parent, kind, depth, start: this.#text.length, firstName: names.count, length, parts: 0 };
  }

  close(): void {
    const { parent, kind, start, firstName, length, parts } = this.#frame as Frame;
    const isComplete =
      kind === "A" ? parts === length : kind === "a" ? parts === 2 * length : kind === "'" || parts % 2 === 0;
    const resemblesForm = kind === "o" && parts === 2 && this.#text.byteAt(start + 1) === DOLLAR;
    declineUnless(isComplete && !resemblesForm);
    if (kind === ";" && parts > 0) {
      this.#text.character("]");
    }
    this.#text.ascii(CLOSINGS[kind]);
    names.count = firstName;
    this.#frame = parent;
  }

  leaf(tag: string): void {
    const frame = this.#frame;
    if (frame === null || !isKeyNext(frame)) {
      this.#beginValue();
      this.#value(tag);
    } else if (frame.kind === "o") {
      this.#name(frame, tag);
    } else {
      // V8 also writes an array without holes as a sparse one, if it once had some.
      declineUnless(tag === "I" && readLeaf(tag, this.#reader) === frame.parts / 2);
      frame.parts++;
    }
    this.leaves++;
  }

  #beginValue(): void {
    const frame = this.#frame;
    if (frame === null) {
      return;
    }
    const { kind } = frame;
    const position = frame.parts++;
    if (kind === "o") {
      this.#text.character(":");
    } else if (kind === ";" && position % 2 === 0) {
      this.#text.ascii(position === 0 ? "[" : "],[");
    } else if (position > (kind === "a" ? 1 : 0)) {
      this.#text.character(",");
    }
  }

  #name(frame: Frame, tag: string): void {
    const text = this.#text;
    if (frame.parts++ > 0) {
      text.character(",");
    }
    const start = text.length;
    if (tag === '"' || tag === "c") {
      this.#string(tag);
    } else {
      declineUnless(tag === "I");
      text.ascii(`"${readLeaf(tag, this.#reader)}"`);
    }
    declineUnless(names.add(text.hashFrom(start), frame.firstName));
  }

  #value(tag: string): void {
    switch (tag) {
      case '"':
      case "c":
        this.#string(tag);
        return;
      case "I":
      case "U":
      case "N":
      case "T":
      case "F":
      case "0":
      case "_":
      case "Z":
      case "D":
        this.#encode(readLeaf(tag, this.#reader));
        return;
      case "B":
        this.#encode(this.#readBytes());
        return;
      default:
        decline();
    }
  }

  /** A Uint8Array over all of its buffer. An import would store one at the top level in another encoding. */
  #readBytes(): ArrayBufferView {
    const buffer = readLeaf("B", this.#reader) as ArrayBuffer;
    const layout = findV8View(this.#reader);
    const view = layout === null || this.#frame === null ? null : createView(buffer, layout);
    declineUnless(view instanceof Uint8Array && view.length === buffer.byteLength);
    return view;
  }

  #encode(value: unknown): void {
    const document = encodeJsonValue(value);
    this.#text.ascii(typeof document === "object" ? JSON.stringify(document) : `${document}`);
  }

  #string(tag: '"' | "c"): void {
    const reader = this.#reader;
    const lengthBytes = reader.varint();
    const start = reader.skip(lengthBytes);
    if (tag === '"') {
      this.#text.latin1String(reader.source, start, start + lengthBytes);
    } else {
      declineUnless(lengthBytes % 2 === 0);
      this.#text.utf16String(reader.source, start, start + lengthBytes);
    }
  }
}

function isKeyNext({ kind, parts }: Frame): boolean {
  return (kind === "o" || kind === "a") && parts % 2 === 0;
}
