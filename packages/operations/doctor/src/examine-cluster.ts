// Collects the doctor's data from all datacenters in parallel. Read-only; the checks are elsewhere.
import { type DatacenterId, KvorumError } from "@kvorum/base";
import type { ClockOffset, Situation } from "@kvorum/cluster";
import {
  type ClusterRecord,
  type DatacenterRecord,
  describeRecord,
  findNoRoute,
  liveClock,
  locateNodes,
  NodeClocks,
  situationOf,
  withAdmin,
} from "@kvorum/launchers";
import type { LinkMeasurement, NodeStatus } from "@kvorum/protocol";
import { DOCTOR_TIMEOUT_MS } from "./limits.ts";
import { type PortProbe, probeHandshake } from "./probe-port.ts";

/** Pings on each link: enough for a median. */
const DOCTOR_LINK_SAMPLES = 3;

export interface Examination {
  readonly id: string;
  /** The release of the command that examines the cluster. */
  readonly version: string;
  /** Of the same responses as `datacenters`. */
  readonly situation: Situation;
  /** Containers get their clock from the engine, whose machine may be a virtual one. */
  readonly isInContainers?: boolean;
  /** By the wall clock. */
  readonly atMs: number;
  readonly datacenters: readonly Examined[];
}

/** The steps in their order; those after a failure are absent. */
export interface Examined {
  readonly datacenter: DatacenterId;
  readonly probes: readonly PortProbe[];
  readonly status?: NodeStatus;
  readonly clock?: ClockOffset;
  readonly links?: readonly LinkMeasurement[];
  /** A call's failure; a port's failure is in its `Knock`. */
  readonly failure?: KvorumError;
}

/** @param named the value of --cluster */
export async function examineCluster(
  record: ClusterRecord,
  { named, version }: { readonly named: string; readonly version: string },
): Promise<Examination> {
  const atMs = Date.now();
  const [located, datacenters] = await Promise.all([locateNodes(record), Promise.all(record.datacenters.map(examine))]);
  const answers = datacenters.map(({ datacenter, status }) => ({ datacenter, answer: status ?? null }));
  const status = describeRecord(record, located, answers);
  return {
    id: record.id,
    version,
    atMs,
    isInContainers: record.site.kind === "containers",
    datacenters,
    situation: {
      ...situationOf(record, status, named),
      noRoute: await findNoRoute(record, status),
      disconnected: await record.site.findDisconnected?.(record),
    },
  };
}

async function examine(node: DatacenterRecord): Promise<Examined> {
  const [grpc, http] = await Promise.all([probeHandshake(node, node.grpcPort), probeHandshake(node, node.httpPort)]);
  let found: Examined = { datacenter: node.datacenter, probes: [grpc, http] };
  if (grpc.kind === "closed" || grpc.kind === "untrusted") {
    return found;
  }
  try {
    return await withAdmin(node, async (admin) => {
      found = { ...found, status: await admin.getStatus() };
      found = {
        ...found,
        clock: await new NodeClocks(liveClock, { isOneMachine: false }).measure(node.datacenter, admin),
      };
      return {
        ...found,
        links: await admin.measureLinks({ samples: DOCTOR_LINK_SAMPLES, timeoutMs: DOCTOR_TIMEOUT_MS }),
      };
    });
  } catch (error) {
    return { ...found, failure: KvorumError.from(error) };
  }
}
