// Reads every datacenter's journal during a run.
import type { Region } from "@kvorum/base";
import { type Cluster, type ClusterNode, pollingGroups } from "@kvorum/cluster";
import type { JournalCursor, JournalEntry, JournalPage } from "@kvorum/protocol";
import { JOURNAL_FLUSH_MS_MAX, JOURNAL_TIMEOUT_MS } from "../limits.ts";
import { keyTextOf } from "./eventual-reads.ts";
import type { LinkTrafficLog } from "./link-traffic.ts";
import { isBefore, type Position, ReplicaRecord } from "./replica-record.ts";

/** What all journals together tell about an entry. */
export interface LoggedEntry {
  /** The earliest that any of them has: a new leader commits its predecessor's last entries again. Infinity: unknown. */
  commitAtMs: number;
  readonly sizeBytes: number;
  /** As keyTextOf gives them; null if no voter has told. */
  keys: readonly string[] | null;
  leaderRegion: Region | null;
}

interface Source {
  readonly node: ClusterNode;
  readonly record: ReplicaRecord;
  cursor: JournalCursor | null;
  reading: Promise<void> | null;
}

export class JournalReader {
  /** By epoch, then by index. */
  readonly entries = new Map<number, Map<number, LoggedEntry>>();
  readonly quorums: JournalPage["quorums"][] = [];
  readonly #clock: Cluster["clock"];
  readonly #links: LinkTrafficLog;
  readonly #sources: readonly Source[];
  readonly #groups: readonly (readonly Source[])[];
  #base: Position = { epoch: 0, index: 0 };

  constructor({ mode, nodes, clock }: Pick<Cluster, "mode" | "nodes" | "clock">, links: LinkTrafficLog) {
    this.#clock = clock;
    this.#links = links;
    this.#sources = nodes.map((node) => ({ node, record: new ReplicaRecord(node), cursor: null, reading: null }));
    this.#groups = pollingGroups(mode, this.#sources);
  }

  get replicas(): readonly ReplicaRecord[] {
    return this.#sources.map(({ record }) => record);
  }

  /** The last entry before those that the journals tell of. */
  get base(): Position {
    return this.#base;
  }

  /** Never rejects. @param applied of the most advanced node */
  async open(applied: Position): Promise<void> {
    await this.readAll();
    const positions = this.replicas.flatMap(({ steps }) => steps.applied[0] ?? []);
    this.#base = positions.reduce<Position>((a, b) => (isBefore(a, b) ? b : a), applied);
  }

  /** Reads until the signal. Never rejects. */
  async run(intervalMs: number, signal: AbortSignal): Promise<void> {
    await Promise.all(
      this.#groups.map(async (group, position) => {
        // Live nodes are read one after another, or they would all compete for the CPU at the same moment.
        const share = (position + 1) / this.#groups.length;
        let dueAtMs = this.#clock.nowMs() + share * intervalMs;
        while (!signal.aborted) {
          await this.#clock.sleepUntil(dueAtMs, signal);
          for (const source of group) {
            await this.#read(source);
          }
          dueAtMs += intervalMs * Math.max(1, Math.ceil((this.#clock.nowMs() - dueAtMs) / intervalMs));
        }
      }),
    );
  }

  /** Reads all that has happened by now. Never rejects. */
  async readAll(): Promise<void> {
    await Promise.all(
      this.#sources.map(async (source) => {
        await source.reading;
        await this.#read(source);
      }),
    );
  }

  /** Like readAll, but does not wait for a datacenter that is slow to respond. For callers that must stay on schedule. */
  async readResponsive(): Promise<void> {
    const done = new AbortController();
    void this.readAll().then(() => done.abort());
    await this.#clock.sleepUntil(this.#clock.nowMs() + JOURNAL_FLUSH_MS_MAX, done.signal);
  }

  #read(source: Source): Promise<void> {
    source.reading ??= this.#readPages(source)
      .catch(() => {}) // the scenario may have stopped the node; its record then has a gap
      .then(() => {
        source.reading = null;
      });
    return source.reading;
  }

  async #readPages(source: Source): Promise<void> {
    let page: JournalPage;
    do {
      page = await source.node.readJournal(source.cursor, JOURNAL_TIMEOUT_MS);
      source.cursor = page.next;
      source.record.add(page);
      const clock = source.node.findClock?.();
      if (clock) {
        source.record.noteClock(clock, page);
      }
      this.quorums.push(page.quorums);
      this.#links.add(source.node.datacenter, page);
      for (const entry of page.entries) {
        this.#addEntry(entry, source.node.region);
      }
    } while (page.hasMore);
  }

  #addEntry({ epoch, index, commitAtMs, sizeBytes, role, keys }: JournalEntry, region: Region): void {
    const ofEpoch = this.entries.get(epoch) ?? new Map<number, LoggedEntry>();
    const entry = ofEpoch.get(index) ?? {
      commitAtMs: Infinity,
      sizeBytes,
      keys: null,
      leaderRegion: null,
    };
    this.entries.set(epoch, ofEpoch.set(index, entry));
    entry.commitAtMs = commitAtMs < entry.commitAtMs ? commitAtMs : entry.commitAtMs;
    entry.keys ??= role === "learner" ? null : keys.map(keyTextOf);
    entry.leaderRegion ??= role === "leader" ? region : null;
  }
}
