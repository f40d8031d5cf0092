// Copies a cluster's committed entries and periodic bases to an archive. Nodes, store and clock are ports, so it also runs on a
// simulated cluster.
//
// It needs no lock and no state of its own: an entry is the same wherever it is read, so a second archiver only adds copies.
import { KvorumError, mustExist } from "@kvorum/base";
import type { ClusterClock } from "@kvorum/cluster";
import type { NodeLogPage } from "@kvorum/protocol";
import { decodeEntry } from "@kvorum/raft";
import { epochsOf } from "@kvorum/replica";
import {
  ARCHIVE_BASES_KEPT,
  ARCHIVE_IDLE_INTERVAL_MS,
  ARCHIVE_INTERVAL_MS,
  ARCHIVE_REQUESTS_IN_FLIGHT,
  ARCHIVE_RETRY_MS,
  ARCHIVE_UNFINISHED_MS_MAX,
} from "../limits.ts";
import type { ObjectStore } from "../stores/object-store.ts";
import { encodeSegment, objectName, timeOf } from "./archive-format.ts";
import { type Base, headerNameOf, partNamesOf, writeBase } from "./base.ts";
import { emptyHistory, type History, isOn, piecesOn, rangesOf, readHistories, spansOf } from "./catalog.ts";
import { type ArchiveNode, LogSources } from "./log-sources.ts";

export type ArchiverEvent =
  | { readonly kind: "following"; readonly history: string; readonly epoch: number; readonly index: number }
  | { readonly kind: "gap"; readonly firstIndex: number; readonly lastIndex: number }
  | { readonly kind: "base"; readonly epoch: number; readonly index: number; readonly atMs: number }
  | { readonly kind: "removed"; readonly objects: number }
  | { readonly kind: "failed"; readonly message: string };

export interface ArchiverOptions {
  readonly nodes: readonly ArchiveNode[];
  readonly store: ObjectStore;
  readonly clock: ClusterClock;
  readonly retentionMs: number;
  readonly signal: AbortSignal;
  readonly onEvent: (event: ArchiverEvent) => void;
}

/** The archive's end on the log of one epoch. */
interface Cursor {
  readonly history: History;
  /** The epoch that the cluster was in when the cursor was placed. */
  readonly epoch: number;
  /** The last archived entry, and the entry after which the archived log has no gap. */
  index: number;
  sinceIndex: number;
  /** The newest base that this log continues. */
  base: Base | null;
  /** The archive has every commit before this time. */
  completeAtMs: number;
  idleMark: string | null;
}

export class Archiver {
  readonly #options: ArchiverOptions;
  readonly #sources: LogSources;
  #cursor: Cursor | null = null;
  #maintenance: Promise<void> | null = null;
  #maintainAtMs = 0;
  #lastFailure = "";

  constructor(options: ArchiverOptions) {
    this.#options = options;
    this.#sources = new LogSources(options.nodes);
  }

