// The simulated cluster of one run, with the trace and the probes of everything that happens in it.
import type { DatacenterId } from "@kvorum/base";
import { drawOne } from "@kvorum/cluster";
import type { Operation } from "@kvorum/kv";
import type { VerdictObserver } from "@kvorum/measurements";
import type { MessagePart, PeerMessage, ReplicaSettings } from "@kvorum/replica";
import { SILENT_OBSERVER } from "@kvorum/replica";
import {
  type ClockSettings,
  type ClusterListener,
  createSimFileDisk,
  SimCluster,
  VirtualTime,
} from "@kvorum/sim-cluster";
import type { Topology } from "@kvorum/wan";
import { LOG_FILE_BYTES_CHOICES } from "../limits.ts";
import { Probes } from "../trace/probes.ts";
import { Trace } from "../trace/trace.ts";
import type { OnViolation } from "../trace/violation.ts";
import { checkDurability } from "./durable-log.ts";
import { ForwardRateChecker } from "./forward-rate.ts";

/** Flushes take half to one and a half times their usual time, so that they complete in varying order. */
const FLUSH_JITTER_SHARE = 0.5;

export interface WorldOptions {
  readonly seed: number;
  readonly topology: Topology;
  /** By datacenter; the others have exact clocks. */
  readonly clocks: Readonly<Record<string, ClockSettings>>;
  readonly settings: ReplicaSettings;
}

export class SimulatedWorld {
  readonly time = new VirtualTime({ isManual: true });
  readonly timeline = this.time.clock.timeline;
  readonly trace = new Trace();
  readonly probes = new Probes();
  readonly cluster: SimCluster;
  /** If set, a node that starts uses this size of log files instead of the one that its disk drew. */
  logFileBytes: number | null = null;
  /** By commit id: whether its client has a response to the last attempt. */
  readonly #isAnswered = new Map<string, boolean>();

  constructor(
    { seed, topology, clocks, settings }: WorldOptions,
    checks: Pick<ClusterListener, "sent" | "dying" | "failed" | "requested" | "responded">,
    onViolation: OnViolation,
  ) {
    const forwardRate = new ForwardRateChecker(onViolation);
    this.cluster = new SimCluster({
      seed,
      topology,
      clocks,
      settings,
      time: this.time,
      flushJitterShare: FLUSH_JITTER_SHARE,
      createDisk: (options) => {
        const drawnBytes = drawOne(options.random.stream("file size"), LOG_FILE_BYTES_CHOICES);
        const fileBytes = (): number => this.logFileBytes ?? drawnBytes;
        const disk = createSimFileDisk({ ...options, fileBytes, onLogEvent: (event) => this.probes.hit(event) });
        return checkDurability(disk, (loss) =>
          onViolation({ judge: "durable-log", message: `${options.datacenter} ${loss}` }),
        );
      },
      observerOf: (id) => this.#observerOf(id),
      listener: {
        ...checks,
        sent: (from, to, message) => {
          checks.sent?.(from, to, message);
          forwardRate.sent(from, message, this.timeline.nowMs);
        },
        received: (from, to, message) => this.record(to, kindOf(message), from),
        requested: (client, to, operation) => {
          checks.requested?.(client, to, operation);
          this.record(client, operation.kind, to);
          this.#countRetries(operation, { isResponse: false });
        },
        responded: (client, operation, outcome) => {
          checks.responded?.(client, operation, outcome);
          this.record(client, `${operation.kind}_answer`, outcome.kind === "failed" ? outcome.code : outcome.kind);
          this.#countRetries(operation, { isResponse: true });
        },
      },
    });
  }

  /** Adds an event to the trace. */
  record(who: string, what: string, detail = ""): void {
    this.trace.record(this.timeline.nowMs, who, what, detail);
  }

  #countRetries(operation: Operation, { isResponse }: { readonly isResponse: boolean }): void {
    if (operation.kind !== "commit" || operation.write.commitId === null) {
      return;
    }
    const { clientId, sequence } = operation.write.commitId;
    const id = `${clientId}/${sequence}`;
    if (!isResponse && this.#isAnswered.has(id)) {
      this.probes.hit(this.#isAnswered.get(id) ? "commit_retried" : "commit_retried_unknown");
    }
    this.#isAnswered.set(id, isResponse);
  }

  #observerOf(id: DatacenterId): VerdictObserver {
    return {
      ...SILENT_OBSERVER,
      lagUnknown: () => this.probes.hit("lag_unknown"),
      readChecked: (verdict) => (verdict.stalenessMs > 0 ? this.probes.hit("stale_read") : undefined),
      event: (name, details) => {
        this.probes.hit(name);
        this.record(id, name, JSON.stringify(details));
      },
    };
  }
}

function kindOf(message: PeerMessage | MessagePart): string {
  return message.kind === "raft" ? message.message.kind : message.kind;
}
