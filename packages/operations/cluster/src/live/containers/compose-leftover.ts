// The saved faults of containers that no longer exist: `docker compose down` does not remove them.
import { existsSync } from "node:fs";
import { readComposeCluster } from "./compose-cluster.ts";
import { canReachEngine, hasContainers } from "./compose-containers.ts";

/**
 * The state directory, if the project has no containers, not even stopped ones; null also if the engine is unreachable.
 */
export async function findComposeLeftover(): Promise<string | null> {
  const { directory, site } = readComposeCluster();
  if (!existsSync(directory) || !(await canReachEngine(site.project))) {
    return null;
  }
  return (await hasContainers(site.project)) ? null : directory;
}
