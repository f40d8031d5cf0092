import { createPrng } from "@kvorum/base";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { type CheckContext, type CheckResult, checkHistory } from "./check-history.ts";
import { checkStrictSerializability } from "./check-strict-serializability.ts";
import { type CommittedHistory, createCommittedHistory } from "./committed-history.ts";
import { type CompletedOperation, pairOperations } from "./completed-operation.ts";
import type { HistoryEvent, KeyObservation } from "./history.ts";
import { checkLinearizability } from "./testing/check-linearizability.ts";
import { createRandomHistory, type RandomHistory, type RandomHistoryOptions } from "./testing/random-history.ts";
import { type SequentialModel, searchLinearization } from "./testing/search-linearization.ts";
import type { CheckerName } from "./verdict.ts";

const options = (size: { readonly operations: number }): fc.Arbitrary<RandomHistoryOptions> =>
  fc.record({
    seed: fc.integer({ min: 0, max: 2 ** 31 - 1 }),
    operations: fc.constant(size.operations),
    clients: fc.integer({ min: 2, max: 8 }),
    keys: fc.integer({ min: 1, max: 5 }),
    unknownShare: fc.constantFrom(0, 0.1, 0.4),
    hasFailover: fc.boolean(),
  });

const withoutFailover = (size: { readonly operations: number }): fc.Arbitrary<RandomHistoryOptions> =>
  options(size).map((chosen) => ({ ...chosen, hasFailover: false }));

const contextOf = ({ log, certificate }: RandomHistory): CheckContext => ({
  log,
  certificate,
  clockErrorMs: 0,
});
const messagesOf = ({ violations }: CheckResult): readonly string[] => violations.map(({ message }) => message);

test("checkers: a correct history is accepted, and every checker has had something to check", async () => {
  const checked = new Map<CheckerName, number>();
  await fc.assert(
    fc.property(options({ operations: 150 }), (chosen) => {
      const history = createRandomHistory(chosen);
      const result = checkHistory(history.events, contextOf(history));
      expect(messagesOf(result)).toEqual([]);
      for (const report of result.reports) {
        checked.set(report.checker, (checked.get(report.checker) ?? 0) + report.checked);
      }
    }),
    { numRuns: 60 },
  );
  const expected: readonly CheckerName[] = [
    "strict-serializability",
    "durability",
    "exactly-once",
    "session",
    "consistent-prefix",
    "bounded-staleness",
  ];
  for (const checker of expected) {
    expect({ checker, checked: checked.get(checker) }).toEqual({ checker, checked: expect.any(Number) });
    expect(checked.get(checker)).toBeGreaterThan(100);
  }
});

test("checkers: a correct history is accepted without its log too", async () => {
  await fc.assert(
    fc.property(withoutFailover({ operations: 150 }), (chosen) => {
      const { events } = createRandomHistory(chosen);
      const context: CheckContext = { log: null, certificate: new Set(), clockErrorMs: 0 };
      expect(messagesOf(checkHistory(events, context))).toEqual([]);
    }),
    { numRuns: 60 },
  );
});

test("checkLinearizability: a correct history is accepted", async () => {
  await fc.assert(
    fc.property(withoutFailover({ operations: 60 }), (chosen) => {
      const { events } = createRandomHistory(chosen);
      const verdict = checkLinearizability(committed(events), { stepsMax: 200_000 });
      expect(verdict.violations.map(({ message }) => message)).toEqual([]);
      expect(verdict.checked + verdict.inconclusive).toBeGreaterThan(0);
    }),
    { numRuns: 50 },
  );
});

/** A single corruption of a correct history: null if it cannot be applied to the history. */
interface Corruption {
  readonly name: string;
  readonly checker: CheckerName;
  readonly corrupt: (history: RandomHistory, pick: Picker) => RandomHistory | null;
}

type Picker = <T>(list: readonly T[]) => T | null;

function committed(events: readonly HistoryEvent[], log: RandomHistory["log"] | null = null): CommittedHistory {
  return createCommittedHistory(pairOperations(events), log);
}

