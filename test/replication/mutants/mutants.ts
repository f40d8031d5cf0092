// All mutants. A checker or a test is trusted only as long as it detects known bugs.

import { FAILOVER_MUTANTS } from "./failover-mutants.ts";
import { HISTORY_MUTANTS } from "./history-mutants.ts";
import { MEASUREMENT_MUTANTS } from "./measurement-mutants.ts";
import type { Mutant } from "./mutant.ts";
import { OPERATOR_MUTANTS } from "./operator-mutants.ts";
import { RECOVERY_MUTANTS } from "./recovery-mutants.ts";
import { REGRESSION_MUTANTS } from "./regression-mutants.ts";
import { SDK_MUTANTS } from "./sdk-mutants.ts";
import { SERVER_MUTANTS } from "./server-mutants.ts";

export const MUTANTS: readonly Mutant[] = [
  ...FAILOVER_MUTANTS,
  ...REGRESSION_MUTANTS,
  ...MEASUREMENT_MUTANTS,
  ...HISTORY_MUTANTS,
  ...SDK_MUTANTS,
  {
    name: "read-before-noop",
    pitfall: "a leader answers reads before an entry of its own term is committed",
    edits: [
      {
        file: "packages/core/raft/src/leader-reads.ts",
        find: "return state.log.commitIndex >= role.termStartIndex;",
        replace: "return true;",
      },
    ],
    killedBy: { test: "packages/core/raft/src/raft.test.ts" },
  },
  {
    name: "read-without-round",
    pitfall: "a read is answered without making sure that this leader still leads",
    edits: [
      {
        file: "packages/core/raft/src/leader-reads.ts",
        find: "if (rounds.isReadWaiting || !hasLease(state, role)) {",
        replace: "if (rounds.isReadWaiting) {",
      },
    ],
    killedBy: { test: "packages/core/raft/src/raft.test.ts" },
  },
  {
    name: "promise-before-flush",
    pitfall: "votes and acknowledgements are sent before their state is durable",
    edits: [
      {
        file: "packages/core/raft/src/persistence.ts",
        find: "return this.isHardStateDurable && index <= this.#log.persistedIndex;",
        replace: "return index >= 0;",
      },
    ],
    killedBy: { test: "packages/core/raft/src/raft.test.ts" },
  },
  {
    name: "applied-index-apart",
    pitfall: "the applied index is persisted apart from the data",
    edits: [
      {
        file: "packages/core/kv/src/state/applied-state.ts",
        find: 'writer.put("meta", APPLIED_KEY, bytes.take());',
        replace: 'if (state.position.index % 5 === 0) writer.put("meta", APPLIED_KEY, bytes.take());',
      },
    ],
    killedBy: { checker: "crash" },
  },
  {
    name: "lost-disk-votes",
    pitfall: "a voter that lost its hard state votes as if it had never voted",
    edits: [
      {
        file: "packages/core/raft/src/recovery.ts",
        find: "if (isLost && (hasOthers || isCutShort)) {",
        replace: "if (isLost && !hasOthers) {",
      },
    ],
    killedBy: { test: "packages/core/raft/src/raft.test.ts" },
  },
  {
    name: "minority-decides",
    pitfall: "a quorum that is no majority of datacenters",
    edits: [
      {
        file: "packages/core/raft/src/quorum.ts",
        find: "return Math.floor(voters.length / 2) + 1;",
        replace: "return Math.max(1, Math.floor(voters.length / 2));",
      },
    ],
    killedBy: { checker: "committed-entry-changed" },
  },
  {
    name: "configuration-not-kept",
    pitfall: "a snapshot, or a state, without the configuration in it",
    edits: [
      {
        file: "packages/core/kv/src/apply/state-machine.ts",
        find: 'configuration: entry.kind === "configuration" ? entry.payload.slice() : cluster.configuration,',
        replace: "configuration: cluster.configuration,",
      },
    ],
    killedBy: { test: "test/replication/faults/stale-membership.heavy.test.ts" },
  },
  {
    name: "compacted-past-checkpoint",
    pitfall: "the log is cut beyond what the state on disk has",
    edits: [
      {
        file: "packages/core/replica/src/apply/compaction.ts",
        find: "const throughNow = createLogIndex(Math.min(through, checkpointIndex));",
        replace: "const throughNow = createLogIndex(Math.max(through, checkpointIndex));",
      },
    ],
    killedBy: { test: "packages/core/replica/src/apply/compaction.test.ts" },
  },
  {
    name: "session-not-waited-for",
    pitfall: "a bookmark is not compared with the applied position",
    edits: [
      {
        file: "packages/core/replica/src/requests/read-context.ts",
        find: 'return { kind: bookmark.index <= index && bookmark.epoch <= epoch ? "serve" : "wait" };',
        replace: 'return { kind: epoch >= 0 || index >= 0 ? "serve" : "wait" };',
      },
    ],
    killedBy: { checker: "session" },
  },
  {
    name: "bounded-without-proof",
    pitfall: "a bounded read is served by a replica that cannot prove its age",
    edits: [
      {
        file: "packages/core/replica/src/requests/read-context.ts",
        find: "return context.provenAgeMs !== null && context.provenAgeMs <= consistency.maxStalenessMs",
        replace: "return context.provenAgeMs === null || consistency.maxStalenessMs >= 0",
      },
    ],
    killedBy: { checker: "bounded-staleness" },
  },
  {
    name: "caught-up-means-fresh",
    pitfall: "a replica that has applied all that it knows of reports an age of zero",
    edits: [
      {
        file: "packages/core/replica/src/staleness/age-proofs.ts",
        find: "const ageMs = now - this.asOfMsAt(this.#options.applier.appliedIndex);",
        replace:
          "const { appliedIndex } = this.#options.applier; const ageMs = appliedIndex < this.#options.roles().role.commitIndex ? now - this.asOfMsAt(appliedIndex) : 0;",
      },
    ],
    killedBy: { checker: "reported-age" },
  },
  {
    name: "age-from-arrival",
    pitfall: "a replica takes the arrival of a heartbeat for the age of what it says",
    edits: [
      {
        file: "packages/core/replica/src/staleness/state-age.ts",
        find: "createInstantMs(echoMs - completeAgeMs - driftMs)",
        replace: "createInstantMs(this.#askedLastAtMs)",
      },
    ],
    killedBy: { test: "packages/core/replica/src/staleness/state-age.test.ts" },
  },
  {
    name: "retry-applied-twice",
    pitfall: "an ambiguous commit is retried and applied twice",
    edits: [
      {
        file: "packages/core/kv/src/state/client-session.ts",
        find: "(this.#added.get(sequence) ?? this.#results.get(sequence))",
        replace: "undefined",
      },
    ],
    killedBy: { checker: "exactly-once" },
  },
  {
    name: "own-clock-trusted",
    pitfall: "a leader expires keys by its own wrong clock",
    edits: [
      {
        file: "packages/core/replica/src/peers/quorum-clock.ts",
        find: "Math.abs(majorityMs - ownMs) <= CLOCK_TOLERANCE_MS",
        replace: "true",
      },
    ],
    killedBy: { test: "test/replication/replica/wall-clocks.heavy.test.ts" },
  },
  {
    name: "half-applied",
    pitfall: "an atomic write that is refused leaves a part of its effects",
    edits: [
      {
        file: "packages/core/kv/src/apply/apply-write.ts",
        find: "if (failedChecks.length > 0) {",
        replace:
          'if (failedChecks.length > 0) { const first = mutations[0]; if (first?.kind === "set") putRecord(context, useDatabase(context, name), { key: first.key, value: first.value, expireAtMs: null });',
      },
    ],
    killedBy: { checker: "strict-serializability" },
  },
  {
    name: "short-batch",
    pitfall: "a short batch is returned before the end of a range",
    edits: [
      {
        file: "packages/core/kv/src/state/read-ranges.ts",
        find: '.range("records", { start, end, limit, reverse })',
        replace: '.range("records", { start, end, limit: Math.min(limit, 2), reverse })',
      },
    ],
    killedBy: { checker: "strict-serializability" },
  },
  {
    name: "check-ignored",
    pitfall: "a failed check does not reject the write: lost updates",
    edits: [
      {
        file: "packages/core/kv/src/apply/apply-write.ts",
        find: "if (!passes(reader, databaseNumber, check)) {",
        replace: "if (reader === undefined && passes(reader, databaseNumber, check)) {",
      },
    ],
    killedBy: { checker: "strict-serializability" },
  },
  {
    name: "branch-not-kept",
    pitfall: "a forced failover that destroys the losing branch",
    edits: [
      {
        file: "packages/core/replica/src/roles/role-change.ts",
        find: "await branches.save(branch, entries);",
        replace:
          "await branches.save({ ...branch, firstIndex: createLogIndex(forkIndex + 1), lastIndex: forkIndex, commitIndex: forkIndex }, []);",
      },
    ],
    killedBy: { test: "test/replication/replica/failover.heavy.test.ts" },
  },
  {
    name: "lost-bookmark-accepted",
    pitfall: "a bookmark of the old branch matches the same index of the new one",
    edits: [
      {
        file: "packages/core/replica/src/requests/read-context.ts",
        find: "if (!check.ok) {",
        replace: "if (!check.ok && bookmark.index < 0) {",
      },
    ],
    killedBy: { test: "packages/core/replica/src/requests/router.test.ts" },
  },
  {
    name: "expiry-by-own-clock",
    pitfall: "each replica decides by its own clock what has expired",
    edits: [
      {
        file: "packages/core/replica/src/replica-parts.ts",
        find: "applier = new Applier(state);",
        replace: "applier = new Applier(state, clock);",
      },
      {
        file: "packages/core/replica/src/apply/applier.ts",
        find: "constructor(store: StateStore) {",
        replace: "constructor(store: StateStore, clock: any) { (this as any).clock = clock;",
      },
      {
        file: "packages/core/replica/src/apply/applier.ts",
        find: "const from = createLogIndex(this.appliedIndex + 1);",
        replace:
          "const from = createLogIndex(this.appliedIndex + 1); (globalThis as any).mutantWallMs = (this as any).clock.wallNow();",
      },
      {
        file: "packages/core/kv/src/apply/sweep.ts",
        find: "dueTimers(context.writer, context.nowMs, SWEEP_ROWS_MAX)",
        replace: "dueTimers(context.writer, (globalThis as any).mutantWallMs ?? context.nowMs, SWEEP_ROWS_MAX)",
      },
    ],
    killedBy: { checker: "equal-digests" },
  },
  {
    name: "sum-applied-twice",
    pitfall: "a retried sum counts again, though its client is told the first result",
    edits: [
      {
        file: "packages/core/kv/src/apply/state-machine.ts",
        find: "if (known !== undefined) {",
        replace:
          'if (known !== undefined && write.mutations.some(({ kind }) => kind === "sum")) applyWrite(context, write); if (known !== undefined) {',
      },
    ],
    killedBy: { checker: "counter" },
  },
  {
    name: "wake-up-lost",
    pitfall:
      "a watch is woken by what its replica commits as the leader, not by what it applies: at a learner it sleeps on",
    edits: [
      {
        file: "packages/core/replica/src/apply/visible-entries.ts",
        find: "router.entryVisible(entry);",
        replace: "if (role.isLeader) router.entryVisible(entry);",
      },
    ],
    killedBy: { checker: "watch" },
  },
  {
    name: "silent-take-lost",
    pitfall: "a message counts as delivered although the leader died before a listener received it",
    edits: [
      {
        file: "packages/core/kv/src/apply/queue.ts",
        find: "wait(context, database, id, { ...status, expiredLeases, isIsolated: false, dueAtMs });",
        replace: "removeMessage(context.writer, database.number, id);",
      },
    ],
    killedBy: { checker: "queue" },
  },
  {
    name: "finish-forgotten",
    pitfall: "a message that its listener has finished is delivered again",
    edits: [
      {
        file: "packages/core/kv/src/apply/queue.ts",
        find: "if (delivery.ok) {\n    removeMessage(context.writer, database.number, delivery);",
        replace:
          "if (delivery.ok && delivery.delivery > 1) {\n    removeMessage(context.writer, database.number, delivery);\n  } else if (delivery.ok) {\n    wait(context, database, delivery, { ...status, dueAtMs: context.nowMs });",
      },
    ],
    killedBy: { checker: "queue" },
  },
  {
    name: "busy-listener-forgotten",
    pitfall: "a message is redelivered while its listener computes",
    edits: [
      {
        file: "packages/server/transport/src/held-messages.ts",
        find: "this.#renew(late);",
        replace: "this.#answered();",
      },
    ],
    killedBy: { checker: "queue" },
  },
  {
    name: "former-expiry-stays",
    pitfall: "a set without an expiry keeps the previous one",
    edits: [
      {
        file: "packages/core/kv/src/apply/records.ts",
        find: "removePreviousRecord(context, database, { storedKey, key });",
        replace:
          'const was = writer.get("records", storedKey); expireAtMs ??= was === undefined ? null : recordMetadata(was).expireAtMs; removePreviousRecord(context, database, { storedKey, key });',
      },
    ],
    killedBy: { checker: "expiry" },
  },
  {
    name: "sweep-waited-for-for-ever",
    pitfall: "a leader waits for a sweep that an election took out of the log, and never sweeps again",
    edits: [
      {
        file: "packages/core/replica/src/requests/sweeper.ts",
        find: "this.#inFlight = null;\n    this.#wakeAtMs = Number.POSITIVE_INFINITY;\n  }",
        replace: "this.#wakeAtMs = Number.POSITIVE_INFINITY;\n  }",
      },
      {
        file: "packages/core/replica/src/requests/sweeper.ts",
        find: "(inFlight.term !== term || inFlight.index <= appliedIndex)",
        replace: "inFlight.index === appliedIndex",
      },
    ],
    killedBy: { test: "packages/core/replica/src/requests/sweeper.test.ts" },
  },
  {
    name: "drop-keeps-records",
    pitfall: "a dropped database whose name is used again shows what it had",
    edits: [
      {
        file: "packages/core/kv/src/apply/database-lifetime.ts",
        find: "databases.drop(name);",
        replace: "if (changes === undefined) databases.drop(name);",
      },
    ],
    killedBy: { checker: "database" },
  },
  ...SERVER_MUTANTS,
  ...OPERATOR_MUTANTS,
  ...RECOVERY_MUTANTS,
];

export function mustFindMutant(name: string): Mutant {
  const mutant = MUTANTS.find((candidate) => candidate.name === name);
  if (mutant === undefined) {
    throw new Error(`mutant "${name}" is none of ${MUTANTS.map((candidate) => candidate.name).join(", ")}`);
  }
  return mutant;
}
