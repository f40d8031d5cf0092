// The paths in a Compose file. They are relative, so that the file works in every checkout of the project.
import { dirname, isAbsolute, join, relative, resolve, sep } from "node:path";
import { canonicalPathOf, isSamePath } from "@kvorum/launchers";
import { findStats, KVORUM_DIRECTORY } from "@kvorum/runtime/files";
import { findNamedTopology } from "@kvorum/wan";

interface FileReferences {
  /** kvorum's sources, from which Compose builds the image. */
  readonly buildContext: string;
  readonly topologyFile: string | undefined;
}

/** @param directory of the Compose file */
export function fileReferencesIn(directory: string, topologyFile: string | undefined): FileReferences {
  const base = canonicalPathOf(directory);
  const referenceTo = (target: string): string => {
    const path = (relative(base, target) || ".").replaceAll(sep, "/");
    return path.startsWith(".") || isAbsolute(path) ? path : `./${path}`;
  };
  return {
    buildContext: referenceTo(findInstalledPath(base) ?? canonicalPathOf(KVORUM_DIRECTORY)),
    topologyFile: topologyFile && referenceTo(topologyFile),
  };
}

/** The path of the file that a value of --topology names. A pipe does not count, since it cannot be read again. */
export function findTopologyFile({ directory, named }: Record<"directory" | "named", string>): string | undefined {
  const path = resolve(canonicalPathOf(directory), named);
  return findNamedTopology(named) === undefined && findStats(path)?.isFile() ? path : undefined;
}

/** pnpm and Deno link node_modules/kvorum to a directory whose name changes with the version. */
function findInstalledPath(directory: string): string | undefined {
  const path = join(directory, "node_modules", "kvorum");
  if (!isSamePath(directory, KVORUM_DIRECTORY) && isSamePath(path, KVORUM_DIRECTORY)) {
    return path;
  }
  return dirname(directory) === directory ? undefined : findInstalledPath(dirname(directory));
}
