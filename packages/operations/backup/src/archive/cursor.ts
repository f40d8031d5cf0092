// Decides whether a cluster may write to an archive, and finds where the archive ends on its log.
//
// A base is a copy of the state at one index, and a segment is an object with consecutive entries. A forced failover forks the log,
// so a log is a list of spans, one for each of its epochs, and a piece is the part of a segment that is on that log. A range is a base
// and the pieces that follow it without a gap: every commit in it can be restored.
import { equalBytes, KvorumError, mustExist } from "@kvorum/base";
import type { NodeLogPage } from "@kvorum/protocol";
import type { Entry } from "@kvorum/raft";
import { epochsOf } from "@kvorum/replica";
import type { ObjectStore } from "../stores/object-store.ts";
import { objectName, parseName, readSegment, timeOf } from "./archive-format.ts";
import type { Base } from "./base.ts";
import { addObject, excluding, type History, historyNamed, type Retention } from "./catalog.ts";
import { readIntact } from "./cleanup.ts";
import { isServingAfter, recordDivergence } from "./divergence.ts";
import { epochOf, historyNameOf } from "./log-sources.ts";
import { knownEpochs, mainRangesOf, piecesOn, type Range, type Span, spansOf } from "./ranges.ts";
import { chooseRetention, retentionNameOf } from "./retention.ts";

/** The log that a cursor follows. It is fixed until the cursor is placed again. */
interface FollowedLog {
  /** The history's name in the archive. */
  readonly history: string;
  /** When the history began, at the cluster's first start or at a restore. */
  readonly startedAtMs: number;
  /** The epoch that the cluster was in when the cursor was placed. */
  readonly epoch: number;
  readonly spans: readonly Span[];
  /** The archived log has no gap after this entry. */
  readonly sinceIndex: number;
  /** Entries up to here were archived once. If they are missing, the store lost them: that is not recorded as a gap. */
  readonly provenIndex: number;
}

/** The archive's end on that log. The archiver advances it. */
export interface Cursor extends FollowedLog {
  /** The last archived entry. */
  index: number;
  /** Whether a node's entry at `index` is the archived one. */
  isLastEntry: (entry: Entry) => boolean;
  /** The newest base that this log continues; null: the archiver must take one. */
  base: Base | null;
  /** The archive has every commit before this time; 0: it has no restorable point. */
  completeAtMs: number;
  /** The latest time at which the cluster is known to have been on this log, with or without a base. */
  continuedAtMs: number;
  retention: Retention;
  /** The cursor must be placed again: the cluster has failed over, or the archive has lost objects. */
  isStale: boolean;
}

interface Placement {
  readonly store: ObjectStore;
  readonly histories: readonly History[];
  readonly damaged: Set<string>;
  readonly nowMs: number;
  /** Absent: the recorded retention stays. */
  readonly requestedRetentionMs: number | undefined;
}

/** All clusters from before release 0.3 have this id, so it proves no relation. */
const SHARED_ID = "0-0";

/**
 * Entries past a fork stay in the archive, as a branch.
 * @throws KvorumError invalid_argument — the archive is an unrelated cluster's; unreachable — the node is of an earlier epoch;
 *   data_mismatch — it also serves
 */
