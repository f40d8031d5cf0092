// Measures time to visibility from outside: a client writes a new key, and after the acknowledgement a client in each
// region polls it at `eventual` until it sees the write.
//
// A region's metric is (earliest start of a read that returns the write) - (acknowledgement), so its CDF is P(a read issued t after
// the acknowledgement returns the write). That start lies between the last read that missed the write and the first that returned it,
// which are at least a round trip apart. The replica's journal says how long it had had the write when it served the latter: the read
// could have started that much earlier. A region that had the write before the acknowledgement shows 0.
//
// In an outage the probes pile up. A replica applies writes in order, so one poll serves all that are overdue in a region.

import { KvorumError, parseRegion, type Region } from "@kvorum/base";
import type { ClusterKv } from "@kvorum/cluster";
import { encodeKey, parseVersionstampHex, partsOfVersionstamp } from "@kvorum/keyspace";
import { readFingerprintOf } from "@kvorum/measurements";
import type { KvEntryMaybe } from "@kvorum/sdk";
import {
  PROBE_KEY_PART,
  PROBE_OVERDUE_MS,
  PROBE_OVERDUE_POLL_MS,
  PROBE_POLL_MS,
  PROBE_RETRY_MS,
} from "../../limits.ts";
import { epochOf } from "../../recording/acknowledged-writes.ts";
import { isBefore, type ReplicaRecord } from "../../recording/replica-record.ts";
import type { PlacedPhase } from "../../run-plan.ts";
import type { WorkloadContext } from "../workload-driver.ts";
import { type ProbeSchedule, runProbes } from "./probe-schedule.ts";

export interface VisibilityProbeOptions {
  /** Only in the window of the probes; null: all the measured time. */
  readonly windowMs: number | null;
  readonly ratePerSecond: number;
  /** Default: the primary region. */
  readonly writerRegion?: string | undefined;
}

interface Client {
  readonly region: Region;
  readonly client: ClusterKv;
}

interface Reader extends Client {
  overdue: Overdue[];
  /** The probes whose writes a forced failover lost. */
  readonly lost: Target[];
  polling: Promise<void> | null;
  /** The previous poll for the overdue probes. */
  lastPoll: { readonly sentAtMs: number; readonly hasFailed: boolean };
}

interface Target {
  readonly key: readonly [string, string, number];
  readonly versionstamp: string;
  readonly ackedAtMs: number;
}

interface Overdue extends Target {
  /** Polls from before this time did not look for it, so they did not miss it. */
  readonly overdueAtMs: number;
  /** When its own last read was sent; null if that failed. */
  readonly missedAtMs: number | null;
}

interface ProbeRead {
  readonly key: Target["key"];
  readonly entry: KvEntryMaybe<unknown>;
  readonly sentAtMs: number;
  readonly answeredAtMs: number;
}

/** The first read that showed a probe to be visible in a region. */
interface Hit {
  readonly region: Region;
  readonly target: Target;
  readonly read: ProbeRead;
  /** When the previous read was sent; null if there was none, or it failed. */
  readonly missedAtMs: number | null;
}

const NO_BYTES = new Uint8Array(0);

export class VisibilityProbe {
  readonly #options: VisibilityProbeOptions;
  readonly #context: WorkloadContext;
  readonly #writerRegion: Region;
  #writer: Client | null = null;
  #readers: readonly Reader[] = [];
  #isFinishing = false;
  readonly #hits: Hit[] = [];
  #journals: readonly ReplicaRecord[] = [];
  #pollMs: number = PROBE_POLL_MS.dense;