function replaceReads(
  history: RandomHistory,
  { completion }: CompletedOperation,
  change: (read: KeyObservation) => KeyObservation,
): RandomHistory {
  const events = history.events.map((event) => {
    if (event !== completion) {
      return event;
    }
    const reads = (event.reads ?? [{ key: event.key ?? "", value: event.value, versionstamp: event.versionstamp }]).map(
      change,
    );
    return { ...event, key: null, value: null, versionstamp: null, reads };
  });
  return { ...history, events };
}

function readsOf({ events }: RandomHistory, level: string): readonly CompletedOperation[] {
  return pairOperations(events).filter(({ reads, level: own }) => own === level && reads.length > 0);
}

/** Makes a strong read miss a write that was acknowledged before the read's invocation. */
function takeReadToThePast(history: RandomHistory, pick: Picker): RandomHistory | null {
  const { commits, timeline } = committed(history.events, history.log);
  const candidates = readsOf(history, "strong").flatMap((read) =>
    read.reads.flatMap((seen) => {
      const writer = commits.find(({ versionstamp }) => versionstamp !== null && versionstamp === seen.versionstamp);
      const versions = timeline.versionsOf(seen.key);
      const index = versions.findIndex(({ versionstamp }) => versionstamp === seen.versionstamp);
      const before = versions[index - 1];
      const isFirst = versions.filter(({ value }) => value === before?.value).length === 1;
      return writer !== undefined && before !== undefined && isFirst && writer.completedOrder < read.invokedOrder
        ? [{ read, before, key: seen.key }]
        : [];
    }),
  );
  const chosen = pick(candidates);
  return chosen === null
    ? null
    : replaceReads(history, chosen.read, (read) =>
        read.key === chosen.key
          ? { key: read.key, value: chosen.before.value, versionstamp: chosen.before.versionstamp }
          : read,
      );
}

function dropAcknowledged(history: RandomHistory, pick: Picker): RandomHistory | null {
  const acknowledged = new Set(committed(history.events).commits.map(({ versionstamp }) => versionstamp));
  const victim = pick(history.log.commits.filter(({ versionstamp }) => acknowledged.has(versionstamp)));
  const commits = history.log.commits.filter((commit) => commit !== victim);
  return victim === null ? null : { ...history, log: { ...history.log, commits } };
}

function applyTwice(history: RandomHistory, pick: Picker): RandomHistory | null {
  const { commits } = history.log;
  const victim = pick(commits.filter(({ mutations }) => mutations.some(({ kind }) => kind === "set")));
  const last = commits.at(-1);
  if (victim === null || last === undefined) {
    return null;
  }
  const again = { ...victim, versionstamp: `${last.versionstamp.slice(0, -1)}9` };
  return { ...history, log: { ...history.log, commits: [...commits, again] } };
}

function admitRefused(history: RandomHistory, pick: Picker): RandomHistory | null {
  const refused = pick(committed(history.events).commits.filter(({ outcome }) => outcome === "refused"));
  const last = history.log.commits.at(-1);
  if (refused === null || last === undefined) {
    return null;
  }
  const { mutations, operation } = refused;
  const versionstamp = `${last.versionstamp.slice(0, -1)}9`;
  const commit = { versionstamp, mutations, commitId: operation.commitId, committedAtNs: null };
  return { ...history, log: { ...history.log, commits: [...history.log.commits, commit] } };
}

/** Swaps two commits of which one was acknowledged before the other was invoked. */
function swapCommits(history: RandomHistory, pick: Picker): RandomHistory | null {
  const commits = committed(history.events).commits.filter(({ outcome }) => outcome === "ok");
  const second = pick(
    commits.filter(({ invokedOrder }) => commits.some((first) => first.completedOrder < invokedOrder)),
  );
  const first = pick(commits.filter(({ completedOrder }) => completedOrder < (second?.invokedOrder ?? 0)));
  if (first === null || second === null) {
    return null;
  }
  const swapped = new Map([
    [first.operation.completion, second.versionstamp],
    [second.operation.completion, first.versionstamp],
  ]);
  const events = history.events.map((event) => ({ ...event, versionstamp: swapped.get(event) ?? event.versionstamp }));
  return { ...history, events };
}

