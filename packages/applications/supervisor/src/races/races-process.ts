// Runs a races file, under Deno or Node.
import process from "node:process";
import { KvorumError } from "@kvorum/base";
import { findRacesInFile, type RaceProgress, type SearchMessage } from "@kvorum/races";

/** How often the process of `kvorum races` reports progress. */
const RACES_PROGRESS_INTERVAL_MS = 100;

import { type FileRequest, MESSAGE_PREFIX } from "./messages.ts";

const nowMs = performance.now.bind(performance);
let reportedNames: readonly string[] | undefined;
let reportedAtMs = Number.NEGATIVE_INFINITY;

// The application would log the same lines in thousands of runs.
for (const method of ["log", "info", "debug", "warn", "error"] as const) {
  console[method] = () => undefined;
}
process.stdout.on("error", () => process.exit(1));
void check().then((message) => send(message, () => process.exit(0)));

async function check(): Promise<SearchMessage> {
  try {
    const { file, ...options }: FileRequest = JSON.parse(process.argv.at(-1) ?? "");
    const report = await findRacesInFile(file, { ...options, onProgress });
    return { kind: "result", report, cases: [] };
  } catch (error) {
    const { code, message, remedy } = KvorumError.from(error);
    return { kind: "error", code, message, remedy };
  }
}

function onProgress(progress: RaceProgress): void {
  if (progress.names !== reportedNames || nowMs() - reportedAtMs >= RACES_PROGRESS_INTERVAL_MS) {
    reportedNames = progress.names;
    reportedAtMs = nowMs();
    send({ kind: "progress", progress });
  }
}

function send(message: SearchMessage, onSent?: () => void): void {
  process.stdout.write(`\n${MESSAGE_PREFIX}${JSON.stringify(message)}\n`, onSent);
}
