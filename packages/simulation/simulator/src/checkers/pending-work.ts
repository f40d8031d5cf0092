// Whether a state still has queued messages or keys that will expire.
import { successorOf } from "@kvorum/base";
import type { StateReader, StateTable } from "@kvorum/kv";

const FIRST_KEY = new Uint8Array(0);
/** Above every key of a table: those begin with a database's number or an instant. */
const END_KEY = successorOf(new Uint8Array(8).fill(0xff));

export function hasPendingWork(reader: StateReader): boolean {
  return !isEmpty(reader, "queue") || !isEmpty(reader, "timers");
}

function isEmpty(reader: StateReader, table: StateTable): boolean {
  return reader.range(table, { start: FIRST_KEY, end: END_KEY, limit: 1, reverse: false }).length === 0;
}
