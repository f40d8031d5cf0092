// Detects a cluster that no longer continues the archived log, and records that in the archive.
//
// That happens if the only disks of a new epoch are lost and the old primary serves again, or if disks are rolled back. The archiver
// cannot tell which log will survive, so it adds nothing. Without a record, a restore would take the archive's end for the cluster's.
import { KvorumError } from "@kvorum/base";
import type { NodeLogPage } from "@kvorum/protocol";
import type { ObjectStore } from "../stores/object-store.ts";
import { objectName } from "./archive-format.ts";
import type { History } from "./catalog.ts";
import { epochOf } from "./log-sources.ts";
import { knownEpochs, mainRangesOf } from "./ranges.ts";

/** A node that lacks the archive's end has diverged if it is current this long after it, in ms. That allows for commits in flight and clock offsets. */
const ARCHIVE_DIVERGENCE_MS_MIN = 2_000;

export const DIVERGENCE_ADVICE = "archive the cluster to a new destination and retire this one";

/**
 * Whether a node that lacks the archive's end is serving another log, and is not merely behind. Only a leader that holds the region
 * lease, and the learners that it reaches, can prove a recent time.
 */
export function isServingAfter({ completeAtMs }: NodeLogPage, archiveEndMs: number): boolean {
  return completeAtMs > archiveEndMs + ARCHIVE_DIVERGENCE_MS_MIN;
}

/** Idempotent. @returns the error to report */
export async function recordDivergence(store: ObjectStore, history: History, page: NodeLogPage): Promise<KvorumError> {
  const end = mainRangesOf(history).at(-1)?.to;
  if (end !== undefined) {
    const name = objectName(history.name, "diverged", [end.epoch, end.index, end.atMs, epochOf(page)]);
    await store.create(name, new Uint8Array(0));
  }
  const [latest = 0] = knownEpochs(history);
  const first =
    epochOf(page) < latest ? `start a datacenter of epoch ${latest} if one still has its data, or else ` : "";
  return new KvorumError(
    "data_mismatch",
    `the cluster serves a log in epoch ${epochOf(page)} that does not continue the archive's, so its writes are not archived; ${first}${DIVERGENCE_ADVICE}`,
  );
}

/** Null unless the last thing known of the cluster is that it served another log. A record lapses when the archive grows past it. */
export function findDivergence(history: History): string | null {
  const end = history.divergences.length === 0 ? undefined : mainRangesOf(history).at(-1)?.to;
  const record =
    end &&
    history.divergences.findLast(
      ({ epoch, index, atMs }) => (epoch - end.epoch || index - end.index || atMs - end.atMs) >= 0,
    );
  return record === undefined
    ? null
    : `the archive of ${history.name} ends in epoch ${record.epoch} at index ${record.index}, and the cluster then served another log, in epoch ${record.servedEpoch}, whose writes are not in it`;
}
