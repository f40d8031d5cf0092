// Shortens long keys to one line, and keeps the part in which each differs from the others.

/** Characters that fit the call's column on a laptop. */
const KEY_LENGTH_MAX = 44;
/** Of the start of a key, which names its kind, and of the text before a difference. */
const CONTEXT_LENGTH = 12;

export function shortenKeys(keys: readonly string[]): ReadonlyMap<string, string> {
  // In sorted order, a key shares its longest prefix with a neighbour.
  const sorted = [...new Set(keys)].sort();
  return new Map(
    sorted.map((key, i) => {
      const sharedLength = Math.max(commonLength(key, sorted[i - 1]), commonLength(key, sorted[i + 1]));
      return [key, key.length <= KEY_LENGTH_MAX ? key : shorten(key, sharedLength)];
    }),
  );
}

function shorten(key: string, sharedLength: number): string {
  const restLength = KEY_LENGTH_MAX - CONTEXT_LENGTH - 2;
  const lastStart = key.length - restLength;
  // Without a similar key, the end says most.
  const start =
    sharedLength < CONTEXT_LENGTH
      ? lastStart
      : Math.min(lastStart, Math.max(CONTEXT_LENGTH, sharedLength - CONTEXT_LENGTH));
  const [before, after] = [start > CONTEXT_LENGTH, start < lastStart].map((isCut) => (isCut ? "…" : ""));
  return `${key.slice(0, CONTEXT_LENGTH)}${before}${key.slice(start, start + restLength)}${after}`;
}

function commonLength(key: string, other = ""): number {
  let length = 0;
  while (length < key.length && key[length] === other[length]) {
    length++;
  }
  return length;
}
