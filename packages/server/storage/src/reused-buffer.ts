/** Memory for one short-lived byte string after another. The page faults of a large new buffer cost more than filling it. */
export class ReusedBuffer {
  #bytes = new Uint8Array(0);

  /** Uninitialized bytes, which are valid until the next call. */
  take(length: number): Uint8Array {
    if (length > this.#bytes.length) {
      this.#bytes = new Uint8Array(2 * length);
    }
    return this.#bytes.subarray(0, length);
  }
}