export async function placeCursor(page: NodeLogPage, placement: Placement): Promise<Cursor> {
  const { store, histories, damaged } = placement;
  if (histories.length > 0 && !histories.some((history) => isRelated(page, history))) {
    const found = `${store.location} has the archive of ${histories.map(({ name }) => name).join(", ")}`;
    throw new KvorumError("invalid_argument", `${found}, and ${historyNameOf(page)} is an unrelated cluster`, {
      remedy:
        "give each cluster a prefix or a directory of its own; if this one lost its data, restore it from the archive",
    });
  }
  const listed = historyNamed(histories, historyNameOf(page));
  const [latest = 0] = knownEpochs(listed);
  if (epochOf(page) < latest && isServingAfter(page, mainRangesOf(listed).at(-1)?.to.atMs ?? 0)) {
    throw await recordDivergence(store, listed, page);
  }
  assertEpoch(page, latest);
  // First, so that no archiver finds a history of this format without it.
  const retention = await recordRetention(page, listed, placement);
  await recordLineage(page, listed, placement);
  const epoch = epochOf(page);
  const spans = spansOf(listed, epoch);
  const range = mainRangesOf(excluding(listed, damaged)).at(-1);
  const base = range?.bases.at(-1) ?? null;
  const index = range?.to.index ?? page.appliedIndex;
  const ends = [
    ...piecesOn(listed, spans).map(({ last }) => last),
    ...listed.idleMarks.flatMap((mark) => (mark.epoch === epoch ? mark.index : [])),
  ];
  return {
    history: listed.name,
    epoch,
    spans,
    startedAtMs: listed.origin?.atMs ?? 0,
    sinceIndex: base?.index ?? index,
    provenIndex: ends.reduce((max, end) => Math.max(max, end), 0),
    index,
    isLastEntry: range === undefined ? () => true : await readLastEntry(range, placement),
    // An object cannot be written again, so only a new base gets past a damaged one.
    base: damaged.size > 0 ? null : base,
    completeAtMs: range?.to.atMs ?? 0,
    continuedAtMs: range?.to.atMs ?? page.completeAtMs,
    retention,
    isStale: false,
  };
}

/** @throws KvorumError unreachable — the node has missed a forced failover, so its log may be a branch */
export function assertEpoch(page: NodeLogPage, epoch: number): void {
  if (epochOf(page) < epoch) {
    throw new KvorumError("unreachable", `no datacenter of epoch ${epoch} answers`);
  }
}

/** Whether both are in one tree of restores. */
function isRelated(page: NodeLogPage, { name, id, origin }: History): boolean {
  const family = [page.history, ...page.ancestors.map(({ history }) => history)];
  return family.some((history) =>
    history === SHARED_ID ? historyNameOf({ ...page, history }) === name : history === id || history === origin?.parent,
  );
}

async function recordRetention(page: NodeLogPage, history: History, placement: Placement): Promise<Retention> {
  const { store, histories, requestedRetentionMs } = placement;
  const [inherited = null] = page.ancestors.flatMap(
    (ancestor) => histories.find(({ id }) => id === ancestor.history)?.retention ?? [],
  );
  // The later of two clocks, so that one that is behind cannot shorten the grace period.
  const nowMs = Math.max(placement.nowMs, page.completeAtMs);
  const retention = chooseRetention(history, { requestedMs: requestedRetentionMs, inherited, nowMs });
  if (retention !== history.retention) {
    await store.create(retentionNameOf(history.name, retention), new Uint8Array(0));
  }
  return retention;
}

/** Writes the origin and the epochs that the history lacks, and adds them to it. */
async function recordLineage(page: NodeLogPage, history: History, { store, nowMs }: Placement): Promise<void> {
  const names: string[] = [];
  if (history.origin === null) {
    const [parent] = page.ancestors;
    // The machine that ran the restore may have a clock that is ahead.
    const atMs = Math.floor(Math.min(page.startedAtMs, nowMs));
    const name = objectName(history.name, "origin", [parent?.epoch ?? 0, parent?.index ?? 0, atMs]);
    names.push(parent?.history ? `${name}.${parent.history}` : name);
  }
  const steps = epochsOf(page.lineage);
  for (const [i, { epoch, startIndex }] of steps.entries()) {
    const parent = steps[i - 1]?.epoch;
    if (parent !== undefined && !history.epochs.has(epoch)) {
      names.push(objectName(history.name, "epochs", [epoch, startIndex, parent]));
    }
  }
  for (const name of names) {
    await store.create(name, new Uint8Array(0));
    addObject(history, name, mustExist(parseName(name) ?? undefined, `the fields of ${name}`));
  }
}

async function readLastEntry(
  { pieces, bases, to }: Range,
  { store, damaged }: Placement,
): Promise<Cursor["isLastEntry"]> {
  const segment = pieces.at(-1)?.segment;
  if (segment === undefined) {
    return (entry) => timeOf(entry) === bases[0].atMs;
  }
  const batches = await readIntact(segment.name, () => readSegment(store, segment), damaged);
  const last = batches?.flatMap(({ entries }) => entries).find(({ index }) => index === to.index);
  return ({ frame }) => last === undefined || equalBytes(frame, last.frame);
}
