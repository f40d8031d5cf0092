// Parses the files of proto/. The build replaces this module with its results, since parsing would slow every start.
import { readFileSync } from "node:fs";
import protobuf from "protobufjs";
import { protoFileOf } from "./proto-files.ts";

export function readSchema(service: string): protobuf.INamespace {
  return protobuf.parse(readFileSync(protoFileOf(service).path, "utf8")).root.toJSON();
}