  constructor(options: VisibilityProbeOptions, context: WorkloadContext) {
    const { writerRegion } = options;
    this.#options = options;
    this.#context = context;
    this.#writerRegion = writerRegion === undefined ? context.primaryRegion : parseRegion(writerRegion);
    context.recorder.addRegion(this.#writerRegion);
  }

  /** Without journals, a probe counts as visible from the first read that returned it. */
  useJournals(journals: readonly ReplicaRecord[]): void {
    this.#journals = journals;
    this.#pollMs = journals.length > 0 ? PROBE_POLL_MS.sparse : PROBE_POLL_MS.dense;
  }

  /** Opens the writer, and a reader in every region of the report. @throws KvorumError unreachable, deadline_exceeded */
  async prepare(): Promise<void> {
    const { recorder, openClient } = this.#context;
    const open = async (region: Region): Promise<Client> => ({
      region,
      client: await openClient({ region, name: "visibility-probe" }),
    });
    this.#writer = await open(this.#writerRegion);
    this.#readers = await Promise.all(
      recorder.regions.map(async ({ region }) => ({
        ...(await open(region)),
        overdue: [],
        lost: [],
        polling: null,
        lastPoll: { sentAtMs: Number.NEGATIVE_INFINITY, hasFailed: false },
      })),
    );
  }

  /** Ends when every probe has been seen everywhere or is overdue, soon after the signal. Never rejects. */
  async run(load: ProbeSchedule): Promise<void> {
    const writer = this.#writer;
    if (writer === null) {
      return;
    }
    const { clock, signal } = this.#context;
    const isProbed = this.#options.windowMs === null ? isMeasured : isWindow;
    await runProbes({
      ...load,
      clock,
      signal,
      everyMs: 1_000 / this.#options.ratePerSecond,
      isProbed,
      probe: (number) => this.#probe(writer, number),
    });
  }

  /** Polls for the overdue probes once more, and records those that are still not visible. Never rejects. */
  async finish(): Promise<void> {
    const { clock, recorder } = this.#context;
    this.#isFinishing = true;
    await Promise.all(this.#readers.map(({ polling }) => polling));
    for (const { region, overdue, lost } of this.#readers) {
      for (const { ackedAtMs } of [...lost.splice(0), ...overdue.splice(0)]) {
        recorder.probed(region, { ackedAtMs, atMs: clock.nowMs(), isVisible: false });
      }
    }
  }

  /** Records the probes that became visible. Precondition: the journals have been read since the last poll. */
  record(): void {
    for (const hit of this.#hits.splice(0)) {
      const atMs = visibleFromMs(hit, this.#journals);
      this.#context.recorder.probed(hit.region, {
        ackedAtMs: hit.target.ackedAtMs,
        atMs,
        isVisible: true,
        datacenter: hit.read.entry.provenance.datacenter,
      });
    }
  }

  async #probe({ client: writer, region }: Client, number: number): Promise<void> {
    const { clock, writes, recorder } = this.#context;
    const key = [PROBE_KEY_PART, "visible", number] as const;
    const sentAtMs = clock.nowMs();
    try {
      const { versionstamp, datacentersDurable } = await writer.set(key, NO_BYTES);
      const ackedAtMs = clock.nowMs();
      writes.add({ versionstamp, datacentersDurable, clientId: writer.clientId, region, sentAtMs, ackedAtMs });
      await Promise.all(this.#readers.map((reader) => this.#awaitVisible(reader, { key, versionstamp, ackedAtMs })));
    } catch (thrown) {
      recorder.failed(
        { region, kind: null, intendedAtMs: sentAtMs, endedAtMs: clock.nowMs() },
        KvorumError.from(thrown).code,
      );
    }
  }

  async #awaitVisible(reader: Reader, target: Target): Promise<void> {
    const { clock, signal } = this.#context;
    const { ackedAtMs } = target;
    let missedAtMs: number | null = null;
    for (let atMs = ackedAtMs; atMs - ackedAtMs < PROBE_OVERDUE_MS && !signal.aborted; atMs = clock.nowMs()) {
      const read = await this.#read(reader, target);
      if (read !== undefined && isShown(target, read)) {
        this.#hits.push({ region: reader.region, target, read: { ...read, sentAtMs: atMs }, missedAtMs });
        return;
      }
      missedAtMs = read?.sentAtMs ?? null;
      await clock.sleepUntil(atMs + this.#pollMs, signal);
    }
    reader.overdue.push({ ...target, overdueAtMs: clock.nowMs(), missedAtMs });
    reader.polling ??= this.#pollOverdue(reader);
  }

