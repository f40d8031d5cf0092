// The part of @kvorum/embedded that commands load on demand. A dynamic import of the whole package would put all of it into one chunk
// of the build, and so the simulator and its libraries into every application that bundles `openKv`.
export { inspectFolderQueue, openFolderStore, readFolderState, storeFolderOf } from "@kvorum/embedded";
