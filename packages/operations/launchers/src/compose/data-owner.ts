// Which directory the volumes of a stopped cluster belong to. Two directories of the same name share a Compose project, and only
// containers record their directory. So the label of an empty volume keeps it while there are none.
import { existsSync } from "node:fs";
import { isSamePath } from "./canonical-path.ts";
import { runDocker } from "./docker.ts";

const DIRECTORY_LABEL = "kvorum.directory";

interface ProjectInDirectory {
  readonly project: string;
  readonly path: string;
}

/** @throws KvorumError unreachable — the engine refuses */
export async function recordDataOwner({ project, path }: ProjectInDirectory): Promise<void> {
  await forgetDataOwner(project);
  const labels = [`com.docker.compose.project=${project}`, `${DIRECTORY_LABEL}=${path}`];
  await runDocker("volume", "create", ...labels.flatMap((label) => ["--label", label]), volumeOf(project));
}

export async function forgetDataOwner(project: string): Promise<void> {
  await runDocker("volume", "rm", volumeOf(project)).catch(() => {}); // Usually there is none.
}

/** Null also if the recorded directory is gone, since it may have been moved here. */
export async function findOtherDataOwner({ project, path }: ProjectInDirectory): Promise<string | null> {
  const format = `{{index .Labels "${DIRECTORY_LABEL}"}}`;
  const owner = (await runDocker("volume", "inspect", "--format", format, volumeOf(project)).catch(() => "")).trim();
  return existsSync(owner) && !isSamePath(owner, path) ? owner : null;
}

function volumeOf(project: string): string {
  return `${project}_kvorum-directory`;
}
