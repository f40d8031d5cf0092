export { AtomicFile, OWNER_ONLY_MODE, READABLE_MODE, writeFileAtomic, writeJsonAtomic } from "./atomic-file.ts";
export { provideBuildTool } from "./build-tool.ts";
export { assertBackup, assertReplaceable, assertText, FILE_BEGINNING_BYTES, isGzip } from "./file-kind.ts";
export { KVORUM_FOLDER } from "./kvorum-folder.ts";
export { requireOutputFolder } from "./output-folder.ts";
export { readTextFile, STDIN_PATHS } from "./text-file.ts";
export { noSuchPlace, writeFailure } from "./write-failure.ts";
