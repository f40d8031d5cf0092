export { isBootTime, isThisBoot, readBootId, readKernelBootId } from "./boot-id.ts";
export {
  CONTROL_DIRECTORY_VARIABLE,
  type ControlSignal,
  clearControlFiles,
  isPausedByFile,
  obeyControlFiles,
  signalByFile,
} from "./control-files.ts";
export { flushFile, flushFileData, syncDirectory } from "./flush.ts";
export {
  INITIAL_PID_NAMESPACE,
  type NamespacedProcess,
  readPidNamespace,
} from "./pid-namespace.ts";
export {
  livenessOf,
  type ProcessIdentity,
  readProcessIdentity,
  readScopedProcessIdentity,
} from "./process-identity.ts";
export {
  findProcessInfo,
  hasDeletedDirectory,
  hasProcessTable,
  listOwnProcesses,
  type ProcessInfo,
  signalProcess,
} from "./process-table.ts";
export { formatExport } from "./shell-syntax.ts";
export { currentUserName } from "./user-name.ts";
export { readVolumeId } from "./volume-id.ts";
