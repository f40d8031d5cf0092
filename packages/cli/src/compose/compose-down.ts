// kvorum compose down: removes this directory's containers of kvorum, and on request their data.
import { counted } from "@kvorum/base";
import {
  isSamePath,
  readComposeDirectory,
  readDirectoryClusters,
  removeContainers,
  removeVolumes,
  requireEngine,
} from "@kvorum/launchers";
import type { CliContext } from "../frame/cli-context.ts";
import type { CommandReport } from "../frame/run-command.ts";
import { noContainersText } from "./compose-ps.ts";
import { regionsOf, uncertainVolumesText } from "./other-regions.ts";

export async function composeDown(
  context: CliContext,
  { volumes: deletesData = false }: { readonly volumes?: boolean },
): Promise<CommandReport> {
  requireEngine(context.directory);
  const directory = readDirectoryClusters(readComposeDirectory(context.directory));
  const { containers, clusters } = directory;
  await removeContainers(directory);
  const deleted = deletesData ? await removeVolumes(directory) : [];
  const withData = clusters.filter(({ volumes }) => volumes.length > 0);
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
