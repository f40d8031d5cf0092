// The tables of V8's value format that reader and writer share. keyspace/src/walk-v8.ts describes its structure.

export const VIEW_TAGS: Readonly<Record<string, string>> = {
  Int8Array: "b",
  Uint8Array: "B",
  Uint8ClampedArray: "C",
  Int16Array: "w",
  Uint16Array: "W",
  Int32Array: "d",
  Uint32Array: "D",
  Float16Array: "h",
  Float32Array: "f",
  Float64Array: "F",
  BigInt64Array: "q",
  BigUint64Array: "Q",
  DataView: "?",
};

export const VIEW_FLAGS = { tracksLength: 1, isResizable: 2 } as const;

export const ERROR_CLASSES: Readonly<Record<string, ErrorConstructor>> = {
  E: EvalError,
  R: RangeError,
  F: ReferenceError,
  S: SyntaxError,
  T: TypeError,
  U: URIError,
};

/** The flags of a RegExp by bit, lowest first. */
export const REGEXP_FLAGS = [..."gimyusldv"];

/** Follows the host object tag where Deno wrote it. Then comes a HostObject. */
export const DENO_HOST_OBJECT = 0xffff_ffff;
