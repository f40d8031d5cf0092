// Probes write availability: strong writes at a fixed interval, each with a short timeout and no retry by the probe.
//
// Outages are derived from its samples. The timeout is short enough that a write without a leader fails quickly, which
// resolves an outage to the probe interval, and long enough that no healthy write exceeds it.
import { type DatacenterId, type ErrorCode, KvorumError, parseRegion, type Region } from "@kvorum/base";
import { type ClusterKv, ClusterPoller, type PolledCluster } from "@kvorum/cluster";
import { createLatencyMatrix, relayOrder } from "@kvorum/wan";
import {
  AVAILABILITY_MARGIN_MS,
  AVAILABILITY_ROUND_TRIPS,
  AVAILABILITY_TIMEOUT_MS_MIN,
  PROBE_KEY_PART,
} from "../../limits.ts";
import type { WorkloadContext } from "../workload-driver.ts";
import { type ProbeSchedule, runProbes } from "./probe-schedule.ts";

/** One strong write. Times are ms since the start of the load. */
export interface AvailabilitySample {
  readonly issuedAtMs: number;
  readonly endedAtMs: number;
  /** Null: it was acknowledged. */
  readonly code: ErrorCode | null;
}

export interface AvailabilityProbeOptions {
  /** Default: the primary region. */
  readonly clientRegion?: string | undefined;
  readonly everyMs: number;
  /** The timeout of a write. Null: the shortest that no healthy write exceeds. */
  readonly timeoutMs: number | null;
  /** The datacenters that the run is making voters, or has made so. */
  readonly failoverTargets?: () => readonly DatacenterId[];
}

/** The shortest timeout that no healthy write exceeds, at this distance from the primary region. */
export function availabilityTimeoutMs(rttMs: number): number {
  return Math.ceil(Math.max(AVAILABILITY_TIMEOUT_MS_MIN, AVAILABILITY_ROUND_TRIPS * rttMs + AVAILABILITY_MARGIN_MS));
}

export class AvailabilityProbe {
  readonly #options: AvailabilityProbeOptions;
  readonly #context: WorkloadContext;
  readonly #region: Region;
  readonly #statusPoller: ClusterPoller;
  readonly #timeoutMsTo: (primaryRegion: Region) => number;
  readonly #samples: AvailabilitySample[] = [];
  #client: ClusterKv | null = null;
  #timeoutMs: number;
  #isPolling = false;
  #originAtMs = 0;

  constructor(options: AvailabilityProbeOptions, context: WorkloadContext, cluster: PolledCluster) {
    this.#options = options;
    this.#context = context;
    this.#region = options.clientRegion === undefined ? context.primaryRegion : parseRegion(options.clientRegion);
    this.#statusPoller = new ClusterPoller(cluster);
    const matrix = createLatencyMatrix(cluster.topology);
    this.#timeoutMsTo = (primaryRegion) => {
      const rttMs = relayOrder(cluster.topology, primaryRegion).map((id) => matrix.settings(this.#region, id).rttMs);
      return options.timeoutMs ?? availabilityTimeoutMs(Math.max(...rttMs));
    };
    this.#timeoutMs = this.#timeoutMsTo(context.primaryRegion);
  }

  /** In the order in which they were issued, once `run` has ended. */
  get samples(): readonly AvailabilitySample[] {
    return this.#samples.toSorted((a, b) => a.issuedAtMs - b.issuedAtMs);
  }

  /** @throws KvorumError unreachable, deadline_exceeded */
  async prepare(): Promise<void> {
    this.#client = await this.#context.openClient({ region: this.#region, name: "availability-probe" });
  }

  /** Ends when the last write has, soon after the signal. Never rejects. */
  async run(load: ProbeSchedule): Promise<void> {
    const client = this.#client;
    if (client === null) {
      return;
    }
    const { clock, signal } = this.#context;
    this.#originAtMs = load.originAtMs;
    await runProbes({
      ...load,
      clock,
      signal,
      everyMs: this.#options.everyMs,
      isProbed: () => true,
      probe: (number) => this.#probe(client, number),
    });
  }

  async #probe(client: ClusterKv, number: number): Promise<void> {
    const { clock, writes } = this.#context;
    const { clientId } = client;
    const sentAtMs = clock.nowMs();
    try {
      const { versionstamp, datacentersDurable } = await client.set(AVAILABILITY_KEY, number, {
        timeoutMs: this.#timeoutMs,
      });
      const ackedAtMs = clock.nowMs();
      writes.add({ versionstamp, datacentersDurable, clientId, region: this.#region, sentAtMs, ackedAtMs });
      this.#note(sentAtMs, null);
    } catch (thrown) {
      this.#note(sentAtMs, KvorumError.from(thrown).code);
      await this.#poll();
    }
  }

  #note(issuedAtMs: number, code: ErrorCode | null): void {
    const endedAtMs = this.#context.clock.nowMs() - this.#originAtMs;
    this.#samples.push({ issuedAtMs: issuedAtMs - this.#originAtMs, endedAtMs, code });
  }

  /**
   * The primary region may have moved further away. The timeout never shrinks: until the client finds the new leader, the old one forwards
   * its writes, which are slow but available.
   */
  async #poll(): Promise<void> {
    if (this.#options.timeoutMs === null && !this.#isPolling) {
      this.#isPolling = true;
      const { primaryRegion } = await this.#statusPoller.poll(this.#options.failoverTargets?.() ?? []);
      this.#timeoutMs = Math.max(this.#timeoutMs, this.#timeoutMsTo(primaryRegion));
      this.#isPolling = false;
    }
  }
}

const AVAILABILITY_KEY = [PROBE_KEY_PART, "available"] as const;
