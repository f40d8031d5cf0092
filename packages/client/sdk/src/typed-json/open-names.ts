// Finds a repeated member name during a translation, by hash. A false match only sends the value on the slower path.

/** The search is linear, so it is left to that path for an object with more members. */
const NAMES_MAX = 1_000;

/** The names so far of the objects that are open, outermost first. */
export class OpenNames {
  readonly #hashes = new Int32Array(NAMES_MAX);
  /** An object notes it when it opens, and restores it when it closes. */
  count = 0;

  /**
   * @param first the count when the innermost object opened
   * @returns whether the name is certain to be new in that object
   */
  add(hash: number, first: number): boolean {
    const hashes = this.#hashes;
    const { count } = this;
    for (let i = first; i < count; i++) {
      if (hashes[i] === hash) {
        return false;
      }
    }
    hashes[count] = hash;
    return ++this.count < NAMES_MAX;
  }
}

export function hashOf(bytes: Uint8Array, start: number, end: number): number {
  let hash = 0;
  for (let at = start; at < end; at++) {
    hash = Math.imul(hash ^ (bytes[at] as number), 0x0100_0193);
  }
  return hash;
}
