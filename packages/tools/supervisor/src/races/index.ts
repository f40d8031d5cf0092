export { regressionTestsOf } from "./emit-test.ts";
export { RECORDING_PATH, readRecording, writeRecording } from "./recording-file.ts";
export type { Runtime } from "./runtimes.ts";
export { searchFile, type Timeouts } from "./search-file.ts";
export { searchRecording } from "./search-recording.ts";
