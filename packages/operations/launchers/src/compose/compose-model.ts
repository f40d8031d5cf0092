// What Compose files declare. Compose is asked, because the result depends on .env, COMPOSE_FILE, includes, overrides and the directory's
// name. Only where Compose gives no answer is a printed file read as it stands. compose-directory.ts decides which files are meant.
import { statSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { KvorumError, shellWord } from "@kvorum/base";
import { TOPOLOGY_DEFAULT } from "@kvorum/cluster";
import { readTextFile } from "@kvorum/runtime/files";
import { parseTopology, parseYamlFile, schemaProblems, type Topology, topologyFrom } from "@kvorum/wan";
import { z } from "zod";
import { canonicalPathOf } from "./canonical-path.ts";
import { REPORTS_MOUNT, TOPOLOGY_FILE_KEY } from "./compose-file.ts";
import { type Answer, askProgram } from "./docker.ts";
import { hostOf, type PublishedPort } from "./engine-containers.ts";

export interface ComposeModel {
  readonly project: string;
  /** Of the printed file. */
  readonly directory: string;
  /** The variables that the datacenters share. */
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** By service. */
  readonly ports: ReadonlyMap<string, readonly PublishedPort[]>;
}

const PROGRAMS: readonly string[] = ["docker compose", "docker-compose", "podman-compose"];
/** Compose's exit code for this differs between versions. */
const NO_FILE = /no configuration file provided/;

const configSchema = z.object({
  name: z.string(),
  services: z
    .record(
      z.string(),
      z.object({
        environment: z.record(z.string(), z.string().nullable()).default({}),
        ports: z
          .array(z.object({ host_ip: z.string().optional(), published: z.unknown().optional(), target: z.number() }))
          .default([]),
        volumes: z.array(z.object({ source: z.string().optional(), target: z.string().optional() })).default([]),
      }),
    )
    .default({}),
});
type Config = z.infer<typeof configSchema>;

const fileSchema = z.object({
  name: z.string().optional(),
  [TOPOLOGY_FILE_KEY]: z.string().optional(),
  "x-environment": z.object({ KVORUM_TOPOLOGY: z.string() }),
  services: z.record(z.string(), z.object({ ports: z.array(z.unknown()).default([]) })),
});

/** The project of a plain `docker compose`: undefined if it has no datacenters, and an error if Compose rejects it. */
export function findDefaultModel(
  program: string | undefined,
  directory: string,
): ComposeModel | KvorumError | undefined {
  const config = askCompose(program, directory, []);
  return config instanceof KvorumError ? config : config && modelOf(config, directory);
}

/**
 * The project of `docker compose -f PATH`.
 * @throws KvorumError invalid_config — Compose rejects the file
 */
export function readFileModel(program: string | undefined, path: string): ComposeModel {
  const config = askCompose(program, dirname(path), ["-f", path]);
  if (config instanceof KvorumError) {
    throw config;
  }
  const model = (config && modelOf(config, dirname(path))) ?? parsePrintedFile(path);
  return { ...model, project: config?.name ?? model.project };
}

/** For callers that can continue without the result. */
export function resultOrRefusal<T>(read: () => T): T | KvorumError {
  try {
    return read();
  } catch (error) {
    if (error instanceof KvorumError) {
      return error;
    }
    throw error;
  }
}

export function unlessRefused<T>(result: T | KvorumError): T | undefined {
  return result instanceof KvorumError ? undefined : result;
}

/** @param text the value of KVORUM_TOPOLOGY */
export function topologyOf(text: string = TOPOLOGY_DEFAULT): Topology {
  return text.startsWith("{") ? parseTopology(text, { fileName: "KVORUM_TOPOLOGY" }) : topologyFrom(text);
}

/** The Compose that is installed, if any. */
export function findComposeProgram(directory: string): string | undefined {
  return PROGRAMS.find((program) => askProgram([...program.split(" "), "version"], directory).ok);
}

/** From the environment, else from the directory's .env, without substitutions. */
export function findComposeVariable(
  name: "COMPOSE_PROJECT_NAME" | "COMPOSE_FILE",
  directory: string,
): string | undefined {
  const assignments = new RegExp(`^\\s*(?:export\\s+)?${name}[ \\t]*[=:][ \\t]*["']?([^"'#\\r\\n]*)`, "gm");
  return (
    process.env[name] ||
    [...readIfPossible(join(directory, ".env")).matchAll(assignments)].at(-1)?.[1]?.trim() ||
    undefined
  );
}

/** @returns undefined if Compose is not installed, finds no file or cannot print JSON, and an error if it rejects the project */
function askCompose(
  program: string | undefined,
  directory: string,
  options: readonly string[],
): Config | KvorumError | undefined {
  if (program === undefined) {
    return undefined;
  }
  const ask = (...args: readonly string[]): Answer =>
    askProgram([...program.split(" "), ...options, ...args], directory);
  // A service of an inactive profile may need files that this machine lacks.
  for (const profiles of [["--profile", "*"], []]) {
    const answer = ask(...profiles, "config", "--format", "json");
    if (answer.ok || NO_FILE.test(answer.reason)) {
      return parseConfig(answer.output);
    }
  }
  const { ok, reason } = ask("config");
  return ok || NO_FILE.test(reason)
    ? undefined
    : new KvorumError("invalid_config", `Compose cannot load the project in ${directory}: ${reason}`, {
        remedy: `correct it until this succeeds there: ${[program, ...options.map(shellWord), "config"].join(" ")}`,
      });
}

function parseConfig(text: string): Config | undefined {
  try {
    return configSchema.parse(JSON.parse(text));
  } catch {
    return undefined; // another implementation's format
  }
}

/** Undefined if the project has no datacenter. */
function modelOf({ name, services }: Config, startDirectory: string): ComposeModel | undefined {
  const datacenter = Object.values(services).find(
    ({ environment }) => environment.KVORUM_CLUSTER === "compose" && environment.KVORUM_DATACENTER !== undefined,
  );
  if (datacenter === undefined) {
    return undefined;
  }
  // Compose prints a file that it could load again.
  const literalOf = (text: string | null | undefined): string | undefined => text?.replaceAll("$$", "$");
  const reports = literalOf(services.scenario?.volumes.find(({ target }) => target === REPORTS_MOUNT)?.source);
  const ports = Object.entries(services).map(([service, { ports }]): [string, readonly PublishedPort[]] => [
    service,
    ports.map(({ host_ip, published, target }) => ({ host: hostOf(host_ip), published: Number(published), target })),
  ]);
  return {
    project: name,
    directory: reports === undefined ? startDirectory : canonicalPathOf(dirname(reports)),
    environment: Object.fromEntries(
      Object.entries(datacenter.environment).map(([key, text]) => [key, literalOf(text)]),
    ),
    ports: new Map(ports),
  };
}

export function readIfPossible(path: string): string {
  try {
    return statSync(path).isFile() ? readTextFile(path, path) : "";
  } catch {
    return ""; // Compose could not have read it either
  }
}

/** By the rules of the Compose specification. */
export function projectNameDefault(directory: string): string {
  return basename(directory)
    .toLowerCase()
    .replace(/[^\w-]/g, "")
    .replace(/^[_-]+/, "");
}

/** @throws KvorumError invalid_config — an edit has made it invalid */
export function parsePrintedFile(path: string): ComposeModel & { readonly topologyFile: string | undefined } {
  const file = parseYamlFile(readTextFile(path, path), path);
  const parsed = fileSchema.safeParse(file.value);
  if (!parsed.success) {
    throw file.errorOf(schemaProblems(parsed.error.issues, file.value));
  }
  const directory = dirname(path);
  const { name = projectNameDefault(directory), services, "x-environment": environment } = parsed.data;
  const portOf = (mapping: unknown): PublishedPort => {
    const [target, published, hostIp] = String(mapping).split(":").reverse();
    return { host: hostOf(hostIp), published: Number(published), target: Number(target) };
  };
  return {
    project: findComposeVariable("COMPOSE_PROJECT_NAME", directory) ?? name,
    directory,
    topologyFile: parsed.data[TOPOLOGY_FILE_KEY]?.replaceAll("$$", "$"),
    environment: {
      KVORUM_TOPOLOGY: environment.KVORUM_TOPOLOGY.replaceAll("$$", "$"),
      KVORUM_ACCESS_TOKEN: process.env.KVORUM_ACCESS_TOKEN,
    },
    ports: new Map(Object.entries(services).map(([service, { ports }]) => [service, ports.map(portOf)])),
  };
}
