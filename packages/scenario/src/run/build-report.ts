// Builds the report from a run's results. Pure: the same results always give the same report.
import { versions } from "node:process";
import { formatCount } from "@kvorum/drawing";
import type { NodeMeasurements } from "@kvorum/protocol";
import { createLatencyMatrix, type Topology } from "@kvorum/wan";
import type { Expectation } from "../expectation/expectation-schema.ts";
import { type CheckedMetrics, verifyExpectation } from "../expectation/verify-expectation.ts";
import { datacentersDurableMinOf, quorumOf } from "../measurements/cluster-measurements.ts";
import { findSaturation } from "../measurements/find-saturation.ts";
import { trafficOf } from "../measurements/link-sampler.ts";
import { createPrediction } from "../measurements/predict-visibility.ts";
import { regionMetrics, regionRow, type SessionViolations } from "../measurements/region-rows.ts";
import { visibilityOf } from "../measurements/visibility.ts";
import { linksCheck } from "../report/links.ts";
import type { Check, PhaseRow, Report, ReportTopology } from "../report/report.ts";
import type { WorkloadRow } from "../report/trace-schema.ts";
import { PLAY } from "../schema/expectation-checks.ts";
import type { Scenario } from "../schema/scenario-schema.ts";
import { eventsOf, outagesFrom } from "../traces/outages.ts";
import { consistencyCheckOf } from "./consistency-check.ts";
import type { Findings } from "./findings.ts";

/** What the report takes from the run's options. */
export interface ReportSubject {
  readonly scenario: Scenario;
  readonly cluster: { readonly topology: Topology };
  readonly command: string;
  readonly version: string;
}

export function buildReport(subject: ReportSubject, findings: Findings): Report {
  const { scenario, cluster } = subject;
  const figured = metricsOf(subject, findings);
  const matrix = createLatencyMatrix(cluster.topology);
  const rttMs = (a: string, b: string): number => matrix.settings(a, b).rttMs;
  return {
    schemaVersion: 1,
    scenario: scenario.name,
    title: scenario.title ?? scenario.name,
    description: scenario.description ?? "",
    seed: findings.seed,
    mode: findings.mode,
    durationMs: findings.plan.phases.reduce((sum, phase) => sum + (phase.recorded ? phase.durationMs : 0), 0),
    startedAt: findings.startedAt.toISOString(),
    aborted: findings.aborted,
    ...(findings.busy === null ? {} : { busy: findings.busy }),
    versions: { kvorum: subject.version, node: versions.node },
    command: subject.command,
    ...figured,
    consistency: findings.consistency,
    checks: [
      ...expected(scenario.expectations, { report: figured, rttMs, busy: findings.busy }),
      ...runChecks(findings, figured),
    ],
  };
}

/** The parts of a report that expectations refer to. */
type Measured = Pick<
  Report,
  | "topology"
  | "links"
  | "saturation"
  | "regions"
  | "phases"
  | "quorumMs"
  | "durability"
  | "faults"
  | "outages"
  | "failovers"
  | "workloads"
  | "series"
  | "staleGroups"
  | "spaceTimes"
>;

function metricsOf({ scenario, cluster }: ReportSubject, findings: Findings): Measured {
  const { recorder, samples, spaceTimeTraces } = findings;
  const all = windowsOf(findings, () => true);
  const nodes = findings.windows.flatMap(({ measurements }) => measurements);
  const events = eventsOf(nodes, recorder.originAtMs);
  const predict = createPrediction({
    topology: cluster.topology,
    seed: findings.seed,
    writerRegion: scenario.probes.timeToVisible?.writerRegion ?? cluster.topology.primaryRegion,
    leader: findings.statuses.find(({ role }) => role === "leader")?.datacenter ?? null,
  });
  const regions = recorder.regions.map((region) => {
    const breaches = violationsIn(findings, region.region);
    return regionRow({ recorder: region, measurements: all }, { breaches, visibility: visibilityOf(region, predict) });
  });
  return {
    topology: topologyOf(cluster.topology, findings),
    links: linkRows(findings),
    saturation: findSaturation({
      phases: findings.plan.phases,
      intervals: findings.linkIntervals,
      samples,
    }),
    regions,
    phases: phaseRows(findings),
    quorumMs: quorumOf(all).distribution(),
    durability: durabilityOf(findings),
    faults: findings.faults,
    outages: outagesFrom(findings.availability ?? [], {
      region: scenario.probes.availability?.clientRegion ?? cluster.topology.primaryRegion,
      faults: findings.faults,
      events,
    }),
    failovers: findings.failovers,
    workloads: workloadRows(findings),
    series: {
      bucketMs: findings.plan.bucketMs,
      clients: recorder.regions.map(({ region }) => ({ region, points: recorder.seriesOf(region).points })),
      replicas: samples.replicas,
      exposure: samples.exposure,
    },
    staleGroups: spaceTimeTraces.staleGroups,
    spaceTimes: spaceTimeTraces.spaceTimes,
  };
}

