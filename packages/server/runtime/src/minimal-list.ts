// Shrinks a list while a predicate holds, by removing ever smaller chunks, starting with the whole list (Zeller's delta
// debugging without complements: a successful removal is final).

/**
 * @param stillDoes called only with lists shorter than `items`, which is assumed to satisfy it
 * @returns a list from which no single item can be removed, unless `stillDoes` timed out
 */
export async function minimalList<T>(
  items: readonly T[],
  stillDoes: (part: readonly T[]) => Promise<boolean>,
): Promise<readonly T[]> {
  let kept = items;
  for (let size = kept.length; kept.length > 0; size = Math.ceil(size / 2)) {
    let at = 0;
    while (at < kept.length) {
      const part = [...kept.slice(0, at), ...kept.slice(at + size)];
      if (await stillDoes(part)) {
        kept = part;
      } else {
        at += size;
      }
    }
    if (size === 1) {
      break;
    }
  }
  return kept;
}
