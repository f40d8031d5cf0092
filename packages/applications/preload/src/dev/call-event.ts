// Turns a finished round trip of the SDK into an event of the request profile.
import { bytesToHex, sumOf } from "@kvorum/base";
import { singleKeyRange, versionstampToHex } from "@kvorum/keyspace";
import { isForLeader, type KvEntry, type Operation, type Outcome, type ReadRange } from "@kvorum/kv";
import type { CallEvent, ReadEvent } from "@kvorum/profile";

export type ProfiledOperation = Extract<Operation, { kind: "read" | "watch" | "commit" }>;

/** Where the application runs, and where the leader is now. */
export interface Regions {
  readonly own: string;
  primary: string;
}

type CallFields = Pick<
  CallEvent,
  "origin" | "callId" | "method" | "frames" | "library" | "startedAtMs" | "durationMs" | "followsAtOnce"
>;

/** Not the long polls of watches and queue listeners, which wait on purpose. */
export function isProfiled(operation: Operation): operation is ProfiledOperation {
  return (
    operation.kind === "read" || operation.kind === "commit" || (operation.kind === "watch" && operation.seen === null)
  );
}

export function callEventOf(
  operation: ProfiledOperation,
  outcome: Outcome,
  call: CallFields,
  regions: Regions,
): CallEvent {
  const result = outcome.kind === "failed" ? outcome.code : outcome.kind === "check_failed" ? outcome.kind : "ok";
  if (operation.kind === "commit") {
    const { checks, mutations, enqueues = [], database = "" } = operation.write;
    return {
      kind: "write",
      ...call,
      database,
      outcome: result,
      toPrimary: true,
      keys: mutations.map(({ key }) => bytesToHex(key)),
      checkedKeys: checks.map(({ key }) => bytesToHex(key)),
      entries: mutations.length + enqueues.length,
      valueBytes:
        sumOf(mutations, (mutation) => ("value" in mutation ? mutation.value.data.length : 0)) +
        sumOf(enqueues, ({ payload }) => payload.length),
      versionstamp: outcome.kind === "committed" ? versionstampToHex(outcome.versionstamp) : null,
    };
  }
  const ranges =
    operation.kind === "read"
      ? operation.ranges
      : operation.keys.map((key) => ({ ...singleKeyRange(key), limit: 1, reverse: false }));
  const answer = outcome.kind === "read" ? outcome : undefined;
  const entries = answer?.ranges.flat() ?? [];
  // Inside the primary region, a weaker read is answered there only because that is nearest.
  const isFromRemotePrimary = answer?.provenance.region === regions.primary && regions.own !== regions.primary;
  return {
    kind: "read",
    ...call,
    database: operation.database ?? "",
    outcome: result,
    toPrimary: isForLeader(operation) || answer?.provenance.strong === true || isFromRemotePrimary,
    consistency: operation.consistency.level,
    ...(operation.consistency.level === "bounded" && { maxStalenessMs: operation.consistency.maxStalenessMs }),
    requested: ranges[0] === undefined ? null : { start: bytesToHex(ranges[0].start), end: bytesToHex(ranges[0].end) },
    ranges: answer === undefined ? [] : ranges.map((range, i) => coveredRange(range, answer.ranges[i] ?? [])),
    entries: entries.length,
    valueBytes: sumOf(entries, ({ value }) => value.data.length),
    servedBy: answer?.provenance.datacenter ?? null,
    versionstamp: answer === undefined ? null : versionstampToHex(answer.provenance.versionstamp),
  };
}

function coveredRange(
  { start, end, limit, reverse }: ReadRange,
  entries: readonly KvEntry[],
): ReadEvent["ranges"][number] {
  const last = entries[limit - 1]?.key;
  return {
    start: bytesToHex(last !== undefined && reverse ? last : start),
    end: bytesToHex(last !== undefined && !reverse ? singleKeyRange(last).end : end),
    entries: entries.length,
  };
}
