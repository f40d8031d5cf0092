// Removes a directory's containers through the engine. Compose would act on one file, and on the user's services in the same project too.

import { wanNetworkOf } from "./compose-file.ts";
import type { DirectoryClusters } from "./directory-clusters.ts";
import { runDocker } from "./docker.ts";

/**
 * Stops the containers gracefully, and removes them with the networks that no other container is attached to.
 * @throws KvorumError unreachable — the engine refuses a step
 */
export async function removeContainers({ containers, foreign, clusters }: DirectoryClusters): Promise<void> {
  // The console and the archiver first, while the cluster still serves them.
  for (const isDatacenter of [false, true]) {
    const names = containers.filter((it) => it.isDatacenter === isDatacenter).map(({ name }) => name);
    await Promise.all(names.map(removeContainer));
  }
  const declared = clusters.flatMap(({ project, topology }) =>
    [...topology.regions.map(({ region }) => region), wanNetworkOf(topology)].map((name) => `${project}_${name}`),
  );
  const own = [...declared, ...containers.map(({ project }) => `${project}_single`)];
  const existing = (await runDocker("network", "ls", "--format", "{{.Name}}")).split("\n");
  // A stopped container could not start again without its network.
  const unused = existing.filter((name) => own.includes(name) && !foreign.some((it) => it.networks.includes(name)));
  if (unused.length > 0) {
    await runDocker("network", "rm", ...unused);
  }
}

/**
 * Deletes the data of all its clusters.
 * @returns the names of the volumes
 * @throws KvorumError unreachable — another container uses one
 */
export async function removeVolumes({ clusters }: DirectoryClusters): Promise<readonly string[]> {
  const volumes = [...new Set(clusters.flatMap((it) => it.volumes))];
  if (volumes.length > 0) {
    await runDocker("volume", "rm", ...volumes);
  }
  return volumes;
}

/** A container of `docker compose run --rm` is removed by the engine when it stops. */
async function removeContainer(name: string): Promise<void> {
  // A paused container takes no signal, and is killed by the removal.
  await runDocker("stop", name).catch(() => {});
  await runDocker("rm", "--force", "--volumes", name).catch(async (error: unknown) => {
    const left = await runDocker("ps", "--all", "--format", "{{.Names}} {{.State}}");
    if (left.split("\n").some((line) => line.startsWith(`${name} `) && !line.endsWith(" removing"))) {
      throw error;
    }
  });
}
