// What an archive holds, from the names of its objects. Its histories form a tree, like PostgreSQL's timelines: a restore starts a
// child. Each has its own bases and log, so none needs another's objects.
import { KvorumError } from "@kvorum/base";
import type { ObjectStore } from "../stores/object-store.ts";
import { ARCHIVE_VERSION, type ParsedName, type Point, parseName, type Segment } from "./archive-format.ts";
import type { Base } from "./base.ts";

export type Mark = Point & { readonly name: string };

export interface Retention {
  /** The record with the highest one counts. */
  readonly sequence: number;
  readonly periodMs: number;
  /** The previous retention period applies until the grace period ends. Infinite: the archive's format did not record it. */
  readonly previousMs: number;
  /** 0: there is no grace period. */
  readonly graceEndsAtMs: number;
}

/** The objects of one cluster, from its creation or a restore on. */
export interface History {
  /** CLUSTER@ID */
  readonly name: string;
  readonly id: string;
  /** The fork point in its parent, and the time of its start (0: unknown). Null in format 1. */
  origin: (Point & { readonly parent: string | null }) | null;
  replacedAtMs: number | null;
  /** Null in formats 1 and 2. */
  retention: Retention | null;
  /** Ends of the archive at which the cluster served another log. */
  readonly divergences: (Mark & { readonly servedEpoch: number })[];
  readonly epochs: Map<number, { readonly name: string; readonly startIndex: number; readonly parent: number }>;
  readonly segments: Segment[];
  readonly bases: Base[];
  /** Of finished and unfinished bases. */
  readonly parts: { readonly name: string; readonly takenAtMs: number }[];
  readonly idleMarks: Mark[];
  /** The entries after `index`, up to `last`, were never archived. */
  readonly gaps: { readonly name: string; readonly epoch: number; readonly index: number; readonly last: number }[];
}

/** Other files are ignored. @throws KvorumError invalid_argument — an archive of a later format */
export async function readHistories(store: ObjectStore): Promise<readonly History[]> {
  const histories = new Map<string, History>();
  for await (const name of store.list()) {
    const version = Number(/^v(\d+)\/[^/]+@[^/]+\//.exec(name)?.[1]);
    if (version > ARCHIVE_VERSION) {
      const found = `${store.location} has an archive of version ${version}, and this release reads up to ${ARCHIVE_VERSION}`;
      throw new KvorumError("invalid_argument", found, { remedy: "upgrade kvorum" });
    }
    const parsed = parseName(name);
    if (parsed !== null) {
      const history = histories.get(parsed.history) ?? emptyHistory(parsed.history);
      histories.set(history.name, history);
      addObject(history, name, parsed);
    }
  }
  return (
    [...histories.values()]
      // In format 1, an expired history left its epochs and gaps behind.
      .filter((history) => history.origin !== null || countObjects(history) > 0)
      .sort((a, b) => (a.origin?.atMs ?? 0) - (b.origin?.atMs ?? 0))
  );
}

/** An empty one if there is none. */
export function historyNamed(histories: readonly History[], name: string): History {
  return histories.find((history) => history.name === name) ?? emptyHistory(name);
}

/** Of the kinds that accumulate. */
export function countObjects({ segments, bases, parts, idleMarks }: History): number {
  return segments.length + bases.length + parts.length + idleMarks.length;
}

/** The history as if these segments and bases did not exist. */
export function excluding(history: History, names: Pick<ReadonlySet<string>, "has">): History {
  return {
    ...history,
    segments: history.segments.filter(({ name }) => !names.has(name)),
    bases: history.bases.filter(({ name }) => !names.has(name)),
  };
}

/** Of two that archivers recorded at the same time, the longer period counts. */
export function laterRetention(one: Retention | null, other: Retention): Retention {
  return one !== null && (one.sequence - other.sequence || one.periodMs - other.periodMs) >= 0 ? one : other;
}

function emptyHistory(name: string): History {
  const id = name.slice(name.lastIndexOf("@") + 1);
  return {
    name,
    id,
    origin: null,
    replacedAtMs: null,
    retention: null,
    divergences: [],
    epochs: new Map(),
    segments: [],
    bases: [],
    parts: [],
    idleMarks: [],
    gaps: [],
  };
}

export function addObject(history: History, name: string, { kind, numbers, count, parent }: ParsedName): void {
  switch (kind) {
    case "origin": {
      const [epoch = 0, index = 0, atMs = 0] = numbers;
      history.origin ??= { epoch, index, atMs, parent };
      return;
    }
    case "replaced": {
      const [_epoch, _index, atMs = 0] = numbers;
      history.replacedAtMs = Math.max(history.replacedAtMs ?? 0, atMs);
      return;
    }
    case "retention": {
      const [sequence = 0, periodMs = 0, previousMs = 0, graceEndsAtMs = 0] = numbers;
      history.retention = laterRetention(history.retention, {
        sequence,
        periodMs,
        previousMs: previousMs || Number.POSITIVE_INFINITY,
        graceEndsAtMs,
      });
      return;
    }
    case "diverged": {
      const [epoch = 0, index = 0, atMs = 0, servedEpoch = 0] = numbers;
      history.divergences.push({ name, epoch, index, atMs, servedEpoch });
      return;
    }
    case "epochs": {
      const [epoch = 0, startIndex = 0, parentEpoch = 0] = numbers;
      history.epochs.set(epoch, { name, startIndex, parent: parentEpoch });
      return;
    }
    case "log":
    case "merged": {
      const [epoch = 0, first = 0, last = 0, fromMs = 0, toMs = 0] = numbers;
      history.segments.push({ name, isMerged: kind === "merged", epoch, first, last, fromMs, toMs });
      return;
    }
    case "part": {
      const [_epoch, _index, _atMs, takenAtMs = 0] = numbers;
      history.parts.push({ name, takenAtMs });
      return;
    }
    case "header": {
      const [epoch = 0, index = 0, atMs = 0, takenAtMs = 0] = numbers;
      history.bases.push({ name: name.slice(0, name.lastIndexOf("/")), epoch, index, atMs, takenAtMs, parts: count });
      return;
    }
    case "idle": {
      const [epoch = 0, index = 0, atMs = 0] = numbers;
      history.idleMarks.push({ name, epoch, index, atMs });
      return;
    }
    case "gaps": {
      const [epoch = 0, index = 0, last = 0] = numbers;
      history.gaps.push({ name, epoch, index, last: Math.max(last, index + 1) });
    }
  }
}
