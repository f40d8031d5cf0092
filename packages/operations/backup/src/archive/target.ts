// Finds the target of a restore in an archive. It never chooses between histories.
import { createEpoch, createLogIndex, KvorumError } from "@kvorum/base";
import { createVersionstamp, POSITION_MAX, versionstampToHex } from "@kvorum/keyspace";
import type { ObjectStore } from "../stores/object-store.ts";
import { type Point, timeOf } from "./archive-format.ts";
import { type History, readHistories } from "./catalog.ts";
import { DIVERGENCE_ADVICE, findDivergence } from "./divergence.ts";
import type { Target } from "./parse-target.ts";
import { findMissingAfter, mainRangesOf, type Piece, type Range, rangesOf } from "./ranges.ts";
import { readLog } from "./read-log.ts";

/** The last commit to restore. */
export interface Found {
  readonly range: Range;
  readonly index: number;
  /** Within the entry; POSITION_MAX: all of it. */
  readonly position: number;
  /** The cluster's clock went back, and passed the target's time again later. */
  readonly isAmbiguous: boolean;
}

/** @throws KvorumError invalid_argument — the histories have no restorable point */
export function mustHaveRanges(store: ObjectStore, histories: readonly History[]): readonly Range[] {
  const ranges = histories.flatMap(rangesOf);
  if (ranges.length === 0) {
    throw new KvorumError("invalid_argument", `${store.location} has no archive with a restorable point`, {
      remedy:
        histories.length === 0
          ? "check the location; kvorum archive run takes the first base once the cluster has had a write"
          : `${histories.map(({ name }) => name).join(", ")}: no complete base; kvorum archive verify names what is missing`,
    });
  }
  return ranges;
}

/**
 * @throws KvorumError invalid_argument — names the nearest points, or the histories to choose from
 * @throws KvorumError data_corrupt — the end of the log is missing; data_mismatch — the cluster did not continue from it
 */
export async function findTarget(store: ObjectStore, target: Target): Promise<Found> {
  const all = await readHistories(store);
  const named = all.filter(({ name, id }) => [undefined, name, id].includes(target.history));
  if (named.length === 0 && all.length > 0) {
    throw choiceAmong(all, `${store.location} has no history ${JSON.stringify(target.history)}`);
  }
  const ranges = mustHaveRanges(store, named);
  const range = ranges.findLast((one) => includes(one, target));
  if (range === undefined) {
    throw refusalOf(store, ranges, target);
  }
  const candidates = named.filter((history) => history === range.history || couldBeMeant(history, target));
  if (candidates.length > 1) {
    throw choiceAmong(
      candidates,
      `${describeTarget(target)} could mean ${candidates.length} histories in ${store.location}`,
    );
  }
  const hole = target.kind === "newest" ? findMissingAfter(range) : null;
  if (hole !== null) {
    throw new KvorumError("data_corrupt", `the newest point of ${store.location} cannot be restored: ${hole}`, {
      remedy: `put the objects back, or restore with --to ${versionstampOf(range.to)}`,
    });
  }
  const divergence = target.kind === "newest" ? findDivergence(range.history) : null;
  if (divergence !== null) {
    throw new KvorumError(
      "data_mismatch",
      `the newest point of ${store.location} is not the cluster's: ${divergence}`,
      {
        remedy: `if it keeps serving that log, ${DIVERGENCE_ADVICE}; to restore the archived log all the same, pass --to ${versionstampOf(range.to)}`,
      },
    );
  }
  if (target.kind === "time") {
    return await findTime(store, range, target.atMs);
  }
  const { index, position } = target.kind === "newest" ? { index: range.to.index, position: POSITION_MAX } : target;
  return { range, index, position, isAmbiguous: false };
}

/** A history whose archive ends before a time may have existed then all the same: only its archiver may have stopped. */
function couldBeMeant(history: History, target: Target): boolean {
  switch (target.kind) {
    case "newest":
      return true;
    case "versionstamp":
      return rangesOf(history).some((range) => includes(range, target));
    case "time": {
      const endMs = history.replacedAtMs ?? Number.POSITIVE_INFINITY;
      const hasEnded = endMs < target.atMs && mainRangesOf(history).every(({ to }) => to.atMs <= endMs);
      return (history.origin?.atMs ?? 0) <= target.atMs && !hasEnded;
    }
  }
}

