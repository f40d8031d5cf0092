export {
  type Baseline,
  baselineOf,
  baselineWithRequests,
  compareRequests,
  compareWithBaseline,
  formatBaseline,
  readBaseline,
  writeBaseline,
} from "./baseline.ts";
export { regressionTestsOf } from "./emit-test.ts";
export { RACES_TIME_MS_DEFAULT } from "./limits.ts";
export { readLevelsOf, requireReadLevels } from "./read-levels.ts";
export { RECORDING_PATH, readRecording, writeRecording } from "./recording-file.ts";
export type { Runtime } from "./runtimes.ts";
export { searchFile, type Timeouts } from "./search-file.ts";
export { searchRecording } from "./search-recording.ts";
