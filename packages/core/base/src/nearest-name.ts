// Suggests the closest name for a typo.

/** One edit is allowed per this many letters. */
const LETTERS_PER_MISTAKE = 3;

/** The known name with the smallest edit distance; undefined if none is close enough. */
export function nearestName(
  written: string,
  known: readonly string[],
  mistakesMax: number = Math.max(1, Math.floor(written.length / LETTERS_PER_MISTAKE)),
): string | undefined {
  const near = known
    .map((name) => ({ name, distance: editDistance(written.toLowerCase(), name.toLowerCase()) }))
    .filter(({ distance }) => distance <= mistakesMax)
    .toSorted((a, b) => a.distance - b.distance);
  return near[0]?.name;
}

/** The restricted Damerau-Levenshtein distance, computed row by row: a transposition of adjacent letters is one edit. */
function editDistance(a: string, b: string): number {
  const letters = [...a];
  const others = [...b];
  let previous: readonly number[] = [];
  let row = Array.from({ length: others.length + 1 }, (_, i) => i);
  for (const [i, letter] of letters.entries()) {
    const next = [i + 1];
    for (const [j, other] of others.entries()) {
      const replaced = (row[j] ?? 0) + (letter === other ? 0 : 1);
      const isTransposition = letter === others[j - 1] && other === letters[i - 1];
      const transposed = isTransposition ? (previous[j - 1] ?? 0) + 1 : Number.POSITIVE_INFINITY;
      next.push(Math.min(replaced, transposed, (row[j + 1] ?? 0) + 1, (next[j] ?? 0) + 1));
    }
    [previous, row] = [row, next];
  }
  return row[others.length] ?? 0;
}
