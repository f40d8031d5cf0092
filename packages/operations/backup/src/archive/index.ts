// The archiver and the replay of an archive, without any object store or connection.
export { Archiver } from "./archiver.ts";
export type { ArchiveNode } from "./log-sources.ts";
export { parseTarget } from "./parse-target.ts";
export { replay } from "./replay.ts";
export { findTarget } from "./target.ts";
