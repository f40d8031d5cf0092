// Deno.AtomicOperation over the SDK's.
import type {
  AtomicCheck,
  KvEnqueueOptions,
  KvKey,
  KvMutation,
  AtomicOperation as SdkAtomicOperation,
} from "@kvorum/sdk";
import { type CommitResult, plainResult, rethrow } from "./deno-shapes.ts";

export class AtomicOperation {
  readonly #write: SdkAtomicOperation;

  constructor(write: SdkAtomicOperation) {
    this.#write = write;
  }

  check(...checks: readonly AtomicCheck[]): this {
    return this.#add((write) => write.check(...checks));
  }

  mutate(...mutations: readonly KvMutation[]): this {
    return this.#add((write) => write.mutate(...mutations.map(plainMutation)));
  }

  sum(key: KvKey, n: bigint): this {
    return this.#add((write) => write.sum(key, n));
  }

  min(key: KvKey, n: bigint): this {
    return this.#add((write) => write.min(key, n));
  }

  max(key: KvKey, n: bigint): this {
    return this.#add((write) => write.max(key, n));
  }

  set(key: KvKey, value: unknown, options?: { readonly expireIn?: number }): this {
    return this.#add((write) => write.set(key, value, options));
  }

  delete(key: KvKey): this {
    return this.#add((write) => write.delete(key));
  }

  enqueue(message: unknown, options?: KvEnqueueOptions): this {
    return this.#add((write) => write.enqueue(message, options));
  }

  async commit(): Promise<CommitResult | { ok: false }> {
    const result = await this.#write.commit();
    return result.ok ? plainResult(result) : result;
  }

  // biome-ignore lint/suspicious/noThenProperty: it reports an `await` without commit()
  then(): never {
    return this.#write.then();
  }

  #add(step: (write: SdkAtomicOperation) => void): this {
    try {
      step(this.#write);
    } catch (error) {
      rethrow(error);
    }
    return this;
  }
}

/** Deno ignores the bounds of a sum, and here an expireIn that is not a number. */
function plainMutation(mutation: KvMutation): KvMutation {
  if (mutation.type === "sum" && ("min" in mutation || "max" in mutation || "clamp" in mutation)) {
    return { ...mutation, min: undefined, max: undefined, clamp: undefined };
  }
  const ignoresExpiry = mutation.type === "set" && "expireIn" in mutation && typeof mutation.expireIn !== "number";
  return ignoresExpiry ? { ...mutation, expireIn: undefined } : mutation;
}
