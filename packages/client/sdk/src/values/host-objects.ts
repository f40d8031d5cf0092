// Web platform objects in values. Deno stores each as a plain object with a `type`, and so do we.
//
// Deno stores a Blob as a reference into the memory of the writing process. We add its contents, so that any process can read it.
import { DataCloneError } from "../deno-errors.ts";

/** The stored form. */
export type HostObject =
  | {
      readonly type: "DOMException";
      readonly message: string;
      readonly name: string;
      readonly stack: string | undefined;
    }
  | {
      readonly type: "Blob" | "File";
      readonly mimeType: string;
      readonly parts: readonly object[];
      readonly size: number;
      readonly name?: string;
      readonly lastModified?: number;
      readonly contents?: ArrayBuffer;
    };

/** Deno's internal API. Without it, the types that need it (CryptoKey, KeyObject) are refused. */
interface DenoCore {
  serialize(value: unknown, options: { readonly forStorage: true }): Uint8Array;
  getCloneableDeserializers?(): Readonly<Record<string, (stored: object) => object>>;
}

const deno = Reflect.get(globalThis as object, "Deno");
const denoCore: DenoCore | undefined = deno?.[deno.internal]?.core;
const DENO_DESCRIBE = Symbol.for("Deno.core.hostObject");
/** Makes Deno's own client fail to read the contents, as it does for a Blob of another process. */
const UNKNOWN_PART = "00000000-0000-0000-0000-000000000000";
const OPAQUE_TAGS = new Set(["Promise", "WeakMap", "WeakSet", "WeakRef", "Module", "Arguments"]);

/** The contents of Blobs that were read from a store, which can therefore be written again synchronously. */
const knownContents = new WeakMap<Blob, ArrayBuffer>();

/** The stored form of a host object; undefined for any other object. */
export function describeHostObject(value: object, contentsOf: (blob: Blob) => ArrayBuffer): object | undefined {
  const type = tagOf(value);
  // A subclass may have its own tag, and one of another realm is no instance.
  if (value instanceof DOMException || type === "DOMException") {
    const { message, name, stack } = value as DOMException;
    return { type: "DOMException", message, name, stack } satisfies HostObject;
  }
  if ((type === "Blob" || type === "File") && "arrayBuffer" in value) {
    const blob = value as File;
    const { size } = blob;
    const file = type === "File" ? { name: blob.name, lastModified: blob.lastModified } : {};
    const contents = knownContents.get(blob) ?? contentsOf(blob);
    return {
      type,
      mimeType: blob.type,
      parts: [{ uuid: UNKNOWN_PART, size }],
      size,
      ...file,
      contents,
    } satisfies HostObject;
  }
  if (denoCore !== undefined && DENO_DESCRIBE in value) {
    assertDenoStores(denoCore, value);
    return (value[DENO_DESCRIBE] as () => object)();
  }
  return undefined;
}

/** @throws Error — this runtime cannot create it */
export function restoreHostObject(stored: HostObject): object {
  const { type } = stored;
  if (type === "DOMException") {
    const exception = new DOMException(stored.message, stored.name);
    return Object.defineProperty(exception, "stack", { value: stored.stack, configurable: true, writable: true });
  }
  if (type === "Blob" || type === "File") {
    const { contents, mimeType, name = "", lastModified = 0 } = stored;
    if (contents === undefined) {
      throw new Error(`Deno's own client stored this ${type} without its contents`);
    }
    const blob =
      type === "File"
        ? new File([contents], name, { type: mimeType, lastModified })
        : new Blob([contents], { type: mimeType });
    knownContents.set(blob, contents);
    return blob;
  }
  const restore = denoCore?.getCloneableDeserializers?.()[type];
  if (restore === undefined) {
    throw new Error(`a stored ${type} can be read only under Deno`);
  }
  return restore(stored);
}

/**
 * Refuses a built-in object whose state is not in its properties, such as a URL or a WeakMap. Under Deno, Deno's rules apply.
 * @throws DataCloneError
 */
export function assertOrdinaryObject(value: object): void {
  const tag = tagOf(value);
  if (tag === "Object") {
    return;
  }
  if (denoCore !== undefined) {
    assertDenoStores(denoCore, value);
  } else if (OPAQUE_TAGS.has(tag) || Object.keys(value).length === 0) {
    throw new DataCloneError(`#<${tag}> could not be cloned.`);
  }
}

/** "Map" for a Map of any realm. */
export function tagOf(value: object): string {
  return Object.prototype.toString.call(value).slice("[object ".length, -1);
}

function assertDenoStores(core: DenoCore, value: object): void {
  try {
    core.serialize(value, { forStorage: true });
  } catch (cause) {
    throw new DataCloneError((cause as Error).message, { cause });
  }
}
