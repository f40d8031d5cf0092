// Parses the target of a restore, and finds it in an archive.
import { createEpoch, createLogIndex, findDurationMs, KvorumError } from "@kvorum/base";
import { createVersionstamp, POSITION_MAX, versionstampToHex } from "@kvorum/keyspace";
import type { ObjectStore } from "../stores/object-store.ts";
import { type Point, readSegment, timeOf } from "./archive-format.ts";
import { findHoleAfter, type Range, rangesOf, readHistories } from "./catalog.ts";

export type Target =
  | { readonly kind: "newest" }
  | { readonly kind: "time"; readonly atMs: number }
  | { readonly kind: "versionstamp"; readonly epoch: number; readonly index: number; readonly position: number };

/** The last commit to restore. */
export interface Found {
  readonly range: Range;
  readonly index: number;
  /** Within the entry; POSITION_MAX: all of it. */
  readonly position: number;
  /** The cluster's clock went back, and passed the target's time again later. */
  readonly isAmbiguous: boolean;
}

const VERSIONSTAMP = /^([\da-f]{4})([\da-f]{12})([\da-f]{4})$/i;
const ISO_TIME = /^(\d{4}-\d\d-\d\d)[T ]\d\d:\d\d(?::\d\d(?:\.\d+)?)? ?(Z|[+-]\d\d:?\d\d)$/i;
const UNIT_WORD = /\s*(?:(s)ec(?:ond)?|(m)in(?:ute)?|(h)(?:ou)?r|(d)ay)s?\s*/g;

/** @throws KvorumError invalid_argument */
export function parseTarget(given: string | undefined, nowMs: number): Target {
  if (given === undefined) {
    return { kind: "newest" };
  }
  const text = given.trim();
  const [, ...fields] = VERSIONSTAMP.exec(text) ?? [];
  const [epoch, index = 0, position = 0] = fields.map((field) => Number.parseInt(field, 16));
  if (epoch !== undefined) {
    return { kind: "versionstamp", epoch, index, position };
  }
  const ago = /^(.+?)\s+ago$/.exec(text.toLowerCase())?.[1];
  const atMs =
    ago === undefined ? parseTime(text) : nowMs - (findDurationMs(ago.replace(UNIT_WORD, "$1$2$3$4")) ?? Number.NaN);
  if (Number.isNaN(new Date(atMs).getTime())) {
    const expected =
      '"10 minutes ago", a time with its zone such as 2026-01-31T14:05:00Z, or a versionstamp of 20 hex digits';
    throw new KvorumError("invalid_argument", `--to takes ${expected}; found ${JSON.stringify(given)}`);
  }
  return { kind: "time", atMs };
}

/** Date.parse takes February 30 for a day in March. */
function parseTime(text: string): number {
  const day = ISO_TIME.exec(text)?.[1];
  const isDay = day !== undefined && new Date(day).toJSON()?.startsWith(day) === true;
  return isDay ? Date.parse(text.toUpperCase().replace(" ", "T").replace(" ", "")) : Number.NaN;
}

/** @throws KvorumError invalid_argument — the archive has no restorable point */
export async function mustReadRanges(store: ObjectStore): Promise<readonly Range[]> {
  const ranges = (await readHistories(store)).flatMap(rangesOf);
  if (ranges.length === 0) {
    throw new KvorumError("invalid_argument", `${store.location} has no archive with a restorable point`, {
      remedy: "check the location; kvorum archive run takes the first base once the cluster has had a write",
    });
  }
  return ranges;
}

/** Of several histories that have the target, the newest. @throws KvorumError invalid_argument — names the nearest points */
export async function findTarget(store: ObjectStore, target: Target): Promise<Found> {
  const ranges = await mustReadRanges(store);
  const range = ranges.findLast((one) => includes(one, target));
  if (range === undefined) {
    throw refusalOf(store, ranges, target);
  }
  const hole = target.kind === "newest" ? findHoleAfter(range) : null;
  if (hole !== null) {
    throw new KvorumError("data_corrupt", `the newest point of ${store.location} cannot be restored: ${hole}`, {
      remedy: `put the objects back, or restore with --to ${versionstampOf(range.to)}`,
    });
  }
  if (target.kind === "time") {
    return await findTime(store, range, target.atMs);
  }
  const { index, position } = target.kind === "newest" ? { index: range.to.index, position: POSITION_MAX } : target;
  return { range, index, position, isAmbiguous: false };
}

function includes({ bases: [base], pieces, to, branchIndex }: Range, target: Target): boolean {
  if (target.kind !== "versionstamp") {
    return branchIndex === null && (target.kind === "newest" || (base.atMs <= target.atMs && target.atMs <= to.atMs));
  }
  const { epoch, index, position } = target;
  const isBase = base.epoch === epoch && base.index === index && position === POSITION_MAX;
  const isInLog = pieces.some(({ segment, first, last }) => segment.epoch === epoch && first <= index && index <= last);
  return index >= (branchIndex ?? 0) && (isBase || isInLog);
}

/** The entry before the first one that is later. */
async function findTime(store: ObjectStore, range: Range, atMs: number): Promise<Found> {
  for (const [i, { segment, first, last }] of range.pieces.entries()) {
    const read = segment.toMs > atMs ? (await readSegment(store, segment)).entries : [];
    const entries = read.filter(({ index }) => first <= index && index <= last);
    const later = entries.find((entry) => timeOf(entry) > atMs);
    if (later !== undefined) {
      const isAmbiguous =
        entries.some((entry) => entry.index > later.index && timeOf(entry) <= atMs) ||
        range.pieces
          .slice(i + 1)
          .some(
            (piece) =>
              piece.first === piece.segment.first &&
              piece.segment.fromMs <= atMs &&
              piece.segment.epoch === segment.epoch,
          );
      return { range, index: later.index - 1, position: POSITION_MAX, isAmbiguous };
    }
  }
  return { range, index: range.to.index, position: POSITION_MAX, isAmbiguous: false };
}

/** It includes every commit of the entry, unless a position is given. */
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
    .flatMap(({ bases, to }) => [bases[0], to])
    .sort((a, b) => distanceOf(a) - distanceOf(b));
  const nearest = [
    ends.findLast((point) => distanceOf(point) < 0),
    ends.find((point) => distanceOf(point) >= 0),
  ].flatMap((point) => point ?? []);
  const asked =
    target.kind === "versionstamp"
      ? versionstampOf(target, target.position)
      : target.kind === "time"
        ? new Date(target.atMs).toISOString()
        : "the newest point";
  return new KvorumError(
    "invalid_argument",
    `${asked} cannot be restored from ${store.location}; nearest: ${nearest.map(describePoint).join(" and ")}`,
    {
      details: { nearest: nearest.map((point) => versionstampOf(point)).join(" ") },
      remedy: "name one of those with --to; kvorum archive list shows all ranges",
    },
  );
}
