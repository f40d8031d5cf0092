// The cluster of docker-compose.yml. Its start writes no record: deploy/compose/cluster.json lists the datacenters'
// addresses, from this machine and from inside the container networks.
import { existsSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseDatacenterId, parseRegion } from "@kvorum/base";
import { KVORUM_DIRECTORY } from "@kvorum/runtime/files";
import { z } from "zod";
import { loadTopology } from "../../topology/load-topology.ts";
import type { ClusterRecord } from "../cluster-record.ts";
import { canReachEngine, hasContainers } from "./compose-containers.ts";
import { ComposeSite } from "./compose-site.ts";

/** Its name for `--cluster`. */
export const COMPOSE_CLUSTER = "compose";
/** That of docker-compose.yml. */
const ACCESS_TOKEN_DEFAULT = "development-only";

const place = z.object({ host: z.string(), grpcPort: z.number().int(), httpPort: z.number().int() });
const fileSchema = z.object({
  id: z.string(),
  seed: z.number().int(),
  topology: z.string(),
  compose: z.object({ project: z.string(), wanNetwork: z.string() }),
  datacenters: z.array(
    place.extend({
      datacenter: z.string().transform(parseDatacenterId),
      region: z.string().transform(parseRegion),
      inside: place,
    }),
  ),
});

/** With the addresses for this side: the service `scenario` sets KVORUM_CLUSTER_SIDE to `inside`. */
export function readComposeCluster(): ClusterRecord & { readonly site: ComposeSite } {
  const side = process.env.KVORUM_CLUSTER_SIDE === "inside" ? "inside" : "outside";
  const directory = join(KVORUM_DIRECTORY, "deploy", "compose");
  const file = fileSchema.parse(JSON.parse(readFileSync(join(directory, "cluster.json"), "utf8")));
  return {
    id: file.id,
    // Holds only the active faults; the data is in the containers.
    directory: join(tmpdir(), `kvorum-compose-${file.compose.project}`),
    keepsData: true,
    startedAtMs: 0,
    launcherPid: null,
    configuration: null,
    settings: {},
    regionPorts: {},
    accessToken: process.env.KVORUM_ACCESS_TOKEN ?? ACCESS_TOKEN_DEFAULT,
    seed: file.seed,
    topology: loadTopology(directory, file.topology),
    datacenters: file.datacenters.map(({ inside, datacenter, region, ...outside }) => ({
      datacenter,
      region,
      ...(side === "inside" ? inside : outside),
    })),
    site: new ComposeSite({ ...file.compose, side }),
  };
}

/**
 * `docker compose down` does not remove the saved faults.
 * @returns their directory, if the project has no containers, not even stopped ones; null also if the engine is unreachable.
 */
export async function findComposeLeftover(): Promise<string | null> {
  const { directory, site } = readComposeCluster();
  if (!existsSync(directory) || !(await canReachEngine(site.project))) {
    return null;
  }
  return (await hasContainers(site.project)) ? null : directory;
}
