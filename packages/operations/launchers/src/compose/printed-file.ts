// Recognizes the files that `kvorum compose` printed, and reads what `kvorum compose up` needs to print one again.
import { existsSync, readdirSync } from "node:fs";
import { dirname, join, relative, resolve } from "node:path";
import { KvorumError } from "@kvorum/base";
import { readTextFile } from "@kvorum/runtime/files";
import type { Topology } from "@kvorum/wan";
import { CONSOLE_SERVICE, CONTAINER_PORTS, isUnedited, portOffsetsOf } from "./compose-file.ts";
import { parsePrintedFile, readIfPossible, topologyOf } from "./compose-model.ts";

export interface PrintedFile {
  /** As the user's shell finds it. */
  readonly path: string;
  readonly topology: Topology;
  /** As for ComposeFileOptions. */
  readonly isEmbedded: boolean;
  /** Absolute. Undefined if the topology came from no file, or 0.9.0 or earlier printed it. */
  readonly topologyFile: string | undefined;
  readonly portOffset: number;
  readonly isUnedited: boolean;
  readonly hasConsole: boolean;
}

/** Tells kvorum's Compose file from the application's own. */
const OWN_FILE = /^x-environment: &environment\s+KVORUM_CLUSTER: compose\s/m;

export function isPrintedFile(path: string): boolean {
  return OWN_FILE.test(readIfPossible(path));
}

/** @returns their names */
export function listPrintedFiles(directory: string): readonly string[] {
  return listYamlFiles(directory).filter((name) => isPrintedFile(join(directory, name)));
}

export function listYamlFiles(directory: string): readonly string[] {
  try {
    return readdirSync(directory).filter((name) => /\.ya?ml$/.test(name));
  } catch {
    return []; // a parent directory need not be readable
  }
}

/**
 * @returns undefined if it is missing or empty
 * @throws KvorumError invalid_argument — kvorum did not print it
 */
export function findPrintedFile(path: string, startDirectory: string): PrintedFile | undefined {
  const text = existsSync(path) ? readTextFile(path, path) : "";
  if (!OWN_FILE.test(text)) {
    // A failed `kvorum compose > FILE` leaves an empty one.
    if (text.trim() !== "") {
      throw new KvorumError("invalid_argument", `cannot write ${path}: it exists, and kvorum did not print it`, {
        remedy: "rename that file",
      });
    }
    return undefined;
  }
  const { environment, ports, topologyFile } = parsePrintedFile(path);
  const reference = environment.KVORUM_TOPOLOGY ?? "";
  const isEmbedded = reference.startsWith("{");
  // In the file's order of fields, so that it is printed as the same text again. Otherwise Compose would recreate the containers.
  const topology: Topology = { ...(isEmbedded && isUnedited(text) && JSON.parse(reference)), ...topologyOf(reference) };
  const [[datacenter, offset] = ["", 0]] = portOffsetsOf(topology, 0);
  const grpc = ports.get(datacenter)?.find(({ target }) => target === CONTAINER_PORTS.grpcPort);
  return {
    path: relative(startDirectory, path),
    topology,
    isEmbedded,
    topologyFile: topologyFile && resolve(dirname(path), topologyFile),
    portOffset: grpc?.published ? grpc.published - grpc.target - offset : 0,
    isUnedited: isUnedited(text),
    hasConsole: ports.has(CONSOLE_SERVICE),
  };
}
