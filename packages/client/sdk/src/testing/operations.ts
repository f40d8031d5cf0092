// One operation of each route, and a response, for tests of routing.
import { createEpoch, createLogIndex, parseDatacenterId, parseRegion } from "@kvorum/base";
import { createVersionstamp } from "@kvorum/keyspace";
import type { Operation } from "@kvorum/kv";
import type { ReadOutcome } from "../kv-session.ts";
import { PendingOperation } from "../remote/pending-operation.ts";

const BOOKMARK = { epoch: createEpoch(0), index: createLogIndex(5) };
const RANGE = { start: Uint8Array.of(1), end: Uint8Array.of(2), limit: 1, reverse: false };
const READ = { kind: "read", ranges: [RANGE], timeoutMs: 5_000 } as const;
const WATCH = { kind: "watch", keys: [RANGE.start], seen: [null], timeoutMs: 20_000 } as const;

export const EVENTUAL_READ = { ...READ, consistency: { level: "eventual" } } as const;
export const SESSION_READ = { ...READ, consistency: { level: "session", bookmark: BOOKMARK } } as const;
export const BOUNDED_READ = { ...READ, consistency: { level: "bounded", maxStalenessMs: 2_000 } } as const;
export const STRONG_READ = { ...READ, consistency: { level: "strong" } } as const;
export const EVENTUAL_WATCH = { ...WATCH, consistency: EVENTUAL_READ.consistency } as const;
export const SESSION_WATCH = { ...WATCH, consistency: SESSION_READ.consistency } as const;
export const STRONG_WATCH = { ...WATCH, consistency: STRONG_READ.consistency } as const;
export const WRITE = {
  kind: "commit",
  write: { commitId: null, checks: [], mutations: [] },
  timeoutMs: 5_000,
} as const;

export function pendingOf(operation: Operation, { mayBeForwarded = true } = {}): PendingOperation {
  return Object.assign(new PendingOperation({ operation, deadlineAtMs: 0, resolve: () => {} }), { mayBeForwarded });
}

/** By default from a replica that is up to date, and has the data for SESSION_READ. */
export function readOutcomeFrom(
  name: string,
  {
    index = BOOKMARK.index,
    ageMs = 0,
    strong = false,
  }: { index?: number; ageMs?: number | null; strong?: boolean } = {},
): ReadOutcome {
  const versionstamp = createVersionstamp({ epoch: BOOKMARK.epoch, index: createLogIndex(index), position: 0 });
  const place = { datacenter: parseDatacenterId(name), region: parseRegion(name.replace(/-[a-z]$/, "")) };
  return { kind: "read", ranges: [[]], provenance: { ...place, versionstamp, ageMs, strong } };
}
