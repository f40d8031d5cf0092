// The topology of a command that prints no report, where the origin of its latencies would otherwise be stated.
import { loadTopology } from "@kvorum/cluster";
import { describeEstimates, describeLatencyTable, type Topology } from "@kvorum/wan";
import type { CliContext } from "./cli-context.ts";

/** Says on stderr which round-trip times are estimated, or come from the user's table. @throws what loadTopology throws */
export function loadTopologyOption({ directory, stderr }: CliContext, nameOrFile: string): Topology {
  const topology = loadTopology(directory, nameOrFile);
  for (const note of [describeLatencyTable(topology), describeEstimates(topology)].filter((it) => it !== null)) {
    stderr.write(`${note}\n`);
  }
  return topology;
}
