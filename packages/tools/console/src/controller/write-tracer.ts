// Publishes a write's trace once all replicas have applied it. If a region lags, a partial trace is published first.
import type { Cluster, ClusterStatus } from "@kvorum/cluster";
import { type Acknowledgement, indexOf, spaceTimeOf } from "@kvorum/scenario";
import { isLost, type LostRange } from "../protocol/key-version.ts";
import type { Event } from "../protocol/update.ts";
import { TRACED_WRITES_MAX } from "./limits.ts";
import { traceWrite } from "./write-path.ts";

/** After this, a partial trace is published: a region may be partitioned for long. */
const PARTIAL_TRACE_AFTER_MS = 3_000;

interface Followed {
  readonly id: number;
  readonly write: Acknowledgement;
  isReported: boolean;
}

export interface WriteTracerOptions {
  readonly cluster: Cluster;
  /** The origin of reported times. */
  readonly originAtMs: number;
  readonly onEvent: (event: Event) => void;
}

export class WriteTracer {
  readonly #options: WriteTracerOptions;
  #followed: readonly Followed[] = [];

  constructor(options: WriteTracerOptions) {
    this.#options = options;
  }

  /** @param id the id of the write action */
  follow(id: number, write: Acknowledgement): void {
    this.#followed = [...this.#followed, { id, write, isReported: false }].slice(-TRACED_WRITES_MAX);
  }

  /** Publishes the traces that the nodes' status shows to be complete. */
  poll(status: ClusterStatus, lost: readonly LostRange[]): void {
    // Another entry takes the index of a lost write.
    this.#followed = this.#followed.filter(({ write }) => !isLost(write.versionstamp, lost));
    const nowMs = this.#options.cluster.clock.nowMs();
    const arrived = this.#followed.filter(({ write }) => isEverywhere(write, status));
    const late = this.#followed.filter(
      (one) => !one.isReported && !arrived.includes(one) && nowMs - one.write.ackedAtMs > PARTIAL_TRACE_AFTER_MS,
    );
    this.#followed = this.#followed.filter((one) => !arrived.includes(one));
    for (const one of [...arrived, ...late]) {
      one.isReported = true;
      void this.#tell(one, status);
    }
  }

  async #tell({ id, write }: Followed, { configuration }: ClusterStatus): Promise<void> {
    const { cluster, originAtMs, onEvent } = this.#options;
    const traces = await traceWrite(cluster, write);
    const { voters } = configuration;
    const spaceTime = spaceTimeOf({ write, traces }, { topology: cluster.topology, voters, originAtMs });
    onEvent({ kind: "trace", id, atMs: cluster.clock.nowMs() - originAtMs, spaceTime });
  }
}

/** A node that is down does not delay a trace. */
function isEverywhere({ versionstamp }: Acknowledgement, { datacenters }: ClusterStatus): boolean {
  const index = indexOf(versionstamp);
  return datacenters.every(({ node }) => node === null || node.appliedIndex >= index);
}
