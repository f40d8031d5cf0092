// A simulated datacenter as an operator sees it. It measures with a real node's code, so metrics mean the same on every clock.
import { KvorumError } from "@kvorum/base";
import type { ClusterNode, ClusterNodeStatus } from "@kvorum/cluster/portable";
import { Measurements, medianOf, ReadAudit, type VerdictObserver } from "@kvorum/measurements";
import type { LinkMeasurement } from "@kvorum/protocol";
import type { SimDatacenter } from "./sim-datacenter.ts";

/** The metrics of a datacenter, which survive its restarts. */
export interface NodeMetrics {
  readonly measurements: Measurements;
  readonly audit: ReadAudit;
  readonly observer: VerdictObserver;
}

export function createNodeMetrics(options: ConstructorParameters<typeof ReadAudit>[0]): NodeMetrics {
  const measurements = new Measurements(options.clock);
  const audit = new ReadAudit(options);
  return { measurements, audit, observer: observing(measurements, audit) };
}

function observing(measurements: Measurements, audit: ReadAudit): VerdictObserver {
  return {
    journal: measurements.journal,
    quorum: (durationMs) => measurements.quorum(durationMs),
    shipLag: (lagMs) => measurements.shipLag(lagMs),
    durableLag: (lagMs) => measurements.durableLag(lagMs),
    replicationLag: (lagMs) => measurements.replicationLag(lagMs),
    lagUnknown: (entries, lagMsMax) => measurements.lagUnknown(entries, lagMsMax),
    acknowledged: (datacentersDurable) => measurements.acknowledged(datacentersDurable),
    readChecked: (verdict) => {
      measurements.readChecked(verdict);
      audit.readChecked(verdict);
    },
    entryStep: (step, index, atMs) => measurements.entryStep(step, index, atMs),
    event: (name, details) => measurements.event(name, details),
  };
}

/** Responds without network delay. */
export function createNode(
  observed: SimDatacenter,
  all: readonly SimDatacenter[],
  metrics: () => NodeMetrics,
): ClusterNode {
  const { id: datacenter, region } = observed;
  const others = all.filter((other) => other !== observed);
  const mustAnswer = (): ClusterNodeStatus => {
    const { status } = observed;
    if (status === null) {
      throw new KvorumError("unreachable", `${datacenter} does not answer: its process is down or frozen`);
    }
    return status;
  };
  const { machine } = observed;
  const unjudged = (): number => observed.status?.readsUnjudged ?? 0;
  return {
    datacenter,
    region,
    machineLoad: machine && (() => machine.load),
    status: async () => Object.assign(mustAnswer(), { uptimeMs: observed.uptimeMs }),
    takeFigures: async (options) => {
      mustAnswer();
      return { datacenter, region, ...metrics().measurements.take(options), inboundLinks: observed.inboundLinks };
    },
    // The journal responds while the process is down too, so that nothing is unmeasured on virtual time.
    readJournal: async (cursor) =>
      Object.assign(metrics().measurements.journal.page(cursor), { inboundLinks: observed.inboundLinks }),
    traceEntries: async (indexes) => {
      mustAnswer();
      return { datacenter, region, traces: metrics().measurements.trace(indexes) };
    },
    startAudit: async (plan) => metrics().audit.start(plan, { unjudged: unjudged() }),
    takeAudit: async () => metrics().audit.take({ awaitingSinceMs: null, unjudged: unjudged() }),
    readCommits: async function* ({ fromIndex, toIndex }) {
      const { appliedIndex } = mustAnswer();
      for (const commits of observed.commitRecords(fromIndex, toIndex ?? null)) {
        yield { commits, appliedIndex };
      }
    },
    listBranches: async () => {
      mustAnswer();
      return observed.branches;
    },
    measureLinks: (options) => Promise.all(others.map((other) => measureLink({ from: observed, to: other, options }))),
  };
}

async function measureLink({
  from,
  to,
  options,
}: {
  readonly from: SimDatacenter;
  readonly to: SimDatacenter;
  readonly options: { readonly samples: number; readonly timeoutMs: number };
}): Promise<LinkMeasurement> {
  const roundTripsMs = await from.measureLink(to.id, options);
  return {
    from: from.id,
    to: to.id,
    configuredRttMs: from.configuredRttMs(to.id),
    measuredRttMs: medianOf(roundTripsMs),
    samples: roundTripsMs.length,
    roundTripsMs,
  };
}
