// A conformance case: the operations, and the result that every backend must return.
import type { Key, Kv, KvU64Class } from "./kv-shape.ts";

/** Features that some backends lack. */
export type Ability =
  /** Listeners of queues. */
  | "queue"
  /** Keys are deleted within seconds of their expiry. */
  | "prompt expiry"
  /** Watches and listeners report their end or failure to the caller. */
  | "orderly end";

/** The context of a case. */
export interface World {
  readonly kv: Kv;
  /** A key under the case's own prefix. */
  readonly key: (...parts: readonly unknown[]) => Key;
  /** Opens a new handle on a separate empty database, closed after the case. */
  readonly open: () => Promise<Kv>;
  readonly KvU64: KvU64Class;
}

export interface ConformanceCase {
  /** "subject: claim", unique. */
  readonly name: string;
  /** A backend that lacks it, see LACKS, does not run the case. */
  readonly needs?: Ability | readonly Ability[];
  readonly run: (world: World) => Promise<readonly unknown[]>;
  /** The values that `run` must return, compared as show() prints them. */
  readonly expected: readonly unknown[];
}
