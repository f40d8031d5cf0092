// Finds the configuration entries of a log.
import { assert, createLogIndex } from "@kvorum/base";
import { type Configuration, decodeConfiguration, type LogReader } from "@kvorum/raft";
import { APPLY_BATCH_BYTES_MAX } from "../limits.ts";

/** In log order. */
export function configurationsIn(
  log: Pick<LogReader, "firstIndex" | "lastIndex" | "slice">,
  afterIndex: number,
): readonly Configuration[] {
  const found: Configuration[] = [];
  for (let next = Math.max(log.firstIndex, afterIndex + 1); next <= log.lastIndex;) {
    const entries = log.slice(createLogIndex(next), log.lastIndex, APPLY_BATCH_BYTES_MAX);
    assert(entries.length > 0, `the log has an entry at ${next}`);
    found.push(
      ...entries.flatMap(({ kind, payload }) => (kind === "configuration" ? decodeConfiguration(payload) : [])),
    );
    next += entries.length;
  }
  return found;
}
