// Decides which Compose cluster a command means: that of the nearest directory, up to the project's root, that has kvorum's containers or
// declares them. Every command reads this one result. Containers count without their files, since Compose may be unable to load those, or
// may have been called with options that it does not remember.
import { existsSync } from "node:fs";
import { basename, delimiter, dirname, join, resolve } from "node:path";
import { KvorumError, shellWord } from "@kvorum/base";
import { KVORUM_DIRECTORY } from "@kvorum/runtime/files";
import { parseDocument } from "yaml";
import { ENGINE_LOOKUP_TIMEOUT_MS } from "../limits.ts";
import { isProject } from "../processes/project-address.ts";
import { directoriesUpwards } from "../processes/started-clusters.ts";
import { canonicalPathOf, isSamePath } from "./canonical-path.ts";
import { COMPOSE_FILE_NAME } from "./compose-file.ts";
import {
  type ComposeModel,
  findComposeProgram,
  findComposeVariable,
  findDefaultModel,
  projectNameDefault,
  readFileModel,
  readIfPossible,
  resultOrRefusal,
  unlessRefused,
} from "./compose-model.ts";
import { findDataOwner } from "./data-owner.ts";
import { type Container, listContainers } from "./engine-containers.ts";
import { isPrintedFile, listPrintedFiles, listYamlFiles } from "./printed-file.ts";

/** A refusal is a value here, because `compose down` must work with broken files and with several projects. */
export interface ComposeDirectory {
  /** Canonical. The start directory, if the search found nothing. */
  readonly path: string;
  /** Where a plain `docker compose` loads its files. It differs from `path` only with COMPOSE_FILE. */
  readonly callDirectory: string;
  /** The Compose that is installed. */
  readonly program: string | undefined;
  /** The path of the printed file, which may not exist yet. A refusal if there are several. */
  readonly file: string | KvorumError;
  /** Undefined if no file has datacenters. */
  readonly declared: ComposeModel | KvorumError | undefined;
  /** A refusal if several were started, and the files declare none of them. */
  readonly project: string | KvorumError;
  /** All names under which it may have containers or volumes. */
  readonly projects: readonly string[];
  /** Of every service of a printed file, the newest first. */
  readonly containers: readonly Container[];
  /** The engine's other containers. */
  readonly foreign: readonly Container[];
}

interface Location extends Pick<ComposeDirectory, "path" | "callDirectory"> {
  /** The files of COMPOSE_FILE, if they are the cluster's. */
  readonly namedFiles: readonly string[];
  readonly defaultModel: ComposeModel | KvorumError | undefined;
}

/** In Git, so `compose up` never replaces it. */
export const REPOSITORY_FILE: string = join(KVORUM_DIRECTORY, "docker-compose.yml");
/** In the order in which Compose looks for them. */
const DEFAULT_FILES: readonly string[] = ["compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml"];

/** @param all the engine's containers */
export function readComposeDirectory(
  startDirectory: string,
  all: readonly Container[] = listContainers(startDirectory, ENGINE_LOOKUP_TIMEOUT_MS),
): ComposeDirectory {
  const program = findComposeProgram(startDirectory);
  const ofKvorum = all.filter(({ isKvorum }) => isKvorum);
  const location = locate(canonicalPathOf(startDirectory), program, ofKvorum);
  const { path, callDirectory, namedFiles, defaultModel } = location;
  const fileDirectory = unlessRefused(defaultModel)?.directory ?? path;
  const file = chooseFile(fileDirectory, namedFiles);
  const declared = unlessRefused(defaultModel) ?? findFileModel(program, file) ?? defaultModel;
  const variable = findComposeVariable("COMPOSE_PROJECT_NAME", callDirectory);
  // Only Compose can substitute variables.
  const named = variable?.includes("$") ? unlessRefused(declared)?.project : variable;
  const names = named === undefined ? projectNamesOf(location, { file, declared }) : [named];
  // A directory that does not exist here was moved, is that of the engine's host, or is in another job's container.
  const unseen = ofKvorum.filter((it) => names.includes(it.project) && !existsSync(it.directory));
  const ofOthers = [...new Set(unseen.map(({ project }) => project))].filter(
    (project) => findDataOwner({ project, path })?.isHere === false,
  );
  const containers = ofKvorum.filter((it) => {
    const isHere = [path, fileDirectory].some((here) => isSamePath(here, it.directory));
    return names.includes(it.project)
      ? isHere || (unseen.includes(it) && !ofOthers.includes(it.project))
      : isHere && named === undefined && (namedFiles.length === 0 || isFromFiles(it, namedFiles));
  });
  return {
    path,
    callDirectory,
    program,
    file,
    declared,
    project: chooseProject(path, names, containers),
    projects: [...new Set([...containers.map(({ project }) => project), ...names])],
    containers,
    foreign: all.filter((it) => !containers.includes(it)),
  };
}

