// kvorum compose down: removes this directory's containers of kvorum, and on request their data.
import { existsSync } from "node:fs";
import { counted, KvorumError } from "@kvorum/base";
import {
  type DirectoryClusters,
  findDataOwner,
  forgetDataOwner,
  isSamePath,
  OWN_PROJECT_ADVICE,
  readComposeDirectory,
  readDirectoryClusters,
  recordDataOwner,
  removeContainers,
  removeVolumes,
  requireEngine,
  requireOwnVolumes,
} from "@kvorum/launchers";
import type { CliContext } from "../../frame/cli-context.ts";
import type { CommandReport } from "../../frame/run-command.ts";
import { noContainersText } from "./compose-ps.ts";
import { regionsOf, uncertainVolumesText } from "./other-regions.ts";

export async function composeDown(
  context: CliContext,
  { volumes: deletesData = false }: { readonly volumes?: boolean },
): Promise<CommandReport> {
  requireEngine(context.directory);
  const directory = readDirectoryClusters(readComposeDirectory(context.directory));
  const { containers, clusters } = directory;
  const withData = clusters.filter(({ volumes }) => volumes.length > 0);
  if (deletesData) {
    requireOwnData(directory);
  }
  await removeContainers(directory);
  const deleted = deletesData ? await removeVolumes(directory) : [];
  for (const project of directory.projects) {
    const place = { project, path: directory.path };
    const cluster = withData.find((it) => it.project === project);
    // `docker compose down -v` deletes the data, and leaves the record of its owner.
    if (deletesData && (cluster !== undefined || findDataOwner(place)?.isHere)) {
      await forgetDataOwner(project);
    } else if (cluster !== undefined && cluster.containers.length > 0) {
      await recordDataOwner(place);
    }
  }
  const origin = isSamePath(directory.path, context.directory) ? "" : ` of ${directory.path}`;
  // Next to a line about data, another cluster would seem to be its owner.
  const none = noContainersText(withData.length === 0 ? directory : { ...directory, foreign: [] });
  const lines = [
    containers.length === 0 ? none : `removed ${counted(containers.length, "container")}${origin}`,
    ...withData.map(
      ({ topology, project }) =>
        `${deletesData ? "deleted" : "kept"} the data of ${regionsOf(topology)} in the Compose project ${project}`,
    ),
    ...(deletesData || withData.length === 0 ? [] : ["to delete it: npx kvorum compose down --volumes"]),
    ...(deletesData ? [uncertainVolumesText(directory) ?? []].flat() : []),
  ];
  const kept = deletesData ? [] : withData.flatMap(({ volumes }) => volumes);
  return {
    document: {
      ok: true,
      directory: directory.path,
      containers: containers.map(({ name }) => name),
      deletedVolumes: deleted,
      keptVolumes: kept,
    },
    text: `${lines.join("\n")}\n`,
  };
}

/** @throws KvorumError invalid_config — a cluster was stopped in another directory, or may run in one */
function requireOwnData({ path, clusters }: DirectoryClusters): void {
  for (const cluster of clusters) {
    const { project, containers } = cluster;
    const attempt = `cannot delete the volumes of the Compose project ${project}`;
    requireOwnVolumes(cluster, { path, attempt });
    const owner = findDataOwner({ project, path });
    const unconfirmed = containers.find(
      ({ expectsOwner, directory }) => expectsOwner && !existsSync(directory) && !owner?.startedIn.includes(directory),
    );
    if (unconfirmed !== undefined) {
      const found = `it was started in ${unconfirmed.directory}, which does not exist here and may be another job's checkout`;
      throw new KvorumError("invalid_config", `${attempt}: ${found}`, {
        remedy: `if the cluster is yours: npx kvorum compose down && npx kvorum compose down --volumes\n${OWN_PROJECT_ADVICE}`,
      });
    }
  }
}
