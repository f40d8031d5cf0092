// What an archive holds, from the names of its objects, and the ranges that can be restored from them.
import { KvorumError } from "@kvorum/base";
import type { ObjectStore } from "../stores/object-store.ts";
import { ARCHIVE_VERSION, type ParsedName, type Point, parseName, type Segment } from "./archive-format.ts";
import type { Base } from "./base.ts";

export type Mark = Point & { readonly name: string };

/** The objects of one cluster, from its first write or a restore on. */
export interface History {
  readonly name: string;
  readonly epochs: Map<number, { readonly startIndex: number; readonly parent: number }>;
  readonly segments: Segment[];
  readonly bases: Base[];
  /** Of finished and unfinished bases. */
  readonly parts: { readonly name: string; readonly takenAtMs: number }[];
  readonly idleMarks: Mark[];
  readonly gaps: Mark[];
}

/** The entries first..last of a segment. */
export interface Piece {
  readonly segment: Segment;
  readonly first: number;
  readonly last: number;
}

/** Every commit from the first base to `to` can be restored. */
export interface Range {
  readonly history: History;
  /** For a branch that a forced failover discarded: its first index. Earlier ones are in another range too. */
  readonly branchIndex: number | null;
  readonly bases: [Base, ...Base[]];
  readonly pieces: Piece[];
  to: Point;
}

/** The indexes of one epoch in a log. */
export interface Span {
  readonly epoch: number;
  readonly first: number;
  readonly last: number;
}

export function emptyHistory(name: string): History {
  return { name, epochs: new Map(), segments: [], bases: [], parts: [], idleMarks: [], gaps: [] };
}

/** Oldest first. Other files are ignored. @throws KvorumError invalid_argument — an archive of a later format */
export async function readHistories(store: ObjectStore): Promise<readonly History[]> {
  const histories = new Map<string, History>();
  for await (const name of store.list()) {
    const parsed = parseName(name);
    if (parsed !== null && parsed.version !== ARCHIVE_VERSION) {
      const found = `${store.location} has an archive of version ${parsed.version}, and this release reads ${ARCHIVE_VERSION}`;
      throw new KvorumError("invalid_argument", found, { remedy: "upgrade kvorum" });
    }
    if (parsed !== null) {
      const history = histories.get(parsed.history) ?? emptyHistory(parsed.history);
      histories.set(history.name, history);
      addObject(history, name, parsed);
    }
  }
  const startOf = ({ name }: History): number => Number.parseInt(name.slice(name.lastIndexOf("@") + 1), 10);
  return [...histories.values()].sort((a, b) => startOf(a) - startOf(b));
}

function addObject(history: History, name: string, { kind, numbers, count }: ParsedName): void {
  const [epoch = 0, index = 0, third = 0, fourth = 0, fifth = 0] = numbers;
  if (kind === "epochs") {
    history.epochs.set(epoch, { startIndex: index, parent: third });
  } else if (kind === "log") {
    history.segments.push({ name, epoch, first: index, last: third, fromMs: fourth, toMs: fifth });
  } else if (kind === "part") {
    history.parts.push({ name, takenAtMs: fourth });
  } else if (kind === "header") {
    history.bases.push({
      name: name.slice(0, name.lastIndexOf("/")),
      epoch,
      index,
      atMs: third,
      takenAtMs: fourth,
      parts: count,
    });
  } else {
    history[kind === "idle" ? "idleMarks" : "gaps"].push({ name, epoch, index, atMs: third });
  }
}

/** The ranges of the latest epoch in log order, then the branches. */
export function rangesOf(history: History): readonly Range[] {
  const known = [...history.epochs.keys(), ...[...history.segments, ...history.bases].map(({ epoch }) => epoch)];
  const [latest = 0, ...earlier] = [...new Set(known)].sort((a, b) => b - a);
  const covered = spansOf(history, latest);
  const ranges = rangesOn(history, covered, null);
  for (const epoch of earlier) {
    const spans = spansOf(history, epoch);
    const ends = covered.filter((span) => span.epoch === epoch).map(({ last }) => last + 1);
    const branchIndex = Math.max(spans.at(-1)?.first ?? 0, ...ends);
    ranges.push(...rangesOn(history, spans, branchIndex).filter(({ to }) => to.index >= branchIndex));
    covered.push(...spans);
  }
  return ranges;
}

/** The log that ends in this epoch, oldest first. */
export function spansOf({ epochs }: History, latest: number): Span[] {
  const spans: Span[] = [];
  for (let [epoch, last] = [latest, Number.POSITIVE_INFINITY]; ; ) {
    const start = epochs.get(epoch);
    spans.unshift({ epoch, first: start?.startIndex ?? 0, last });
    if (start === undefined || start.parent >= epoch) {
      return spans;
    }
    [epoch, last] = [start.parent, start.startIndex - 1];
  }
}

export function isOn(spans: readonly Span[], { epoch, index }: Pick<Point, "epoch" | "index">): boolean {
  return spans.some((span) => span.epoch === epoch && span.first <= index && index <= span.last);
}

/** In log order. Those of two archivers overlap. */
export function piecesOn({ segments }: History, spans: readonly Span[]): Piece[] {
  return segments
    .flatMap((segment) => {
      const span = spans.find(({ epoch }) => epoch === segment.epoch);
      return span === undefined ? [] : [{ segment, first: segment.first, last: Math.min(segment.last, span.last) }];
    })
    .filter(({ first, last }) => first <= last)
    .sort((a, b) => a.first - b.first);
}

function rangesOn(history: History, spans: readonly Span[], branchIndex: number | null): Range[] {
  const pieces = piecesOn(history, spans);
  const ranges: Range[] = [];
  let next = 0;
  for (const base of history.bases.filter((one) => isOn(spans, one)).sort((a, b) => a.index - b.index)) {
    const previous = ranges.at(-1);
    if (previous !== undefined && base.index <= previous.to.index) {
      previous.bases.push(base);
      continue;
    }
    const range: Range = {
      history,
      branchIndex,
      bases: [base],
      pieces: [],
      to: { epoch: base.epoch, index: base.index, atMs: base.atMs },
    };
    for (let piece = pieces[next]; piece !== undefined && piece.first <= range.to.index + 1; piece = pieces[++next]) {
      if (piece.last > range.to.index) {
        range.pieces.push({ ...piece, first: range.to.index + 1 });
        range.to = { epoch: piece.segment.epoch, index: piece.last, atMs: piece.segment.toMs };
      }
    }
    for (const { epoch, index, atMs } of history.idleMarks) {
      range.to =
        epoch === range.to.epoch && index === range.to.index && atMs > range.to.atMs
          ? { epoch, index, atMs }
          : range.to;
    }
    ranges.push(range);
  }
  return ranges;
}

/** Describes the segments that are missing if the log continues later, although the archiver recorded no gap. */
export function findHoleAfter({ history, to, branchIndex }: Range): string | null {
  const latest = branchIndex === null ? Math.max(to.epoch, ...history.epochs.keys()) : to.epoch;
  const next = piecesOn(history, spansOf(history, latest)).find(({ first }) => first > to.index);
  return next === undefined || history.gaps.some(({ index }) => index === to.index)
    ? null
    : `the entries ${to.index + 1} to ${next.first - 1} are missing, before ${next.segment.name}`;
}
