// Recognizes an engine whose 127.0.0.1 is not this command's. Its healthy containers then look like a cluster that does not respond.
import { once } from "node:events";
import { connect } from "node:net";
import { codeOf, KvorumError, shellWord } from "@kvorum/base";
import { HEALTH_TIMEOUT_MS } from "../limits.ts";
import { type ClusterRecord, type DatacenterRecord, grpcAddressOf } from "../live/cluster-record.ts";
import { type ComposeProject, listHealthyPorts } from "./compose-containers.ts";
import { topologyOptionOf } from "./directory-clusters.ts";

/** Undefined unless every datacenter's port is closed here, although the engine publishes one for a healthy container. */
export async function findOtherLoopback(
  { datacenters, topology }: ClusterRecord,
  compose: ComposeProject,
): Promise<KvorumError | undefined> {
  if (compose.side === "inside" || (await Promise.all(datacenters.map(isClosed))).includes(false)) {
    return undefined;
  }
  const published = await listHealthyPorts(compose).catch((): readonly number[] => []); // There may be no engine.
  const healthy = datacenters.find(({ host, grpcPort }) => host === "127.0.0.1" && published.includes(grpcPort));
  // The container may have started since the first attempt.
  if (healthy === undefined || !(await isClosed(healthy))) {
    return undefined;
  }
  const found = `Docker publishes the healthy ${healthy.datacenter} on ${grpcAddressOf(healthy)}, and nothing listens there`;
  const cause =
    "the engine has another 127.0.0.1 than this command, as with a mounted socket, DOCKER_HOST or docker:dind";
  return new KvorumError("unreachable", `cannot connect to the containers: ${found}; ${cause}`, {
    remedy: [
      `to start a cluster here, without Docker: npx kvorum up --detach --topology ${shellWord(topologyOptionOf(topology) ?? "ITS_TOPOLOGY_FILE")}`,
      `to run a scenario as a service: ${compose.command} run --rm scenario replication-lag`,
      'to run your application as a service, see "Your application in a region" in docs/guides/containers.md',
      "to remove the containers: npx kvorum compose down",
    ].join("\n"),
  });
}

/** Only a refusal counts, since an overloaded node times out. */
async function isClosed({ host, grpcPort }: DatacenterRecord): Promise<boolean> {
  const socket = connect(grpcPort, host);
  try {
    await once(socket, "connect", { signal: AbortSignal.timeout(HEALTH_TIMEOUT_MS) });
    return false;
  } catch (error) {
    return codeOf(error) === "ECONNREFUSED";
  } finally {
    socket.destroy();
  }
}
