// The node's log: one JSON line per event, to a file or to standard output.
import { destination, type Logger, pino } from "pino";
import type { NodeConfig } from "./config.ts";

/** Bytes buffered while the log cannot be written: a few thousand lines. Later lines are dropped. */
const UNWRITTEN_BYTES_MAX = 1024 * 1024;

/** Writes are synchronous, so the last lines before a crash are not lost. A full log disk does not stop the node. */
export function createLogger(config: NodeConfig): Logger {
  const stream = destination({ dest: config.logFile ?? 1, sync: true, mkdir: true, maxLength: UNWRITTEN_BYTES_MAX });
  // A failed write is retried with the next line, even if that line is dropped.
  stream.on("error", () => undefined);
  stream.on("drop", () => stream.write(""));
  return pino({ level: config.logLevel, base: { datacenter: config.datacenter, pid: process.pid } }, stream);
}
