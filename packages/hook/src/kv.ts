// Deno.Kv over the SDK's Kv, without kvorum's extensions. The classes have Deno's names because programs can print them.
//
// Every method calls the SDK before its first `await`, so the SDK sees the application's stack and async context.
import type { KvEnqueueOptions, KvKey, KvListOptions, KvListSelector, Kv as SdkKv } from "@kvorum/sdk";
import { AtomicOperation } from "./atomic-operation.ts";
import {
  type CommitResult,
  type EntryMaybe,
  parseReadOptions,
  plainEntry,
  plainResult,
  type ReadOptions,
  rethrow,
} from "./deno-shapes.ts";
import { KvListIterator } from "./kv-list-iterator.ts";

/** What a handle needs of the SDK's Kv. */
export type KvBackend = Pick<SdkKv, keyof Kv>;

const CONSTRUCTOR_TOKEN = Symbol("createDenoKv");

/** A handle that behaves like Deno's, in any runtime. Closing it closes `backend`. */
export function createDenoKv(backend: KvBackend): Kv {
  return new Kv(backend, CONSTRUCTOR_TOKEN);
}

export class Kv {
  readonly #backend: KvBackend;

  constructor(backend: KvBackend, token: symbol) {
    if (token !== CONSTRUCTOR_TOKEN) {
      throw new TypeError("Deno.Kv can not be constructed: use Deno.openKv instead");
    }
    this.#backend = backend;
  }

  atomic(): AtomicOperation {
    return new AtomicOperation(this.#backend.atomic());
  }

  commitVersionstamp(): symbol {
    return this.#backend.commitVersionstamp();
  }

  async get<T = unknown>(key: KvKey, options?: ReadOptions): Promise<EntryMaybe<T>> {
    return plainEntry(await this.#backend.get<T>(key, parseReadOptions(options)));
  }

  async getMany(keys: readonly KvKey[], options?: ReadOptions): Promise<EntryMaybe<unknown>[]> {
    return (await this.#backend.getMany(keys, parseReadOptions(options))).map((entry) => plainEntry(entry));
  }

  async set(key: KvKey, value: unknown, options?: { readonly expireIn?: number }): Promise<CommitResult> {
    return await this.#backend.set(key, value, { expireIn: options?.expireIn }).then(plainResult, rethrow);
  }

  async delete(key: KvKey): Promise<void> {
    await this.#backend.delete(key);
  }

  list<T = unknown>(
    selector: KvListSelector,
    options: Omit<KvListOptions, "timeoutMs"> & ReadOptions = {},
  ): KvListIterator<T> {
    const { limit, cursor, reverse, batchSize, consistency } = options;
    const entries = this.#backend.list<T>(selector, { limit, cursor, reverse, batchSize, consistency });
    return new KvListIterator(entries, { consistency });
  }

  async enqueue(message: unknown, options?: KvEnqueueOptions): Promise<CommitResult> {
    const { delay, keysIfUndelivered, backoffSchedule } = options ?? {};
    return await this.#backend
      .enqueue(message, { delay, keysIfUndelivered, backoffSchedule })
      .then(plainResult, rethrow);
  }

  async listenQueue(handler: (message: unknown) => Promise<void> | void): Promise<void> {
    await this.#backend.listenQueue(handler);
  }

  watch(keys: readonly KvKey[], options: { readonly raw?: boolean } = {}): ReadableStream<EntryMaybe<unknown>[]> {
    const reader = this.#backend.watch(keys, { raw: options.raw }).getReader();
    let isCancelled = false;
    return new ReadableStream<EntryMaybe<unknown>[]>(
      {
        async pull(controller) {
          const { done, value } = await reader.read();
          if (isCancelled) {
            return;
          }
          if (done) {
            controller.close();
          } else {
            controller.enqueue(value.map((entry) => plainEntry(entry)));
          }
        },
        async cancel() {
          isCancelled = true;
          await reader.cancel();
        },
      },
      // The SDK's stream already reads one emission ahead, as Deno's does.
      { highWaterMark: 0 },
    );
  }

  close(): void {
    this.#backend.close();
  }

  [Symbol.dispose](): void {
    this.#backend[Symbol.dispose]();
  }
}
