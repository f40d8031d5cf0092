export { AtomicFile, OWNER_ONLY_MODE, READABLE_MODE, writeFileAtomic, writeJsonAtomic } from "./atomic-file.ts";
export { provideBuildTool } from "./build-tool.ts";
export { assertBackup, assertReplaceable, assertText, FILE_BEGINNING_BYTES, isGzip } from "./file-kind.ts";
export { findStats } from "./find-stats.ts";
export { IS_CLONE, KVORUM_DIRECTORY } from "./kvorum-directory.ts";
export { requireOutputDirectory } from "./output-directory.ts";
export {
  isCompressedPath,
  type OutputFile,
  openOutputFile,
  resolveOutputPath,
  resumedPathOf,
  STDOUT_PATH,
  writeChunk,
  writeOutputFile,
} from "./output-file.ts";
export { readTextFile, STDIN_PATHS } from "./text-file.ts";
export { noSuchPlace, writeFailure } from "./write-failure.ts";
