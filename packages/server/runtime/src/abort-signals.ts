// Follows signals that may never be aborted, such as that of a server or of a whole run.
//
// AbortSignal.any() leaks there: Node retains a combined signal while it has a listener, and with it all that the listener refers to.
// The subscribers of one signal share a listener, because removing a listener takes linear time.
const CALLBACKS = new WeakMap<AbortSignal, Set<() => void>>();

/** Calls back when `signal` is aborted: synchronously, if it is already. Returns the function that unsubscribes. */
export function onAbort(signal: AbortSignal, callback: () => void): () => void {
  if (signal.aborted) {
    callback();
    return () => undefined;
  }
  const callbacks = CALLBACKS.getOrInsertComputed(signal, () => new Set());
  if (callbacks.size === 0) {
    signal.addEventListener("abort", notify);
  }
  callbacks.add(callback);
  return () => {
    if (callbacks.delete(callback) && callbacks.size === 0) {
      signal.removeEventListener("abort", notify);
    }
  };
}

/** A controller that is also aborted by any of its parents, with that parent's reason. They retain it until it is aborted or unlinked. */
export class LinkedAbortController extends AbortController {
  readonly #unsubscribes: (() => void)[] = [];

  constructor(...parents: readonly (AbortSignal | undefined)[]) {
    super();
    this.link(...parents);
  }

  link(...parents: readonly (AbortSignal | undefined)[]): void {
    for (const parent of parents) {
      if (parent !== undefined && !this.signal.aborted) {
        this.#unsubscribes.push(onAbort(parent, () => this.abort(parent.reason)));
      }
    }
  }

  unlink(): void {
    for (const unsubscribe of this.#unsubscribes.splice(0)) {
      unsubscribe();
    }
  }

  override abort(reason?: unknown): void {
    this.unlink();
    super.abort(reason);
  }
}

function notify(this: AbortSignal): void {
  for (const callback of CALLBACKS.get(this) ?? []) {
    callback();
  }
}