/**
 * For commands that connect. A project without Git and without a cluster may use one of a directory above it. That directory may be
 * unrelated, such as the home directory, so the project's `compose up` and `compose down` leave its cluster alone.
 */
export function readReachableDirectory(startDirectory: string, all: readonly Container[]): ComposeDirectory {
  const own = readComposeDirectory(startDirectory, all);
  const [above] = pathAboveProject(canonicalPathOf(startDirectory));
  return above === undefined || own.declared !== undefined || own.containers.length > 0
    ? own
    : readComposeDirectory(above, all);
}

/** Whether it has datacenters. Commands that did not ask for Compose call this, so it starts no program without a reason. */
export function hasComposeCluster(startDirectory: string): boolean {
  const start = canonicalPathOf(startDirectory);
  const mayHaveFile = [...searchPathOf(start), ...pathAboveProject(start)].some(
    (it) => listYamlFiles(it).length > 0 || namedFilesIn(it).length > 0,
  );
  const all = mayHaveFile ? listContainers(startDirectory, ENGINE_LOOKUP_TIMEOUT_MS) : [];
  return (
    all.some((it) => it.isDatacenter) &&
    readReachableDirectory(startDirectory, all).containers.some((it) => it.isDatacenter)
  );
}

/** Whether `compose up` has written its file for this directory. Starts no program. */
export function hasComposeFile(startDirectory: string): boolean {
  return existsSync(join(locate(canonicalPathOf(startDirectory), undefined, []).path, COMPOSE_FILE_NAME));
}

/** @throws the refusal that a field of ComposeDirectory holds */
export function mustResolve<T>(field: T | KvorumError): T {
  if (field instanceof KvorumError) {
    throw field;
  }
  return field;
}

/** Up to the root of the Git checkout; without one, up to the outermost package, which is the root of a workspace. */
function searchPathOf(start: string): readonly string[] {
  const upwards = directoriesUpwards(start);
  const root = upwards.find((it) => existsSync(join(it, ".git"))) ?? upwards.findLast(isProject);
  return root === undefined ? upwards : upwards.slice(0, upwards.indexOf(root) + 1);
}

/** Empty in a Git checkout. */
function pathAboveProject(start: string): readonly string[] {
  const searched = searchPathOf(start);
  return searched.some((it) => existsSync(join(it, ".git"))) ? [] : directoriesUpwards(start).slice(searched.length);
}

function locate(start: string, program: string | undefined, containers: readonly Container[]): Location {
  const startedIn = (path: string): readonly Container[] => containers.filter((it) => isSamePath(it.directory, path));
  let refusal: KvorumError | undefined;
  for (const directory of searchPathOf(start)) {
    const namedFiles = namedFilesIn(directory);
    // During `kvorum compose > compose.kvorum.yaml`, that file is empty.
    const hasFile = listPrintedFiles(directory).length > 0 || existsSync(join(directory, COMPOSE_FILE_NAME));
    const isLoadable = hasFile || namedFiles.length > 0 || hasDefaultFile(directory);
    const defaultModel = isLoadable ? findDefaultModel(program, directory) : undefined;
    const model = unlessRefused(defaultModel);
    if (namedFiles[0] !== undefined) {
      const path = canonicalPathOf(dirname(namedFiles[0]));
      if (
        model !== undefined ||
        namedFiles.some(isPrintedFile) ||
        startedIn(path).some((it) => isFromFiles(it, namedFiles))
      ) {
        return { path, callDirectory: directory, namedFiles, defaultModel };
      }
    }
    // Compose searches the parents too. A parent's project counts here only if it includes this directory's file.
    const loadedIn = directoriesUpwards(directory).find(hasDefaultFile) ?? directory;
    if (model !== undefined && (loadedIn === directory || isSamePath(model.directory, directory))) {
      return { path: loadedIn, callDirectory: loadedIn, namedFiles: [], defaultModel };
    }
    refusal ??= defaultModel instanceof KvorumError ? defaultModel : undefined;
    if (hasFile || startedIn(directory).length > 0) {
      return { path: directory, callDirectory: directory, namedFiles: [], defaultModel: refusal };
    }
  }
  return { path: start, callDirectory: start, namedFiles: [], defaultModel: refusal };
}