  /**
   * Resolves once the signal is aborted. Later failures are reported and retried.
   * @throws KvorumError — at the start, no node answers, the store cannot be listed, or it holds another cluster's archive
   */
  async run(): Promise<void> {
    const { clock, signal } = this.#options;
    await this.#sources.poll(null);
    const first = this.#sources.choose(0).page;
    if (first.history === "") {
      await readHistories(this.#options.store);
    } else {
      await this.#place(first);
    }
    while (!signal.aborted) {
      const nextAtMs = clock.nowMs() + ARCHIVE_INTERVAL_MS;
      const hasMore = await this.#step().catch((error: unknown) => this.#report(error));
      this.#sendPosition();
      if (hasMore !== true) {
        await clock.sleepUntil(nextAtMs, signal);
      }
    }
    await this.#maintenance;
  }

  /** @returns whether more entries are waiting */
  async #step(): Promise<boolean> {
    const fromIndex = (this.#cursor?.index ?? -1) + 1;
    const page = await this.#sources.read(fromIndex);
    const cursor = this.#cursor;
    const epoch = page.lineage.at(-1)?.epoch ?? 0;
    if (page.history === "") {
      return false;
    }
    if (cursor?.history.name !== historyNameOf(page) || epoch > cursor.epoch) {
      await this.#place(page);
      return true;
    }
    if (epoch < cursor.epoch) {
      throw new KvorumError("unreachable", `no datacenter of epoch ${cursor.epoch} answers`);
    }
    if (fromIndex < page.firstIndex) {
      await this.#options.store.create(
        objectName(cursor.history.name, "gaps", [epoch, cursor.index]),
        new Uint8Array(0),
      );
      this.#options.onEvent({ kind: "gap", firstIndex: fromIndex, lastIndex: page.appliedIndex });
      this.#cursor = { ...cursor, index: page.appliedIndex, sinceIndex: page.appliedIndex, base: null };
      this.#maintainAtMs = 0;
    } else {
      await (page.frames.length > 0 ? this.#append(cursor, page) : this.#markIdle(cursor, page));
    }
    this.#lastFailure = "";
    this.#maintainIfDue();
    return page.frames.length > 0 && cursor.index < page.appliedIndex;
  }

  /** Finds where the archive ends on this node's log. Entries past a fork stay in the archive, as a branch. */
  async #place(page: NodeLogPage): Promise<void> {
    const { store, onEvent } = this.#options;
    const histories = await readHistories(store);
    const name = historyNameOf(page);
    assertSameCluster(page, histories, store);
    const history = histories.find((one) => one.name === name) ?? emptyHistory(name);
    const steps = epochsOf(page.lineage);
    for (const [i, { epoch, startIndex }] of steps.entries()) {
      const parent = steps[i - 1]?.epoch;
      if (parent !== undefined && !history.epochs.has(epoch)) {
        await store.create(objectName(name, "epochs", [epoch, startIndex, parent]), new Uint8Array(0));
        history.epochs.set(epoch, { startIndex, parent });
      }
    }
    const epoch = steps.at(-1)?.epoch ?? 0;
    const spans = spansOf(history, epoch);
    const range = rangesOf(history).findLast(({ to, branchIndex }) => branchIndex === null && isOn(spans, to));
    const endIndex = piecesOn(history, spans).reduce((end, { last }) => Math.max(end, last), range?.to.index ?? 0);
    const index = endIndex === 0 ? page.appliedIndex : endIndex;
    const base = range?.to.index === index ? (range.bases.at(-1) ?? null) : null;
    const completeAtMs = range?.to.atMs ?? 0;
    this.#cursor = { history, epoch, index, sinceIndex: base?.index ?? index, base, completeAtMs, idleMark: null };
    this.#maintainAtMs = 0;
    onEvent({ kind: "following", history: name, epoch, index });
  }

  async #append(cursor: Cursor, page: NodeLogPage): Promise<void> {
    const entries = page.frames.map(decodeEntry);
    const { epoch, index: last } = mustExist(entries.at(-1), "the last entry of a page");
    const fromMs = entries.reduce((min, entry) => Math.min(min, timeOf(entry)), Number.POSITIVE_INFINITY);
    const toMs = entries.reduce((max, entry) => Math.max(max, timeOf(entry)), 0);
    const name = objectName(cursor.history.name, "log", [epoch, cursor.index + 1, last, fromMs, toMs]);
    const digest = last === page.appliedIndex ? page.stateDigest : "";
    await this.#options.store.create(name, encodeSegment({ entries, digest }));
    cursor.index = last;
    cursor.completeAtMs = cursor.base === null ? cursor.completeAtMs : toMs;
  }

  /** Without it, a time after the last write could not be told from one after the archiver stopped. */
  async #markIdle(cursor: Cursor, { appliedIndex, completeAtMs }: NodeLogPage): Promise<void> {
    if (
      cursor.base !== null &&
      cursor.index === appliedIndex &&
      completeAtMs >= cursor.completeAtMs + ARCHIVE_IDLE_INTERVAL_MS
    ) {
      const { store } = this.#options;
      const previous = cursor.idleMark;
      const name = objectName(cursor.history.name, "idle", [cursor.epoch, cursor.index, completeAtMs]);
      await store.create(name, new Uint8Array(0));
      cursor.idleMark = name;
      cursor.completeAtMs = completeAtMs;
      await (previous !== null && store.remove(previous));
    }
  }

  #sendPosition(): void {
    const cursor = this.#cursor;
    const history = cursor?.history.name.replace(/.*@/, "") ?? "";
    void this.#sources.poll(
      cursor && {
        history,
        index: cursor.index,
        restorableAtMs: cursor.completeAtMs,
        destination: this.#options.store.location,
        problem: this.#lastFailure,
        isRetired: false,
      },
    );
  }

  /** Beside the log, which a large base must not hold up. */
  #maintainIfDue(): void {
    const { clock, retentionMs } = this.#options;
    const cursor = this.#cursor;
    if (this.#maintenance === null && cursor !== null && clock.nowMs() >= this.#maintainAtMs) {
      this.#maintainAtMs = clock.nowMs() + retentionMs / ARCHIVE_BASES_KEPT;
      this.#maintenance = this.#takeBase(cursor)
        .then(() => this.#removeExpired(cursor))
        .catch((error: unknown) => {
          this.#maintainAtMs = clock.nowMs() + ARCHIVE_RETRY_MS;
          this.#report(error);
        })
        .finally(() => {
          this.#maintenance = null;
        });
    }
  }

  async #takeBase(cursor: Cursor): Promise<void> {
    const { store, clock, retentionMs, onEvent } = this.#options;
    const takenAtMs = Math.floor(clock.wallMs());
    const dueInMs = (cursor.base?.takenAtMs ?? 0) + retentionMs / ARCHIVE_BASES_KEPT - takenAtMs;
    if (cursor.base !== null && (dueInMs > 0 || cursor.base.index === cursor.index)) {
      this.#maintainAtMs = dueInMs > 0 ? clock.nowMs() + dueInMs : this.#maintainAtMs;
      return;
    }
    const chunks = this.#sources.readState((page) => historyNameOf(page) === cursor.history.name);
    const base = await writeBase(store, { history: cursor.history.name, takenAtMs, chunks });
    if (base.index < cursor.sinceIndex || !isOn(spansOf(cursor.history, cursor.epoch), base)) {
      throw new KvorumError(
        "unreachable",
        `the base at index ${base.index} is not on the archived log, which begins after ${cursor.sinceIndex}`,
      );
    }
    cursor.base = base;
    cursor.completeAtMs = Math.max(cursor.completeAtMs, base.atMs);
    onEvent({ kind: "base", epoch: base.epoch, index: base.index, atMs: base.atMs });
  }

  async #removeExpired({ completeAtMs }: Cursor): Promise<void> {
    const { store, clock, retentionMs, signal, onEvent } = this.#options;
    // The earlier of two clocks, so that one that is ahead cannot expire the archive.
    const stages = findExpired(await readHistories(store), Math.min(clock.wallMs(), completeAtMs), retentionMs);
    for (const names of stages) {
      for (let i = 0; i < names.length; i += ARCHIVE_REQUESTS_IN_FLIGHT) {
        signal.throwIfAborted();
        await Promise.all(names.slice(i, i + ARCHIVE_REQUESTS_IN_FLIGHT).map((name) => store.remove(name)));
      }
    }
    const objects = stages.flat().length;
    if (objects > 0) {
      onEvent({ kind: "removed", objects });
    }
  }

  /** Once for a failure that repeats. */
  #report(error: unknown): void {
    const { message } = KvorumError.from(error);
    if (message !== this.#lastFailure && !this.#options.signal.aborted) {
      this.#lastFailure = message;
      this.#options.onEvent({ kind: "failed", message });
    }
  }
}

