// Compares the ids of histories, whose forms are described in replica/history/history-id.ts. Nodes and clients must agree on this.

/** The id of data of release 0.3.0 or earlier that records neither its start nor a restore. */
const UNKNOWN_START = "0-0";

/** Nodes of one cluster may differ in whether they know its start, since releases before 0.3.0 did not record it. */
export function isSameHistory(one: string, other: string): boolean {
  if (one === other) {
    return true;
  }
  const number = historyNumberOf(one);
  return number === historyNumberOf(other) && (number !== 0 || one === UNKNOWN_START || other === UNKNOWN_START);
}

/** The random part of an id, which is all that earlier releases compare; 0 if it has none. */
function historyNumberOf(id: string): number {
  const [first = "", restoreIndex] = id.split("-");
  return restoreIndex === undefined ? Number.parseInt(first, 16) : Number(restoreIndex);
}