/** Makes a session read report a position before its session's last write. */
function serveSessionFromThePast(history: RandomHistory, pick: Picker): RandomHistory | null {
  const all = pairOperations(history.events);
  const candidates = readsOf(history, "session").flatMap((read) => {
    const own = all.findLast(
      ({ kind, outcome, session, completedOrder }) =>
        kind === "commit" && outcome === "ok" && session === read.session && completedOrder < read.invokedOrder,
    );
    return own?.versionstamp === undefined || own.versionstamp === null ? [] : [{ read, below: own.versionstamp }];
  });
  const chosen = pick(candidates);
  return chosen === null ? null : serveFromBefore(history, chosen.read, chosen.below);
}

function serveBoundedFromThePast(history: RandomHistory, pick: Picker): RandomHistory | null {
  const commits = committed(history.events).commits.filter(({ outcome }) => outcome === "ok");
  const candidates = readsOf(history, "bounded").flatMap((read) => {
    const horizonNs = read.invokedAtNs - (read.maxStalenessMs ?? 0) * 1e6;
    const old = commits.find(({ completedAtNs }) => completedAtNs < horizonNs);
    return old?.versionstamp === undefined || old.versionstamp === null ? [] : [{ read, below: old.versionstamp }];
  });
  const chosen = pick(candidates);
  return chosen === null ? null : serveFromBefore(history, chosen.read, chosen.below);
}

function serveFromBefore(history: RandomHistory, { completion }: CompletedOperation, below: string): RandomHistory {
  const versionstamp = `${below.slice(0, 4)}${(Number.parseInt(below.slice(4, 16), 16) - 1).toString(16).padStart(12, "0")}0000`;
  const events = history.events.map((event) =>
    event === completion && event.provenance !== undefined
      ? { ...event, provenance: { ...event.provenance, versionstamp } }
      : event,
  );
  return { ...history, events };
}

function changeValue(level: string) {
  return (history: RandomHistory, pick: Picker): RandomHistory | null => {
    const victim = pick(readsOf(history, level));
    return victim === null
      ? null
      : replaceReads(history, victim, ({ key, versionstamp }) => ({ key, value: "never written", versionstamp }));
  };
}

const CORRUPTIONS: readonly Corruption[] = [
  { name: "a strong read gives another value", checker: "strict-serializability", corrupt: changeValue("strong") },
  { name: "an eventual read gives another value", checker: "consistent-prefix", corrupt: changeValue("eventual") },
  { name: "a strong read is taken to the past", checker: "strict-serializability", corrupt: takeReadToThePast },
  { name: "an acknowledged commit is lost", checker: "durability", corrupt: dropAcknowledged },
  { name: "a refused commit is in the log", checker: "durability", corrupt: admitRefused },
  { name: "a commit is applied twice", checker: "exactly-once", corrupt: applyTwice },
  { name: "two commits change places", checker: "strict-serializability", corrupt: swapCommits },
  { name: "a session does not read its write", checker: "session", corrupt: serveSessionFromThePast },
  { name: "a bound is not kept", checker: "bounded-staleness", corrupt: serveBoundedFromThePast },
];

test.each(CORRUPTIONS)("checkers: rejects every history in which $name", async ({ checker, corrupt }) => {
  let corrupted = 0;
  await fc.assert(
    fc.property(withoutFailover({ operations: 80 }), (chosen) => {
      const random = createPrng(chosen.seed, "corruption");
      const pick: Picker = (list) => (list.length === 0 ? null : (list[random.integer(0, list.length - 1)] ?? null));
      const history = corrupt(createRandomHistory(chosen), pick);
      if (history !== null) {
        corrupted++;
        const caught = checkHistory(history.events, contextOf(history)).violations.map(
          (violation) => violation.checker,
        );
        expect(caught).toContain(checker);
      }
    }),
    { numRuns: 40 },
  );
  expect(corrupted).toBeGreaterThan(10);
});

interface OrderedItem {
  readonly invokedOrder: number;
  readonly completedOrder: number;
  readonly operation: CompletedOperation;
  readonly versionstamp: string | null;
}

interface OrderedState {
  readonly last: string;
  readonly cells: ReadonlyMap<string, KeyObservation>;
}

