// One side's result for a request: a response, or a rejection with its message.
import type { Call } from "./messages.ts";

export type Answer =
  | { readonly kind: "answered"; readonly bytes: Uint8Array }
  | { readonly kind: "refused"; readonly text: string }
  /** Ours only: a status that clients retry forever. */
  | { readonly kind: "failed"; readonly text: string }
  /** The reference only: it panicked. */
  | { readonly kind: "panicked" };

/** One empty database of one side. */
export interface Database {
  ask(call: Call, request: Uint8Array): Promise<Answer>;
  close(): void;
}
