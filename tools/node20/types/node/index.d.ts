// Stands in for @types/node, also where a library's declarations refer to it.
/// <reference path="../../../../node_modules/node20-types/index.d.ts" />
/// <reference path="./newer.d.ts" />

// What the build supplies: NODE20_REPLACEMENTS in tsdown.config.ts.
/// <reference lib="es2024.collection" />
/// <reference lib="es2024.object" />
/// <reference lib="es2024.promise" />
/// <reference lib="es2026.array" />

// Node 20 has resizable buffers. TypeScript's declarations combine them with `transfer`, which it lacks.
interface ArrayBuffer {
  readonly resizable: boolean;
  readonly maxByteLength: number;
  resize(byteLength: number): void;
}
interface ArrayBufferConstructor {
  new (byteLength: number, options?: { maxByteLength?: number }): ArrayBuffer;
}
