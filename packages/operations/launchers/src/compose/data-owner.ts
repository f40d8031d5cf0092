// Which directory a Compose cluster belongs to. Two directories of the same name share a Compose project. Only containers record their
// directory, and only by its path, which cannot tell a moved directory from that of another CI job. So the labels of an empty volume keep
// the owner's path and id. A label on the containers would make `docker compose` and `kvorum compose up` recreate each other's.
import { existsSync } from "node:fs";
import { KvorumError } from "@kvorum/base";
import { z } from "zod";
import { findDirectoryId } from "../processes/directory-id.ts";
import { isSamePath } from "./canonical-path.ts";
import { askProgram, runDocker } from "./docker.ts";
import type { Container } from "./engine-containers.ts";

export const OWN_PROJECT_ADVICE = "to give this directory its own project, set COMPOSE_PROJECT_NAME in .env";

const PATH_LABEL = "kvorum.directory";
const ID_LABEL = "kvorum.directory-id";
const STARTED_IN_LABEL = "kvorum.started-in";

const labelsSchema = z.object({
  [PATH_LABEL]: z.string(),
  [ID_LABEL]: z.string().optional(),
  [STARTED_IN_LABEL]: z.string().optional(),
});

interface ProjectInDirectory {
  readonly project: string;
  readonly path: string;
}

export interface DataOwner {
  readonly path: string;
  /** Whether that is the directory that asks. */
  readonly isHere: boolean;
  /** The directories that its containers record. Compose keeps a container, and so its label, after a move. */
  readonly startedIn: readonly string[];
}

/** @throws KvorumError unreachable — the engine refuses */
export async function recordDataOwner(
  { project, path }: ProjectInDirectory,
  containers: readonly Container[] = [],
): Promise<void> {
  await forgetDataOwner(project);
  const labels = Object.entries({
    "com.docker.compose.project": project,
    [PATH_LABEL]: path,
    [ID_LABEL]: findDirectoryId(path) ?? "",
    [STARTED_IN_LABEL]: JSON.stringify([...new Set(containers.map(({ directory }) => directory))]),
  });
  await runDocker("volume", "create", ...labels.flatMap((label) => ["--label", label.join("=")]), volumeOf(project));
}

export async function forgetDataOwner(project: string): Promise<void> {
  await runDocker("volume", "rm", volumeOf(project)).catch(() => {}); // There may be none.
}

/** The same path counts as the same directory, since a CI runner replaces its checkout between jobs. */
export function findDataOwner({ project, path }: ProjectInDirectory): DataOwner | undefined {
  const inspect = ["docker", "volume", "inspect", "--format", "{{json .Labels}}", volumeOf(project)];
  // Without a timeout, since a slow engine must not make a cluster seem to have no owner.
  const { ok, output } = askProgram(inspect, path);
  const labels = labelsSchema.safeParse(ok ? JSON.parse(output.trim() || "null") : null).data;
  if (labels === undefined) {
    return undefined;
  }
  const { [PATH_LABEL]: owner, [ID_LABEL]: id, [STARTED_IN_LABEL]: startedIn = "[]" } = labels;
  // 0.10.0 recorded no id, and let a directory that is gone count as moved here.
  const isMoved = id === undefined ? !existsSync(owner) : id === findDirectoryId(path);
  return { path: owner, isHere: isMoved || isSamePath(owner, path), startedIn: JSON.parse(startedIn) };
}

/**
 * Containers record their own directory, so only a cluster without any depends on the recorded owner.
 * @param attempt begins the message
 * @throws KvorumError invalid_config — the cluster was stopped in another directory
 */
export function requireOwnVolumes(
  { project, containers }: { readonly project: string; readonly containers: readonly Container[] },
  { path, attempt }: Record<"path" | "attempt", string>,
): void {
  const owner = containers.length === 0 ? findDataOwner({ project, path }) : undefined;
  if (owner?.isHere === false) {
    throw new KvorumError("invalid_config", `${attempt}: its data belongs to another directory, ${owner.path}`, {
      remedy: [
        OWN_PROJECT_ADVICE,
        "to use or delete that data, run this command there",
        ...releaseAdvice({ project, path }),
      ].join("\n"),
    });
  }
}

/** The lines of a remedy, if the recorded owner is another directory that cannot be seen from here. Only the user knows what became of it. */
export function releaseAdvice(place: ProjectInDirectory): readonly string[] {
  const owner = findDataOwner(place);
  return owner === undefined || owner.isHere || existsSync(owner.path)
    ? []
    : [
        `if ${owner.path} was deleted or is this checkout, release its cluster: docker volume rm ${volumeOf(place.project)}`,
      ];
}

function volumeOf(project: string): string {
  return `${project}_kvorum-directory`;
}
