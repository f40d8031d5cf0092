// The files of proto/. Each defines one service, and imports no other file.
import { join } from "node:path";
import { fileURLToPath } from "node:url";

export const SERVICE_NAMES = ["Kv", "Replication", "Admin", "Tokens"] as const;

const PROTO_DIRECTORY = fileURLToPath(new URL("../../../../proto/", import.meta.url));

export const PROTO_FILES = SERVICE_NAMES.map(protoFileOf);

/** The file's name within proto/, and its path. */
export function protoFileOf(service: string): { readonly name: string; readonly path: string } {
  const name = `kvorum/v1/${service.toLowerCase()}.proto`;
  return { name, path: join(PROTO_DIRECTORY, name) };
}
