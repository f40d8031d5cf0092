// A point of an archive as the source of a restore. It is replayed once, in a hidden directory of the target.
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { setImmediate } from "node:timers/promises";
import { parseDatacenterId } from "@kvorum/base";
import { STORE_IDENTITY } from "@kvorum/embedded";
import { SNAPSHOT_CHUNK_BYTES, type StateRow, type StateStore } from "@kvorum/replica";
import { openLmdbStores, RESTORING_DIRECTORY } from "@kvorum/storage";
import { findDivergence } from "../archive/divergence.ts";
import type { Target } from "../archive/parse-target.ts";
import { type ReplayOptions, replay } from "../archive/replay.ts";
import { type Found, findTarget } from "../archive/target.ts";
import type { ObjectStore } from "../stores/object-store.ts";
import type { RestoreSource } from "./restore-cluster.ts";

/** @throws as findTarget and replay */
export async function openArchivePoint(
  store: ObjectStore,
  target: Target,
  { directory, signal, onProgress }: Omit<ReplayOptions, "state"> & { readonly directory: string },
): Promise<RestoreSource> {
  const found = await findTarget(store, target);
  const scratch = join(directory, RESTORING_DIRECTORY, "replay");
  await using opened = new AsyncDisposableStack();
  // An interrupted restore may have left it.
  await rm(scratch, { recursive: true, force: true });
  opened.defer(() => rm(scratch, { recursive: true, force: true }));
  const { state } = opened.use(await openLmdbStores({ directory: scratch, identity: STORE_IDENTITY, isAlone: true }));
  const { versionstamp, epoch, index, atMs, isDigestVerified, skippedBases, archives } = await replay(store, found, {
    state,
    signal,
    onProgress,
  });
  const { history, branchIndex } = found.range;
  const rows = state.read(() => TABLES.reduce((sum, table) => sum + state.countRows(table), 0));
  const owned = opened.move();
  return {
    header: {
      cluster: clusterOf(found),
      datacenter: parseDatacenterId("archive"),
      versionstamp,
      epoch,
      index,
      rows,
      archives,
    },
    point: {
      history: history.name,
      time: new Date(atMs).toISOString(),
      isBranch: branchIndex !== null,
      isAmbiguous: found.isAmbiguous,
      isDigestVerified,
      skippedBases,
      divergence: findDivergence(history),
    },
    chunks: () => chunksOf(state),
    [Symbol.asyncDispose]: () => owned.disposeAsync(),
  };
}

const TABLES = ["records", "databases", "queue", "timers", "dedup", "meta"] as const;

function clusterOf({ range }: Found): string {
  return decodeURIComponent(range.history.name.replace(/@[^@]*$/, ""));
}

async function* chunksOf(state: StateStore): AsyncGenerator<{ readonly rows: readonly StateRow[] }> {
  const snapshot = state.openSnapshot();
  try {
    for (
      let rows = snapshot.rows(null, SNAPSHOT_CHUNK_BYTES);
      rows.length > 0;
      rows = snapshot.rows(rows.at(-1) ?? null, SNAPSHOT_CHUNK_BYTES)
    ) {
      // Lets a signal interrupt the restore.
      await setImmediate();
      yield { rows };
    }
  } finally {
    snapshot.close();
  }
}