function historyNameOf({ cluster, history }: NodeLogPage): string {
  return `${encodeURIComponent(cluster)}@${history}`;
}

/** A restored cluster may have another name, and continues its archive. Any other cluster would expire that archive. */
function assertSameCluster(page: NodeLogPage, histories: readonly History[], store: ObjectStore): void {
  const clusters = histories.map(({ name }) => name.slice(0, name.lastIndexOf("@")));
  if (clusters.length > 0 && !clusters.includes(encodeURIComponent(page.cluster)) && page.history.endsWith("-0")) {
    throw new KvorumError(
      "invalid_argument",
      `${store.location} has the archive of cluster ${clusters.at(-1)}, and this is ${page.cluster}`,
      {
        remedy: "give each cluster a prefix or a directory of its own",
      },
    );
  }
}

/**
 * Decides which objects no point within the retention period needs.
 * In stages, each of which is removed before the next, so that an interruption leaves no base without its parts or its log.
 * The newest range stays restorable, however old it is.
 */
function findExpired(
  histories: readonly History[],
  nowMs: number,
  retentionMs: number,
): readonly (readonly string[])[] {
  const fromMs = nowMs - retentionMs;
  const ranges = histories.flatMap(rangesOf);
  const newest = ranges.findLast(({ branchIndex }) => branchIndex === null);
  const needed = new Set<string>();
  for (const { bases, pieces, to } of ranges.filter((range) => range === newest || range.to.atMs >= fromMs)) {
    const kept = bases.slice(
      Math.max(
        0,
        bases.findLastIndex(({ atMs }) => atMs <= fromMs),
      ),
    );
    const names = [
      ...kept.flatMap((base) => [headerNameOf(base), ...partNamesOf(base)]),
      ...pieces.filter(({ last }) => last > (kept[0]?.index ?? to.index)).map(({ segment }) => segment.name),
    ];
    for (const name of names) {
      needed.add(name);
    }
  }
  const bases = histories.flatMap((history) => history.bases).filter((base) => !needed.has(headerNameOf(base)));
  const others = histories.flatMap(({ segments, parts, idleMarks }) => [
    ...segments.filter(({ toMs }) => toMs < fromMs),
    ...idleMarks.filter(({ atMs }) => atMs < fromMs),
    ...parts.filter(({ takenAtMs }) => takenAtMs < nowMs - ARCHIVE_UNFINISHED_MS_MAX),
  ]);
  const rest = new Set([...bases.flatMap(partNamesOf), ...others.map(({ name }) => name)]);
  return [bases.map(headerNameOf), [...rest].filter((name) => !needed.has(name))];
}