function choiceAmong(histories: readonly History[], message: string): KvorumError {
  const lines = histories.map((history) => {
    const end = mainRangesOf(history).at(-1)?.to;
    const extent = end === undefined ? "nothing restorable" : `archived until ${new Date(end.atMs).toISOString()}`;
    return `--history ${history.name}  ${describeOrigin(history)}; ${extent}`;
  });
  return new KvorumError("invalid_argument", message, {
    details: { histories: histories.map(({ name }) => name).join(" ") },
    remedy: ["give kvorum restore one of these:", ...lines].join("\n"),
  });
}

export function describeOrigin({ origin }: History): string {
  const start = origin?.atMs ? `began ${new Date(origin.atMs).toISOString()}` : "start not recorded";
  return origin?.parent ? `${start} as a restore of ${origin.parent} at ${versionstampOf(origin)}` : start;
}

function describeTarget(target: Target): string {
  switch (target.kind) {
    case "newest":
      return "the newest point";
    case "time":
      return new Date(target.atMs).toISOString();
    case "versionstamp":
      return versionstampOf(target, target.position);
  }
}

function includes({ from, pieces, to, branchIndex }: Range, target: Target): boolean {
  if (target.kind !== "versionstamp") {
    return branchIndex === null && (target.kind === "newest" || (from.atMs <= target.atMs && target.atMs <= to.atMs));
  }
  const { epoch, index, position } = target;
  const isBase = from.epoch === epoch && from.index === index && position === POSITION_MAX;
  const isInLog = pieces.some(({ segment, first, last }) => segment.epoch === epoch && first <= index && index <= last);
  return index >= (branchIndex ?? 0) && (isBase || isInLog);
}

/** The entry before the first one that is later. */
async function findTime(store: ObjectStore, range: Range, atMs: number): Promise<Found> {
  for (const [i, piece] of range.pieces.entries()) {
    const times = piece.segment.toMs > atMs ? await readTimes(store, range, piece, atMs) : [];
    const later = times.findIndex((time) => time > atMs);
    if (later >= 0) {
      const following = range.pieces
        .slice(i + 1)
        .filter(({ first, segment }) => first === segment.first && segment.epoch === piece.segment.epoch);
      const isAmbiguous = [...times.slice(later), ...following.map(({ segment }) => segment.fromMs)].some(
        (time) => time <= atMs,
      );
      return { range, index: piece.first + later - 1, position: POSITION_MAX, isAmbiguous };
    }
  }
  return { range, index: range.to.index, position: POSITION_MAX, isAmbiguous: false };
}

/** The times of a piece's entries. One that is wholly later is not read, so its damage does not prevent a restore before it. */
async function readTimes(store: ObjectStore, range: Range, piece: Piece, atMs: number): Promise<readonly number[]> {
  const { segment, first, last } = piece;
  if (segment.fromMs > atMs) {
    return [segment.fromMs];
  }
  const times: number[][] = [];
  for await (const { entries } of readLog(
    store,
    { ...range, pieces: [piece] },
    { afterIndex: first - 1, neededIndex: last },
  )) {
    times.push(entries.filter(({ index }) => index <= last).map(timeOf));
    if (entries.some(({ index }) => index === last)) {
      break;
    }
  }
  return times.flat();
}

/** The versionstamp includes every commit of the entry, unless a position is given. */
export function versionstampOf(
  { epoch, index }: Pick<Point, "epoch" | "index">,
  position: number = POSITION_MAX,
): string {
  return versionstampToHex(createVersionstamp({ epoch: createEpoch(epoch), index: createLogIndex(index), position }));
}

export function describePoint(point: Point): string {
  return `${versionstampOf(point)} (${new Date(point.atMs).toISOString()})`;
}

function refusalOf(store: ObjectStore, ranges: readonly Range[], target: Target): KvorumError {
  const distanceOf = (point: Point): number =>
    target.kind === "versionstamp"
      ? point.index - target.index || 0.5
      : point.atMs - (target.kind === "time" ? target.atMs : 0);
  const main = ranges.filter(({ branchIndex }) => branchIndex === null);
  const ends = (main.length > 0 ? main : ranges)
    .flatMap(({ from, to }) => [from, to])
    .sort((a, b) => distanceOf(a) - distanceOf(b));
  const nearest = [
    ends.findLast((point) => distanceOf(point) < 0),
    ends.find((point) => distanceOf(point) >= 0),
  ].flatMap((point) => point ?? []);
  return new KvorumError(
    "invalid_argument",
    `${describeTarget(target)} cannot be restored from ${store.location}; nearest: ${nearest.map(describePoint).join(" and ")}`,
    {
      details: { nearest: nearest.map((point) => versionstampOf(point)).join(" ") },
      remedy: "name one of those with --to; kvorum archive list shows all ranges",
    },
  );
}
