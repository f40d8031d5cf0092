// A watch as a series of long polls: detects changes, and builds the next poll so that results are monotonic.
import { isSameVersion, partsOfVersionstamp, type Versionstamp } from "@kvorum/keyspace";
import type { Operation, Outcome } from "./operation.ts";
import type { Bookmark } from "./read.ts";

export type WatchOperation = Extract<Operation, { readonly kind: "watch" }>;
type ReadOutcome = Extract<Outcome, { readonly kind: "read" }>;

/** Whether a response reports a change. One that timed out does not: it returns what the caller had seen. */
export function isWatchChange(answer: ReadOutcome, { seen }: Pick<WatchOperation, "seen">): boolean {
  return seen === null || seenIn(answer).some((found, i) => !isSameVersion(found, seen[i] ?? null));
}

/** Each key's versionstamp in a response; null for an absent key. */
export function seenIn({ ranges }: ReadOutcome): readonly (Versionstamp | null)[] {
  return ranges.map(([entry]) => entry?.versionstamp ?? null);
}

/** The log position of a response. */
export function bookmarkOf({ provenance }: ReadOutcome): Bookmark {
  const { epoch, index } = partsOfVersionstamp(provenance.versionstamp);
  return { epoch, index };
}

/** The next poll: a strong watch stays strong; any other continues as a session from this response's position. */
export function watchAfter(answer: ReadOutcome, asked: WatchOperation): WatchOperation {
  const isStrong = asked.consistency.level === "strong";
  const consistency = isStrong ? asked.consistency : ({ level: "session", bookmark: bookmarkOf(answer) } as const);
  return { ...asked, consistency, seen: seenIn(answer) };
}
