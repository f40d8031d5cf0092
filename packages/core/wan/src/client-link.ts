// The link between clients in two regions, such as two copies of an application.
import { createLatencyMatrix } from "./latency-matrix.ts";
import type { Topology } from "./topology.ts";
import type { WanModel } from "./wan-model.ts";

/** The model has no links between clients, so one end is a datacenter of its region. */
export function conditionsBetween(
  wan: WanModel,
  topology: Topology,
  { from, to }: { readonly from: string; readonly to: string },
): { readonly oneWayMs: number; readonly partitioned: boolean } {
  const [source, target] = [from, to].map(
    (name) => topology.regions.find(({ region }) => region === name)?.datacenters[0],
  );
  if (source === undefined && target === undefined) {
    const rttMs = wan.enabled ? (createLatencyMatrix(topology).findRttMs(from, to) ?? 0) : 0;
    return { oneWayMs: rttMs / 2, partitioned: false };
  }
  return wan.link({ from: source ?? from, to: target ?? to }).conditions;
}