  async #pollOverdue(reader: Reader): Promise<void> {
    const { clock, signal } = this.#context;
    let isLast = false;
    do {
      isLast = this.#isFinishing || signal.aborted;
      const atMs = clock.nowMs();
      await this.#checkOverdue(reader);
      await clock.sleepUntil(atMs + Math.max(this.#pollMs, PROBE_OVERDUE_POLL_MS), signal);
    } while (reader.overdue.length > 0 && !isLast);
    reader.polling = null;
  }

  async #checkOverdue(reader: Reader): Promise<void> {
    const [oldest] = reader.overdue;
    const { lastPoll } = reader;
    const sentAtMs = this.#context.clock.nowMs();
    const read = oldest && (await this.#read(reader, oldest));
    reader.lastPoll = { sentAtMs, hasFailed: read === undefined };
    const state = read?.entry.provenance.versionstamp ?? "";
    if (oldest === undefined || read === undefined || state < oldest.versionstamp) {
      return;
    }
    const passed = reader.overdue.filter(({ versionstamp }) => versionstamp <= state);
    reader.overdue = reader.overdue.filter(({ versionstamp }) => versionstamp > state);
    await Promise.all(
      passed.map(async (target) => {
        // A later epoch may have abandoned the write.
        if (epochOf(state) === epochOf(target.versionstamp) || isShown(target, await this.#read(reader, target))) {
          const polledAtMs = lastPoll.hasFailed ? null : lastPoll.sentAtMs;
          const missedAtMs = lastPoll.sentAtMs < target.overdueAtMs ? target.missedAtMs : polledAtMs;
          this.#hits.push({ region: reader.region, target, read, missedAtMs });
        } else {
          reader.lost.push(target);
        }
      }),
    );
  }

  /** Undefined, after a pause, if the read fails. */
  async #read({ client }: Client, { key }: Target): Promise<ProbeRead | undefined> {
    const { clock, signal } = this.#context;
    try {
      const sentAtMs = clock.nowMs();
      const entry = await client.get(key, { consistency: "eventual" });
      return { key, entry, sentAtMs, answeredAtMs: clock.nowMs() };
    } catch {
      await clock.sleepUntil(clock.nowMs() + PROBE_RETRY_MS, signal);
      return undefined;
    }
  }
}

/** The earliest time at which a read could have been sent and still have returned the write. */
function visibleFromMs({ region, target, read, missedAtMs }: Hit, journals: readonly ReplicaRecord[]): number {
  const { sentAtMs, answeredAtMs } = read;
  const { datacenter, versionstamp } = read.entry.provenance;
  const journal = journals.find((it) => it.datacenter === datacenter);
  if (journal === undefined || missedAtMs === null) {
    return sentAtMs;
  }
  const position = partsOfVersionstamp(parseVersionstampHex(versionstamp));
  const written = partsOfVersionstamp(parseVersionstampHex(target.versionstamp));
  const fingerprint = readFingerprintOf({ clientRegion: region, position, ranges: [{ start: encodeKey(read.key) }] });
  const [servedAtMs = -Infinity] = journal.unusedReads(fingerprint, sentAtMs, answeredAtMs);
  const applied = journal.stepsBetween("applied", missedAtMs, servedAtMs).find((step) => !isBefore(step, written));
  return applied === undefined ? sentAtMs : Math.max(missedAtMs, sentAtMs - (servedAtMs - applied.atMs));
}

function isShown(target: Target, read: ProbeRead | undefined): boolean {
  return (read?.entry.versionstamp ?? "") >= target.versionstamp;
}

function isMeasured({ recorded }: PlacedPhase): boolean {
  return recorded;
}

function isWindow({ kind }: PlacedPhase): boolean {
  return kind === "probe";
}
