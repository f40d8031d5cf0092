// Chooses the regions whose outages a run reports, and the samples from which they are found.
import type { Region } from "@kvorum/base";
import { eventsOf, samplesFromWrites, unobservedPeriodsOf } from "../analysis/outages.ts";
import type { CheckedMetrics } from "../expectation/verify-expectation.ts";
import type { Scenario } from "../schema/scenario-schema.ts";
import { type AvailabilitySample, availabilityTimeoutMs } from "../workload/probes/availability-probe.ts";
import type { Findings } from "./findings.ts";
import type { MetricContext, RegionAvailability } from "./sampling-ports.ts";

/**
 * The metrics of outages are those of the probe's region. Without a probe, they are those of the writers in the region to which a failover
 * was last forced, or else in the primary region, or else in the region that wrote most.
 */
export function availabilityOf(
  { scenario, primaryRegion }: { readonly scenario: Scenario; readonly primaryRegion: Region },
  { availability, writes, recorder, faults, failovers, nodeMeasurements, record, plan }: Findings,
  rttMs: CheckedMetrics["rttMs"],
): Pick<MetricContext, "availability" | "otherAvailability"> {
  const { originAtMs } = recorder;
  const causes = { faults, events: eventsOf(nodeMeasurements, originAtMs) };
  // The load also waits for its last calls, but starts no write meanwhile.
  const lastStartMs = Math.min(plan.totalMs, record.loadEndMs - originAtMs);
  const contextOf = (region: string, own: readonly AvailabilitySample[]): RegionAvailability["context"] => ({
    ...causes,
    region,
    unobserved: unobservedPeriodsOf(own, lastStartMs),
  });
  const forcedTo = failovers.findLast(({ forced }) => forced)?.toRegion;
  const primaryRegions = forcedTo === undefined ? [primaryRegion] : [forcedTo, primaryRegion];
  // A write of the teardown does not end an outage of the load.
  const endAtMs = scenario.teardown === undefined ? Infinity : record.endMs;
  const byRegion = Map.groupBy(
    [...writes.all, ...recorder.failedWrites].filter(({ sentAtMs }) => sentAtMs >= originAtMs && sentAtMs < endAtMs),
    ({ region }): string => region,
  );
  const fromWrites = (region: string): RegionAvailability => {
    const own = (byRegion.get(region) ?? []).map((write) => ({
      issuedAtMs: write.sentAtMs - originAtMs,
      endedAtMs: ("code" in write ? write.failedAtMs : write.ackedAtMs) - originAtMs,
      code: "code" in write ? write.code : null,
    }));
    const timeoutMs = availabilityTimeoutMs(Math.max(...primaryRegions.map((primary) => rttMs(region, primary))));
    return { context: contextOf(region, own), samples: samplesFromWrites(own, causes, timeoutMs) };
  };
  const writing = [...byRegion].sort(([, a], [, b]) => b.length - a.length).map(([region]) => region);
  const measured =
    availability === null
      ? fromWrites(primaryRegions.find((region) => byRegion.has(region)) ?? writing[0] ?? primaryRegion)
      : {
          context: contextOf(scenario.probes.availability?.clientRegion ?? primaryRegion, availability),
          samples: availability,
        };
  return {
    availability: measured,
    otherAvailability:
      forcedTo === undefined
        ? undefined
        : writing.filter((region) => region !== measured.context.region).map(fromWrites),
  };
}
