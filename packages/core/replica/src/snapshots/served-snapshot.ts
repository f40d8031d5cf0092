// One snapshot at its source, split into chunks as they are pulled. Only each chunk's start is kept, so that a chunk
// can be resent without holding the snapshot in memory.
import { mustExist } from "@kvorum/base";
import { SNAPSHOT_WINDOW_CHUNKS } from "../limits.ts";
import type { SnapshotChunk, SnapshotManifest } from "../ports/peer-transport.ts";
import type { StateRow, StateSnapshot } from "../ports/state-store.ts";
import { CHAIN_START, chainChecksum, checksumOfRows } from "./snapshot-checksum.ts";

/** The start of a chunk: the preceding row, and the chained checksum so far. */
interface ChunkStart {
  readonly after: Pick<StateRow, "table" | "key"> | null;
  readonly chainedChecksum: number;
}

export interface ServedSnapshotOptions {
  readonly manifest: SnapshotManifest;
  /** Closed together with this object. */
  readonly state: StateSnapshot;
  /** The approximate size of a chunk's rows, in bytes. */
  readonly chunkBytes: number;
}

export class ServedSnapshot {
  readonly #options: ServedSnapshotOptions;
  /** The start of every chunk read so far, and of the next one, if any. */
  readonly #starts: ChunkStart[] = [{ after: null, chainedChecksum: CHAIN_START }];

  constructor(options: ServedSnapshotOptions) {
    this.#options = options;
  }

  get manifest(): SnapshotManifest {
    return this.#options.manifest;
  }

  get isOpen(): boolean {
    return this.#options.state.isOpen;
  }

  /** Reads a chunk, with the same rows each time; undefined past the last chunk, or more than a window ahead. */
  chunk(chunk: number): SnapshotChunk | undefined {
    if (chunk >= this.#starts.length + SNAPSHOT_WINDOW_CHUNKS) {
      return undefined;
    }
    // The pulls of chunks before this one may have been lost.
    while (this.#starts.length <= chunk) {
      const furthest = this.#read(this.#starts.length - 1);
      if (furthest.isLast) {
        return undefined;
      }
    }
    return this.#read(chunk);
  }

  close(): void {
    this.#options.state.close();
  }

  #read(chunk: number): SnapshotChunk {
    const { after, chainedChecksum: chainedBefore } = mustExist(this.#starts[chunk], `start of chunk ${chunk}`);
    const { manifest, state, chunkBytes } = this.#options;
    const rows = state.rows(after, chunkBytes);
    const checksum = checksumOfRows(rows);
    const chainedChecksum = chainChecksum(chainedBefore, checksum);
    const last = rows.at(-1);
    const isLast = last === undefined || state.rows(last, 1).length === 0;
    if (!isLast && chunk === this.#starts.length - 1) {
      this.#starts.push({ after: { table: last.table, key: last.key }, chainedChecksum });
    }
    return { kind: "snapshot_chunk", snapshotId: manifest.snapshotId, chunk, rows, checksum, chainedChecksum, isLast };
  }
}
