// Measures time to visibility from outside: a client writes a new key, and after the acknowledgement a client in each
// region polls it at `eventual` until it sees the write.
//
// A region's metric is (start of the first read that returns the write) - (acknowledgement), so its CDF is P(a read
// issued t after the acknowledgement returns the write). The resolution is one local read, or PROBE_POLL_MS_MIN if that
// is longer. A region that had the write before the acknowledgement shows 0.
//
// In an outage the probes pile up. A replica applies writes in order, so one poll serves all that are overdue in a region.
import { KvorumError, parseRegion, type Region } from "@kvorum/base";
import type { ClusterKv } from "@kvorum/cluster";
import type { KvEntryMaybe } from "@kvorum/sdk";
import {
  PROBE_KEY_PART,
  PROBE_OVERDUE_MS,
  PROBE_OVERDUE_POLL_MS,
  PROBE_POLL_MS_MIN,
  PROBE_RETRY_MS,
} from "../limits.ts";
import { epochOf } from "../recording/acknowledged-writes.ts";
import type { PlacedPhase } from "../schema/run-plan.ts";
import type { WorkloadContext } from "../workload/workload-driver.ts";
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
  overdue: Target[];
  /** Those that a forced failover lost. */
  readonly lost: Target[];
  polling: Promise<void> | null;
}

interface Target {
  readonly key: readonly [string, string, number];
  readonly versionstamp: string;
  readonly ackedAtMs: number;
}

const NO_BYTES = new Uint8Array(0);

export class VisibilityProbe {
  readonly #options: VisibilityProbeOptions;
  readonly #context: WorkloadContext;
  readonly #writerRegion: Region;
  #writer: Client | null = null;
  #readers: readonly Reader[] = [];
  #isFinishing = false;

  constructor(options: VisibilityProbeOptions, context: WorkloadContext) {
    const { writerRegion } = options;
    this.#options = options;
    this.#context = context;
    this.#writerRegion = writerRegion === undefined ? context.primaryRegion : parseRegion(writerRegion);
    context.recorder.addRegion(this.#writerRegion);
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
      recorder.regions.map(async ({ region }) => ({ ...(await open(region)), overdue: [], lost: [], polling: null })),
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
      recorder.failed(region, KvorumError.from(thrown).code, sentAtMs);
    }
  }

  async #awaitVisible(reader: Reader, target: Target): Promise<void> {
    const { clock, signal, recorder } = this.#context;
    const { ackedAtMs } = target;
    for (let atMs = ackedAtMs; atMs - ackedAtMs < PROBE_OVERDUE_MS && !signal.aborted; atMs = clock.nowMs()) {
      if (isShown(target, await this.#read(reader, target))) {
        recorder.probed(reader.region, { ackedAtMs, atMs, isVisible: true });
        return;
      }
      await clock.sleepUntil(atMs + PROBE_POLL_MS_MIN, signal);
    }
    reader.overdue.push(target);
    reader.polling ??= this.#pollOverdue(reader);
  }

  async #pollOverdue(reader: Reader): Promise<void> {
    const { clock, signal } = this.#context;
    let isLast = false;
    do {
      isLast = this.#isFinishing || signal.aborted;
      const atMs = clock.nowMs();
      await this.#checkOverdue(reader, atMs);
      await clock.sleepUntil(atMs + PROBE_OVERDUE_POLL_MS, signal);
    } while (reader.overdue.length > 0 && !isLast);
    reader.polling = null;
  }

  async #checkOverdue(reader: Reader, atMs: number): Promise<void> {
    const [oldest] = reader.overdue;
    const state = oldest && (await this.#read(reader, oldest))?.provenance.versionstamp;
    if (oldest === undefined || state === undefined || state < oldest.versionstamp) {
      return;
    }
    const passed = reader.overdue.filter(({ versionstamp }) => versionstamp <= state);
    reader.overdue = reader.overdue.filter(({ versionstamp }) => versionstamp > state);
    await Promise.all(
      passed.map(async (target) => {
        // A later epoch may have abandoned the write.
        if (epochOf(state) === epochOf(target.versionstamp) || isShown(target, await this.#read(reader, target))) {
          this.#context.recorder.probed(reader.region, { ackedAtMs: target.ackedAtMs, atMs, isVisible: true });
        } else {
          reader.lost.push(target);
        }
      }),
    );
  }

  /** Undefined, after a pause, if the read fails. */
  async #read({ client }: Client, { key }: Target): Promise<KvEntryMaybe<unknown> | undefined> {
    const { clock, signal } = this.#context;
    try {
      return await client.get(key, { consistency: "eventual" });
    } catch {
      await clock.sleepUntil(clock.nowMs() + PROBE_RETRY_MS, signal);
      return undefined;
    }
  }
}

function isShown(target: Target, entry: KvEntryMaybe<unknown> | undefined): boolean {
  return (entry?.versionstamp ?? "") >= target.versionstamp;
}

function isMeasured({ recorded }: PlacedPhase): boolean {
  return recorded;
}

function isWindow({ kind }: PlacedPhase): boolean {
  return kind === "probe";
}
