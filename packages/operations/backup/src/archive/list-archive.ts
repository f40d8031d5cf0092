// Describes the histories of an archive and their restorable ranges.
import type { ObjectStore } from "../stores/object-store.ts";
import type { Point } from "./archive-format.ts";
import { readHistories } from "./catalog.ts";
import { findDivergence } from "./divergence.ts";
import type { Range } from "./ranges.ts";
import { describeGrace } from "./retention.ts";
import { describeOrigin, mustHaveRanges, versionstampOf } from "./target.ts";

type Bound = { readonly time: string; readonly versionstamp: string };

export interface ArchiveListing {
  readonly histories: readonly {
    readonly history: string;
    readonly id: string;
    /** The id of the history that it was restored from. */
    readonly parent: string | null;
    readonly description: string;
    /** Null: the release that wrote the history did not record it. */
    readonly retentionMs: number | null;
    readonly warnings: readonly string[];
  }[];
  readonly ranges: readonly {
    readonly history: string;
    readonly isBranch: boolean;
    readonly from: Bound;
    readonly to: Bound;
  }[];
}

/** @throws KvorumError invalid_argument — the archive has no restorable point */
export async function listArchive(store: ObjectStore, nowMs: number = Date.now()): Promise<ArchiveListing> {
  const histories = await readHistories(store);
  return {
    histories: histories.map((one) => ({
      history: one.name,
      id: one.id,
      parent: one.origin?.parent ?? null,
      description: describeOrigin(one),
      retentionMs: one.retention?.periodMs ?? null,
      warnings: [findDivergence(one), one.retention && describeGrace(one.retention, nowMs)].flatMap(
        (text) => text || [],
      ),
    })),
    ranges: mustHaveRanges(store, histories).map((range) => ({
      history: range.history.name,
      isBranch: range.branchIndex !== null,
      from: boundOf(startOf(range)),
      to: boundOf(range.to),
    })),
  };
}

/** A branch is shown from its fork. */
function startOf({ from, pieces, branchIndex }: Range): Point {
  const index = branchIndex ?? 0;
  const fork = index > from.index ? pieces.find(({ last }) => last >= index) : undefined;
  return fork === undefined ? from : { epoch: fork.segment.epoch, index, atMs: fork.segment.fromMs };
}

function boundOf(point: Point): Bound {
  return { time: new Date(point.atMs).toISOString(), versionstamp: versionstampOf(point) };
}
