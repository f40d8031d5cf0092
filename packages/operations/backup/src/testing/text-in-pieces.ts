// Delivers text in chunks, as a stream does.

/** Its UTF-8 bytes, split at `cuts`, in a buffer that is reused for each chunk. */
export async function* textInPieces(text: string, cuts: readonly number[] = []): AsyncGenerator<Uint8Array> {
  const bytes = Buffer.from(text);
  const edges = [0, ...cuts.map((cut) => cut % (bytes.length + 1)), bytes.length].sort((a, b) => a - b);
  for (const [i, edge] of edges.slice(1).entries()) {
    const piece = Uint8Array.from(bytes.subarray(edges[i], edge));
    yield piece;
    piece.fill(0);
  }
}
