// Bytes and utilization of the links between datacenters, from their counters at the start, middle and end of each phase.
import type { Cluster } from "@kvorum/cluster";
import type { LinkCounters } from "@kvorum/wan";
import type { LinkTraffic } from "../report/report.ts";

/** Half of a phase on one directed link. */
export interface LinkInterval extends LinkCounters {
  readonly to: string;
  readonly phase: string;
  readonly half: "first" | "second";
  readonly durationMs: number;
}

export class LinkSampler {
  readonly #cluster: Pick<Cluster, "nodes" | "clock">;
  readonly #previous = new Map<string, LinkCounters & { readonly atMs: number }>();
  readonly #intervals: LinkInterval[] = [];

  constructor(cluster: Pick<Cluster, "nodes" | "clock">) {
    this.#cluster = cluster;
  }

  get intervals(): readonly LinkInterval[] {
    return this.#intervals;
  }

  /**
   * Never rejects: the traffic of a node that does not respond counts toward its next sample.
   * @param ended the interval that ends now; null for the first sample
   */
  async sample(ended: Pick<LinkInterval, "phase" | "half"> | null): Promise<void> {
    const { nodes, clock } = this.#cluster;
    await Promise.allSettled(
      nodes.map(async (node) => {
        const { datacenter: to, inboundLinks } = await node.takeFigures({ reset: false });
        const atMs = clock.nowMs();
        for (const now of inboundLinks) {
          const key = `${now.from} ${to}`;
          const before = this.#previous.get(key);
          this.#previous.set(key, { ...now, atMs });
          if (ended !== null && before !== undefined) {
            this.#intervals.push({ ...ended, to, ...increaseOf(before, now), durationMs: atMs - before.atMs });
          }
        }
      }),
    );
  }
}

/** One row per link that has an interval. */
export function trafficOf(intervals: readonly LinkInterval[]): readonly LinkTraffic[] {
  const byLink = Map.groupBy(intervals, ({ from, to }) => `${from} ${to}`);
  return [...byLink.keys()].toSorted().flatMap((key) => {
    const own = byLink.get(key) ?? [];
    const sum = (field: "bytes" | "busyMs" | "durationMs"): number => own.reduce((all, one) => all + one[field], 0);
    const [first] = own;
    const durationMs = sum("durationMs");
    return first === undefined || durationMs === 0
      ? []
      : {
          from: first.from,
          to: first.to,
          bytes: sum("bytes"),
          bytesPerSecond: Math.round((1_000 * sum("bytes")) / durationMs),
          utilizationPercent: Math.min(100, Math.round((10_000 * sum("busyMs")) / durationMs) / 100),
        };
  });
}

/** The counters of a restarted process begin at zero. */
function increaseOf(before: LinkCounters, now: LinkCounters): LinkCounters {
  return now.bytes < before.bytes
    ? now
    : { ...now, bytes: now.bytes - before.bytes, busyMs: Math.max(0, now.busyMs - before.busyMs) };
}
