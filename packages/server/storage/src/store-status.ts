// Tracks whether a store is usable. After a failed write or flush every call fails: the disk contents are unknown, and
// a second, successful fsync proves nothing about the first.
import { KvorumError } from "@kvorum/base";

export class StoreStatus {
  readonly #what: string;
  #refusal: KvorumError | undefined;

  /** @param what names the store in messages, such as "log store of /data/a" */
  constructor(what: string) {
    this.#what = what;
  }

  /**
   * @throws KvorumError closed — after close
   * @throws KvorumError disk_full, disk_failed — the error that failed this store
   */
  assertUsable(): void {
    if (this.#refusal !== undefined) {
      throw this.#refusal;
    }
  }

  /** Marks the store as failed, and returns the first error, which every later call throws. */
  fail(error: KvorumError): KvorumError {
    this.#refusal ??= error;
    return this.#refusal;
  }

  close(): void {
    this.#refusal ??= new KvorumError("closed", `the ${this.#what} was closed`);
  }
}