/** The nodes' measurements in the selected recorded phases. */
function windowsOf({ windows, plan }: Findings, isMeant: (phase: string) => boolean): readonly NodeMeasurements[] {
  const recorded = new Set(plan.phases.filter((phase) => phase.recorded).map(({ name }) => name));
  return windows
    .filter(({ phase }) => recorded.has(phase) && isMeant(phase))
    .flatMap(({ measurements }) => measurements);
}

function linkRows({ links, linkIntervals, plan }: Findings): Report["links"] {
  const recorded = new Set(plan.phases.filter((phase) => phase.recorded).map(({ name }) => name));
  const traffic = trafficOf(linkIntervals.filter(({ phase }) => recorded.has(phase)));
  return links.map((link) => ({ ...link, ...traffic.find(({ from, to }) => from === link.from && to === link.to) }));
}

function violationsIn({ spaceTimeTraces }: Findings, region: string): SessionViolations {
  const found = spaceTimeTraces.breaches.find((breaches) => breaches.region === region);
  return { readYourWrites: found?.readYourWrites ?? 0, monotonicReads: found?.monotonicReads ?? 0 };
}

function phaseRows(findings: Findings): readonly PhaseRow[] {
  const { plan, recorder } = findings;
  return plan.phases.map(({ name, fromMs, durationMs, recorded }) => ({
    name,
    fromMs,
    toMs: fromMs + durationMs,
    recorded,
    regions: recorded
      ? recorder
          .ofPhase(name)
          .map((region) =>
            regionMetrics({ recorder: region, measurements: windowsOf(findings, (phase) => phase === name) }),
          )
      : [],
    links: recorded ? trafficOf(findings.linkIntervals.filter(({ phase }) => phase === name)) : [],
  }));
}

function durabilityOf({ writes, windows, lost, failovers }: Findings): Report["durability"] {
  const seen = [
    writes.datacentersDurableMin,
    ...windows.map(({ measurements }) => datacentersDurableMinOf(measurements)),
  ].filter((count) => count !== null);
  const certified = new Set(failovers.flatMap(({ certificate }) => certificate?.versionstamps ?? []));
  return {
    acknowledged: writes.count,
    lost: lost.missing.length + lost.duplicates,
    lostUncertified: lost.missing.filter((versionstamp) => !certified.has(versionstamp)).length + lost.duplicates,
    datacentersDurableAtAckMin: seen.length === 0 ? 0 : Math.min(...seen),
  };
}

function workloadRows({ drivers, notes }: Findings): readonly WorkloadRow[] {
  const played = Object.keys(notes.counts).length > 0;
  return [
    ...drivers.map(({ name, kind, region, counts }) => ({ name, kind, region, counts })),
    ...(played ? [{ name: PLAY, kind: PLAY, region: "", counts: notes.counts }] : []),
  ];
}

function topologyOf(topology: Topology, { statuses }: Findings): ReportTopology {
  return {
    name: topology.name,
    primaryRegion: topology.primaryRegion,
    regions: topology.regions.map(({ region }) => ({
      region,
      datacenters: statuses
        .filter((status) => status.region === region)
        .map(({ datacenter, role }) => ({ datacenter, role })),
    })),
  };
}

function expected(expectations: readonly Expectation[], measurements: CheckedMetrics): readonly Check[] {
  return expectations.map((expectation) => verifyExpectation(expectation, measurements));
}

/** What every run must satisfy, whatever its scenario expects. */
function runChecks(findings: Findings, { durability, faults }: Measured): readonly Check[] {
  const { acknowledged, lost, lostUncertified } = durability;
  const failed = faults.filter(({ failure }) => failure !== null);
  const { unrest } = findings;
  const unread =
    findings.lost.unread === 0 ? "" : `; ${findings.lost.unread} were compacted before they could be verified`;
  return [
    {
      name: "durability: every acknowledged write is in the log, or on the certificate of a forced failover",
      ok: lostUncertified === 0,
      detail: `${acknowledged} acknowledged, ${lost} lost, ${lost - lostUncertified} of them certified${unread}`,
    },
    consistencyCheckOf(findings.consistency),
    linksCheck(findings.links, findings),
    {
      name: "replicas: healed and caught up in the end, every eventual read judged",
      ok: unrest.length === 0,
      detail: unrest.length === 0 ? "the replicas converged" : unrest.join("; "),
    },
    ...(faults.length === 0
      ? []
      : [
          {
            name: "timeline: every fault struck",
            ok: failed.length === 0,
            detail:
              failed[0] === undefined ? formatCount(faults.length, "fault") : `${failed[0].kind}: ${failed[0].failure}`,
          },
        ]),
    ...findings.drivers.flatMap(({ checks }) => checks),
    ...findings.notes.checks,
    {
      name: "run: went to its end",
      ok: !findings.aborted,
      detail: findings.aborted ? "stopped early: the results are partial" : "not interrupted",
    },
  ];
}
