// Replaces Deno.openKv and the classes that belong to it.
import { KvU64 } from "@kvorum/sdk";
import { AtomicOperation } from "./atomic-operation.ts";
import { createDenoKv, Kv, type KvBackend } from "./kv.ts";
import { KvListIterator } from "./kv-list-iterator.ts";

/** Global, because the application may load a second copy of kvorum. */
const PINNED = Symbol.for("kvorum.isOpenKvPinned");

/** Makes later calls of installOpenKv() do nothing, such as that of an application which imports "kvorum/register". */
export function pinOpenKv(until?: AbortSignal): void {
  if (!Reflect.has(globalThis, PINNED)) {
    Reflect.set(globalThis, PINNED, true);
    until?.addEventListener("abort", () => Reflect.deleteProperty(globalThis, PINNED));
  }
}

/**
 * From now on `Deno.openKv(path)` returns a handle over what `open(path)` returns, with or without --unstable-kv. It affects this
 * thread only, and no handle that is open already. Outside Deno it defines a global `Deno` with nothing but the KV API.
 */
export function installOpenKv(open: (path: string | undefined) => Promise<KvBackend>): void {
  if (Reflect.has(globalThis, PINNED)) {
    return;
  }
  async function openKv(path?: string | null): Promise<Kv> {
    return createDenoKv(await open(parsePath(path)));
  }
  const scope = globalThis as { Deno?: object };
  scope.Deno ??= {};
  for (const [name, value] of Object.entries({ openKv, Kv, KvU64, AtomicOperation, KvListIterator })) {
    // Deno's own are getters without setters, so assignment fails.
    Object.defineProperty(scope.Deno, name, { value, enumerable: true, configurable: true, writable: true });
  }
}

function parsePath(path: unknown): string | undefined {
  if (path === undefined || path === null) {
    return undefined;
  }
  // Deno reads anything but a string as an empty one.
  if (typeof path !== "string" || path === "") {
    throw new TypeError("Filename cannot be empty");
  }
  if (path.startsWith(":") && path !== ":memory:") {
    throw new TypeError("Filename cannot start with ':' unless prefixed with './'");
  }
  return path;
}
