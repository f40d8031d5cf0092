// Measures scheduling delay, how late a sleeping process wakes, and estimates what it adds to an operation.
//
// An operation waits for several wake-ups, of the runner and of nodes. The estimate starts such an operation at a random moment, and
// draws each delay from the samples that follow that moment, because a burst of load delays every wake-up during it.
// It does not cover time in the kernel, in Docker's port proxy or on a shared disk.
import { countBefore, createPrng, formatMs } from "@kvorum/base";
import type { ClusterClock } from "@kvorum/cluster";
import { type Distribution, DurationHistogram, SCHEDULING_SAMPLE_INTERVAL_MS } from "@kvorum/measurements";
import type { Scheduling } from "@kvorum/report";
import { findCoarseTimerTickMs } from "@kvorum/runtime";
import { BUSY_WAKE_DELAY_MS } from "../limits.ts";
import type { PlacedPhase } from "../run-plan.ts";

/**
 * The event loop iterations that an operation waits for. The runner starts it and takes the response. A node reads the request, ends its
 * emulated delay, serves it, ends the response's delay and writes it. Replication takes as many again.
 */
const WAKE_UPS = { local: { runner: 2, nodes: 5 }, replicated: { runner: 2, nodes: 10 } } as const;
/** Sums from which the added delay is estimated: ten lie beyond the highest percentile of a report. */
const SCHEDULING_DRAWS = 10_000;
/** A wake-up's delay is drawn from this many consecutive samples. They span 250 ms, the precision of a node's sample times. */
const SCHEDULING_WINDOW_SAMPLES = 5;

/** A wake-up that was due at `atMs`, since the start of the load. */
interface Sample {
  readonly atMs: number;
  readonly delayMs: number;
}

export class SchedulingDelays {
  readonly #findRecordedMs: () => number | null;
  /** By datacenter; null is the runner. */
  readonly #samples = new Map<string | null, Sample[]>();

  /** @param findRecordedMs the time since the start of the load; null outside the recorded phases */
  constructor(findRecordedMs: () => number | null) {
    this.#findRecordedMs = findRecordedMs;
  }

  /**
   * @param datacenter null for the runner
   * @param delaysMs of consecutive timers, the last of which has just fired
   */
  add(datacenter: string | null, delaysMs: readonly number[]): void {
    const nowMs = this.#findRecordedMs();
    if (nowMs === null || delaysMs.length === 0) {
      return;
    }
    const samples = this.#samples.get(datacenter) ?? [];
    let firedAtMs = delaysMs.reduce((atMs, delayMs) => atMs - SCHEDULING_SAMPLE_INTERVAL_MS - delayMs, nowMs);
    for (const delayMs of delaysMs) {
      firedAtMs += SCHEDULING_SAMPLE_INTERVAL_MS + delayMs;
      // A long delay also kept the next samples from being taken (coordinated omission).
      for (let restMs = Math.max(0, delayMs); restMs >= 0; restMs -= SCHEDULING_SAMPLE_INTERVAL_MS) {
        samples.push({ atMs: Math.max(firedAtMs - restMs, samples.at(-1)?.atMs ?? 0), delayMs: restMs });
      }
    }
    this.#samples.set(datacenter, samples);
  }

  /** Samples this process until `signal` is aborted. The runner's own work counts too, since it is not the cluster's. */
  async run(clock: ClusterClock, signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      const dueAtMs = clock.nowMs() + SCHEDULING_SAMPLE_INTERVAL_MS;
      await clock.sleepUntil(dueAtMs, signal);
      this.add(null, signal.aborted ? [] : [clock.nowMs() - dueAtMs]);
    }
  }

  /**
   * Of one phase, or else of the whole run.
   * @param nearest the datacenters of one region, to estimate the delay of that region's eventual reads
   */
  summarize(
    { fromMs, durationMs }: Pick<PlacedPhase, "fromMs" | "durationMs"> = WHOLE_RUN,
    nearest: readonly string[] = [],
  ): Scheduling {
    const within = (samples: readonly Sample[]): readonly Sample[] =>
      samples.filter(({ atMs }) => fromMs <= atMs && atMs < fromMs + durationMs);
    const meanMs = (samples: readonly Sample[]): number =>
      within(samples).reduce((sum, { delayMs }, _, { length }) => sum + delayMs / length, 0);
    const runner = this.#samples.get(null) ?? [];
    const nodes = [...this.#samples].filter(([datacenter]) => datacenter !== null).map(([, samples]) => samples);
    const starts = within([runner, ...nodes].flat());
    const random = createPrng(0, "scheduling");
    const pickIndex = (count: number): number => Math.floor(random.float() * count);
    const wake = (samples: readonly Sample[], count: number, startMs: number): number => {
      let nowMs = startMs;
      for (let i = 0; i < count; i++) {
        const next = countBefore(samples, ({ atMs }) => atMs < nowMs);
        const first = Math.max(0, Math.min(next, samples.length - SCHEDULING_WINDOW_SAMPLES));
        nowMs += samples[first + pickIndex(Math.min(SCHEDULING_WINDOW_SAMPLES, samples.length))]?.delayMs ?? 0;
      }
      return nowMs;
    };
    const added = (path: keyof typeof WAKE_UPS, serving: readonly (readonly Sample[])[]): Distribution =>
      distributionOf(
        Array.from({ length: SCHEDULING_DRAWS }, () => {
          const startMs = starts[pickIndex(starts.length)]?.atMs ?? fromMs;
          const node = serving[pickIndex(serving.length)] ?? [];
          return wake(node, WAKE_UPS[path].nodes, wake(runner, WAKE_UPS[path].runner, startMs)) - startMs;
        }),
      );
    // A fair scheduler delays the busiest process most. That is normally the leader, which every replicated operation passes.
    // Within a region it is the node that serves the reads.
    const mostDelayed = (among: typeof nodes): typeof nodes =>
      among.toSorted((a, b) => meanMs(b) - meanMs(a)).slice(0, 1);
    const ofRegion = nearest.map((datacenter) => this.#samples.get(datacenter)).filter((it) => it !== undefined);
    return {
      runnerMs: distributionOf(within(runner).map(({ delayMs }) => delayMs)),
      nodesMs: distributionOf(within(nodes.flat()).map(({ delayMs }) => delayMs)),
      addedMs: {
        local: added("local", ofRegion.length > 0 ? mostDelayed(ofRegion) : nodes),
        replicated: added("replicated", mostDelayed(nodes)),
      },
    };
  }
}

const WHOLE_RUN = { fromMs: 0, durationMs: Infinity } as const;

/** Why the run's latencies are unreliable as a whole; null if the machine was not busy. */
export function findBusyReason({ runnerMs, nodesMs }: Scheduling): string | null {
  const delayMs = Math.max(runnerMs.p90, nodesMs.p90);
  if (delayMs < BUSY_WAKE_DELAY_MS) {
    return null;
  }
  const tickMs = findCoarseTimerTickMs();
  return tickMs !== null
    ? `this machine's timers have a resolution of ${formatMs(tickMs)}`
    : `this machine was busy (10 % of its timers were ${formatMs(delayMs)} late or more)`;
}

function distributionOf(samplesMs: readonly number[]): Distribution {
  const histogram = new DurationHistogram();
  for (const sampleMs of samplesMs) {
    histogram.record(sampleMs);
  }
  return histogram.distribution();
}