/** Strict serializability by its definition: any order that real time allows, in which versionstamps increase. */
const ORDERED_MODEL: SequentialModel<OrderedState, OrderedItem> = {
  initial: { last: "", cells: new Map() },
  nameOf: ({ last, cells }) => JSON.stringify([last, [...cells.values()].map(({ versionstamp }) => versionstamp)]),
  step: (state, { operation, versionstamp }) => {
    const { kind, outcome, reads, checks, mutations } = operation;
    const cellOf = (key: string): KeyObservation => state.cells.get(key) ?? { key, value: null, versionstamp: null };
    if (kind === "read") {
      const isSeen = reads.every((read) => JSON.stringify(cellOf(read.key)) === JSON.stringify(read));
      return isSeen ? state : null;
    }
    const held = checks.every((check) => cellOf(check.key).versionstamp === check.versionstamp);
    if (outcome === "check_failed") {
      return held ? null : state;
    }
    if (!held || versionstamp === null || versionstamp <= state.last) {
      return null;
    }
    const cells = new Map(state.cells);
    for (const mutation of mutations) {
      const { key } = mutation;
      cells.set(
        key,
        mutation.kind === "set"
          ? { key, value: mutation.value, versionstamp }
          : { key, value: null, versionstamp: null },
      );
    }
    return { last: versionstamp, cells };
  },
};

/** Gives a strong read the value of another read or commit of the same key: often, but not always, a violation. */
function mixUpReads(history: RandomHistory, pick: Picker): RandomHistory {
  const victim = pick(readsOf(history, "strong"));
  if (victim === null) {
    return history;
  }
  const { timeline } = committed(history.events, history.log);
  return replaceReads(history, victim, ({ key }) => {
    const other = pick(timeline.versionsOf(key));
    return { key, value: other?.value ?? null, versionstamp: other?.versionstamp ?? null };
  });
}

function checkByDefinition({ operations, commits, commitByVersionstamp }: CommittedHistory): boolean {
  const versionstamps = new Map([...commitByVersionstamp].map(([versionstamp, commit]) => [commit, versionstamp]));
  const reads = operations
    .filter(({ kind, level, outcome }) => kind === "read" && level === "strong" && outcome === "ok")
    .map((operation) => ({ ...operation, operation, versionstamp: null }));
  const writes = commits
    .filter((commit) => versionstamps.has(commit) || commit.outcome === "check_failed")
    .map((commit) => ({ ...commit, versionstamp: versionstamps.get(commit) ?? null }));
  // A commit of unknown outcome that the log shows did happen: the search must not leave it out.
  const mustHappen = writes.map((write) => ({
    ...write,
    completedOrder: write.outcome === "unknown" ? 1e9 : write.completedOrder,
  }));
  const result = searchLinearization<OrderedState, OrderedItem>([...reads, ...mustHappen], ORDERED_MODEL, 1_000_000);
  expect(result.kind).not.toBe("unknown");
  return result.kind === "linearizable";
}

test("strict serializability: near-linear checking and the definition, by exhaustive search, agree on small histories", async () => {
  const verdicts = { accepted: 0, rejected: 0 };
  await fc.assert(
    fc.property(withoutFailover({ operations: 14 }), fc.boolean(), (chosen, isMixedUp) => {
      const random = createPrng(chosen.seed, "mix-up");
      const pick: Picker = (list) => (list.length === 0 ? null : (list[random.integer(0, list.length - 1)] ?? null));
      const correct = createRandomHistory(chosen);
      const { events, log } = isMixedUp ? mixUpReads(correct, pick) : correct;
      const history = committed(events, log);
      const isAccepted = checkStrictSerializability(history).violationsFound === 0;
      expect(isAccepted).toBe(checkByDefinition(history));
      verdicts[isAccepted ? "accepted" : "rejected"]++;
      if (checkLinearizability(history, { stepsMax: 1_000_000 }).violationsFound > 0) {
        expect(isAccepted).toBe(false);
      }
    }),
    { numRuns: 400 },
  );
  expect(verdicts.accepted).toBeGreaterThan(50);
  expect(verdicts.rejected).toBeGreaterThan(50);
});
