// Reads a value in V8's format. It does not recurse, because a stored value may be nested deeper than the stack allows.
import type { ByteReader } from "@kvorum/base";
import { findV8View, openV8, type V8Container, type V8ErrorPart, type V8Visitor, walkV8 } from "@kvorum/keyspace";
import { type HostObject, restoreHostObject } from "./host-objects.ts";
import { createView, NODE_BUFFER_CLASS, readLeaf, readNodeView } from "./read-leaf.ts";
import { readOneByteName } from "./read-string.ts";
import { DENO_HOST_OBJECT, ERROR_CLASSES } from "./v8-format.ts";

const ERROR_PROPERTIES: Readonly<Record<string, string>> = { m: "message", s: "stack", c: "cause" };
const NO_KEY = Symbol("no key");

/** A container whose members are being read. */
interface Frame {
  readonly parent: Frame | null;
  readonly kind: V8Container;
  readonly container: object;
  /** The unread elements of a dense array. They come first, without keys. */
  elementsLeft: number;
  key: unknown;
}

interface ReadValue {
  readonly value: unknown;
  readonly depth: number;
  /** It has a Uint8Array that `deserialize` of node:v8 would read as a Buffer. */
  readonly hasNodeBuffer: boolean;
}

/** @throws Error — malformed, or it contains something that this runtime cannot create */
export function readValue(data: Uint8Array): ReadValue {
  const reader = openV8(data);
  const builder = new ValueBuilder(reader, []);
  const depth = walkV8(reader, builder);
  return { value: builder.value, depth, hasNodeBuffer: builder.hasNodeBuffer };
}

class ValueBuilder implements V8Visitor {
  value: unknown;
  hasNodeBuffer = false;
  readonly #reader: ByteReader;
  /** The objects read so far, by id, which is the order in which they begin. */
  readonly #objects: unknown[];
  #frame: Frame | null = null;

  constructor(reader: ByteReader, objects: unknown[]) {
    this.#reader = reader;
    this.#objects = objects;
  }

  open(kind: V8Container, length: number): void {
    const container = createContainer(kind, length);
    this.#objects.push(container);
    this.#add(container);
    this.#frame = { parent: this.#frame, kind, container, elementsLeft: kind === "A" ? length : 0, key: NO_KEY };
  }

  close(): void {
    const frame = this.#frame;
    this.#frame =
      frame?.key === NO_KEY && frame.elementsLeft === 0 ? frame.parent : this.#reader.fail("a missing member");
  }

  leaf(tag: string): void {
    const frame = this.#frame;
    if (tag === '"' && frame !== null && frame.kind === "o" && frame.key === NO_KEY) {
      frame.key = readOneByteName(this.#reader);
    } else if (tag === "-") {
      this.#addHole();
    } else if (tag === "^") {
      this.#addObject(this.#objects[this.#reader.varint()] ?? this.#reader.fail("a reference to an unknown object"));
    } else if (tag === "\\") {
      const id = this.#objects.push(undefined) - 1;
      this.#objects[id] = this.#readHostObject();
      this.#add(this.#objects[id]);
    } else {
      const value = readLeaf(tag, this.#reader);
      if (typeof value === "object" && value !== null) {
        this.#objects.push(value);
        this.#addObject(value);
      } else {
        this.#add(value);
      }
    }
  }

  errorPart(part: V8ErrorPart): void {
    const errorClass = ERROR_CLASSES[part];
    if (errorClass === undefined) {
      this.#add(ERROR_PROPERTIES[part] ?? this.#reader.fail(`an unknown part of an error, ${JSON.stringify(part)}`));
    } else {
      Object.setPrototypeOf(this.#frame?.container, errorClass.prototype);
    }
  }

  #readHostObject(): object {
    const kind = this.#reader.varint();
    if (kind !== DENO_HOST_OBJECT) {
      this.hasNodeBuffer ||= kind === NODE_BUFFER_CLASS;
      return readNodeView(kind, this.#reader);
    }
    const builder = new ValueBuilder(this.#reader, this.#objects);
    walkV8(this.#reader, builder);
    return restoreHostObject(builder.value as HostObject);
  }

  /** A buffer that is followed by a view stands for that view. */
  #addObject(object: unknown): void {
    const layout = findV8View(this.#reader);
    if (layout === null) {
      this.#add(object);
    } else {
      const view = createView(object, layout);
      this.#objects.push(view);
      this.#add(view);
    }
  }

  #addHole(): void {
    const frame = this.#frame?.elementsLeft ? this.#frame : this.#reader.fail("a hole outside an array");
    frame.elementsLeft--;
    (frame.container as unknown[]).length++;
  }

  #add(member: unknown): void {
    const frame = this.#frame;
    if (frame === null) {
      this.value = member;
    } else if (frame.elementsLeft > 0) {
      frame.elementsLeft--;
      (frame.container as unknown[]).push(member);
    } else if (frame.kind === "'") {
      (frame.container as Set<unknown>).add(member);
    } else if (frame.key === NO_KEY) {
      frame.key = member;
    } else {
      this.#put(frame, member);
      frame.key = NO_KEY;
    }
  }

  #put({ kind, container, key }: Frame, value: unknown): void {
    if (kind === ";") {
      (container as Map<unknown, unknown>).set(key, value);
    } else if (typeof key !== "string" && typeof key !== "number") {
      this.#reader.fail(`a property name of type ${typeof key}`);
    } else if (kind === "r" || key in container) {
      // Assignment would call an inherited setter, such as __proto__.
      Object.defineProperty(container, key, { value, writable: true, enumerable: kind !== "r", configurable: true });
    } else {
      (container as Record<string, unknown>)[key] = value;
    }
  }
}

function createContainer(kind: V8Container, length: number): object {
  switch (kind) {
    case "o":
      return {};
    case "A":
      return [];
    case "a":
      return createSparseArray(length);
    case ";":
      return new Map();
    case "'":
      return new Set();
    case "r":
      return Object.assign(new Error(), { stack: undefined });
  }
}

/** `new Array(length)` would allocate every hole. */
function createSparseArray(length: number): unknown[] {
  const array: unknown[] = [];
  array[length - 1] = undefined;
  delete array[length - 1];
  return array;
}
