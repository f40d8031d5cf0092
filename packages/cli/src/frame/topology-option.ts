// The topology of a command that prints no report, where the origin of its latencies would otherwise be stated.
import { loadTopology } from "@kvorum/cluster";
import { describeLatencyTable, describeRoundTrips, roundTripsOf, type Topology } from "@kvorum/wan";
import type { CliContext } from "./cli-context.ts";

/**
 * Says on stderr where the round-trip times come from.
 * @param options.wan false if no delay is emulated, so that the times do not matter
 * @throws what loadTopology throws
 */
export function loadTopologyOption(
  { directory, stderr }: CliContext,
  nameOrFile: string,
  { wan = true }: { readonly wan?: boolean } = {},
): Topology {
  const topology = loadTopology(directory, nameOrFile);
  const notes = wan ? [describeLatencyTable(topology), describeRoundTrips(roundTripsOf(topology))] : [];
  for (const note of notes.filter(Boolean)) {
    stderr.write(`${note}\n`);
  }
  return topology;
}