function hasDefaultFile(directory: string): boolean {
  return DEFAULT_FILES.some((name) => existsSync(join(directory, name)));
}

function namedFilesIn(directory: string): readonly string[] {
  const names = findComposeVariable("COMPOSE_FILE", directory)?.split(delimiter) ?? [];
  return names.map((name) => resolve(directory, name));
}

/** By name, since podman-compose records relative paths. */
function isFromFiles({ files }: Container, [first = ""]: readonly string[]): boolean {
  return files.some((it) => basename(it) === basename(first));
}

function chooseFile(directory: string, namedFiles: readonly string[]): ComposeDirectory["file"] {
  const named = namedFiles.find(isPrintedFile);
  if (named !== undefined) {
    return named;
  }
  const names = listPrintedFiles(directory);
  const usual = [COMPOSE_FILE_NAME, ...DEFAULT_FILES].find((name) => names.includes(name));
  return usual === undefined && names.length > 1
    ? new KvorumError("invalid_argument", `${directory} has several Compose files of kvorum: ${names.join(", ")}`, {
        remedy: `set COMPOSE_FILE to the one to use, or rename it to ${COMPOSE_FILE_NAME}`,
      })
    : join(directory, usual ?? names[0] ?? COMPOSE_FILE_NAME);
}

function findFileModel(program: string | undefined, file: ComposeDirectory["file"]): ComposeDirectory["declared"] {
  return resultOrRefusal(() => {
    const path = mustResolve(file);
    return isPrintedFile(path) ? readFileModel(program, path) : undefined;
  });
}

/** The project of a file that includes the printed one, and that of `docker compose -f FILE`. */
function projectNamesOf(
  { path, defaultModel }: Location,
  { file, declared }: Pick<ComposeDirectory, "file" | "declared">,
): readonly string[] {
  // Compose cannot load the including file while the printed one is missing or empty.
  const fileName = basename(unlessRefused(file) ?? COMPOSE_FILE_NAME);
  const includer = DEFAULT_FILES.map((name) => readIfPossible(join(path, name))).find((text) =>
    text.includes(fileName),
  );
  const names = [
    unlessRefused(defaultModel)?.project ?? findWrittenName(includer ?? ""),
    unlessRefused(declared)?.project,
    projectNameDefault(path),
  ];
  return names.filter((name) => name !== undefined);
}

/** Errors elsewhere in the file, and Compose's own tags such as `!reset`, do not matter. Only Compose can substitute variables. */
function findWrittenName(text: string): string | undefined {
  const name = parseDocument(text, { schema: "failsafe" }).get("name");
  return typeof name === "string" && /^[\w-]+$/.test(name) ? name : undefined;
}

function chooseProject(
  path: string,
  [declared = ""]: readonly string[],
  containers: readonly Container[],
): ComposeDirectory["project"] {
  const started = [...new Set(containers.filter((it) => it.isDatacenter).map(({ project }) => project))].sort();
  if (started.includes(declared)) {
    return declared;
  }
  return started.length <= 1
    ? (started[0] ?? declared)
    : new KvorumError("cluster_not_found", `several Compose clusters were started in ${path}: ${started.join(", ")}`, {
        remedy: started.map((it) => `to use ${it}: export COMPOSE_PROJECT_NAME=${shellWord(it)}`).join("\n"),
      });
}
