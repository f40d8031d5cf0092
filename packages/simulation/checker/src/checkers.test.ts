import { expect, test } from "vitest";
import { checkBoundedStaleness, checkReportedAges } from "./check-bounded-staleness.ts";
import { checkConsistentPrefix } from "./check-consistent-prefix.ts";
import { checkDurability } from "./check-durability.ts";
import { checkExactlyOnce } from "./check-exactly-once.ts";
import { type CheckContext, checkHistory } from "./check-history.ts";
import { checkSessions } from "./check-session.ts";
import type { LogBranch, ReplicatedLog } from "./replicated-log.ts";
import { checkLinearizability } from "./testing/check-linearizability.ts";
import { commitsOf, eventsOf, historyOf, type Line, logOf, versionstampOf } from "./testing/scripted-history.ts";
import type { Verdict } from "./verdict.ts";

const messages = ({ violations }: Verdict): readonly string[] => violations.map(({ message }) => message);
const LOG = logOf({ 1: { x: "1" }, 2: { y: "1" }, 3: { x: "2" }, 4: { y: null } });

const durability = (lines: readonly Line[], log: ReplicatedLog, lost: readonly string[] = []) =>
  messages(checkDurability({ history: historyOf(lines, log), log, certificate: new Set(lost) }));

test("durability: an acknowledged commit is in the log, unless the certificate says that it was lost", () => {
  const lines: readonly Line[] = [{ by: "a", ms: [0, 10], wrote: { x: "1" }, end: 1 }];
  expect(durability(lines, logOf({ 1: { x: "1" } }))).toEqual([]);
  expect(durability(lines, logOf({}))[0]).toMatch(/was acknowledged .* the log does not have it/);
  expect(durability(lines, logOf({}), [versionstampOf(1)])).toEqual([]);
  expect(durability(lines, logOf({ 1: { x: "1" } }), [versionstampOf(1)])[0]).toMatch(/certificate says/);
});

test("durability: the log has the mutations that were acknowledged", () => {
  const lines: readonly Line[] = [{ by: "a", ms: [0, 10], wrote: { x: "1", y: "1" }, end: 1 }];
  expect(durability(lines, logOf({ 1: { x: "1" } }))[0]).toMatch(/other mutations/);
});

test("durability: what was refused is not in the log, what stayed unknown may be", () => {
  const line = { by: "a", ms: [0, 10], wrote: { x: "1" } } as const;
  expect(durability([{ ...line, end: "refused" }], logOf({ 1: { x: "1" } }))[0]).toMatch(/refused, and the log has it/);
  expect(durability([{ ...line, end: "check_failed" }], logOf({ 1: { x: "1" } }))).toHaveLength(1);
  expect(durability([{ ...line, end: "unknown" }], logOf({ 1: { x: "1" } }))).toEqual([]);
});

test("durability: versionstamps increase along the log", () => {
  const [first, second] = commitsOf({ 1: { x: "1" }, 2: { x: "2" } });
  const commits = first === undefined || second === undefined ? [] : [second, first, first];
  expect(durability([], { commits, branches: [] })).toHaveLength(2);
});

test("exactly once: a commit is in the log once, identified by its id or its mutations", () => {
  const lines: readonly Line[] = [
    { by: "a", ms: [0, 10], wrote: { x: "1" }, end: "unknown", id: "a" },
    { by: "b", ms: [20, 30], wrote: { x: "1" }, end: 2, id: "a" },
  ];
  expect(messages(checkExactlyOnce(historyOf(lines, logOf({ 2: { x: "1" } }))))).toEqual([]);
  const twice = messages(checkExactlyOnce(historyOf(lines, logOf({ 1: { x: "1" }, 2: { x: "1" } }))));
  expect(twice[0]).toMatch(/requested 1 times and appears in the log 2 times/);
  const commits = commitsOf({ 1: { x: "1" }, 2: { x: "1" } }).map((commit) => ({
    ...commit,
    commitId: { clientId: "a", sequence: 1 },
  }));
  expect(messages(checkExactlyOnce(historyOf(lines, { commits, branches: [] })))[0]).toMatch(
    /commit a\/1 appears .* twice/,
  );
});

test("exactly once: all attempts of a commit get the same result", () => {
  const lines: readonly Line[] = [
    { by: "a", ms: [0, 10], wrote: { x: "1" }, end: 1, id: "a" },
    { by: "b", ms: [20, 30], wrote: { x: "1" }, end: 2, id: "a" },
  ];
  expect(messages(checkExactlyOnce(historyOf(lines)))[0]).toMatch(/returned two outcomes/);
});

const sessions = (lines: readonly Line[], log: ReplicatedLog = LOG) => messages(checkSessions(historyOf(lines, log)));
const OWN_WRITE: Line = { by: "a", ms: [0, 10], wrote: { x: "2" }, end: 3, session: "s" };

test("session: it reads its own writes, and another session need not", () => {
  const stale = { by: "a", ms: [20, 30], saw: { x: ["1", 1] }, level: "session" } as const;
  expect(sessions([OWN_WRITE, { ...stale, session: "s", at: 2 }])[0]).toMatch(/older than its own write/);
  expect(sessions([OWN_WRITE, { ...stale, session: "s" }])).toHaveLength(1);
  expect(sessions([OWN_WRITE, { ...stale, session: "t", at: 2 }])).toEqual([]);
  expect(sessions([OWN_WRITE, { ...stale, session: "s", level: "eventual", at: 2 }])).toEqual([]);
});

test("session: what it reads never becomes older", () => {
  const lines = (second: number): readonly Line[] => [
    { by: "a", ms: [0, 10], saw: { x: ["2", 3] }, level: "session", session: "s", at: 3, datacenter: "r-a" },
    { by: "a", ms: [20, 30], saw: { y: ["1", 2] }, level: "session", session: "s", at: second, datacenter: "r-b" },
  ];
  expect(sessions(lines(3))).toEqual([]);
  expect(sessions(lines(2))[0]).toMatch(/older than what it had read/);
});

test("session: a bookmark is reached, or rejected if its branch was abandoned", () => {
  const read = { by: "a", ms: [0, 10], saw: { x: ["1", 1] }, level: "session", bookmark: 3 } as const;
  expect(sessions([{ ...read, at: 2 }])[0]).toMatch(/carried bookmark/);
  expect(sessions([{ ...read, saw: { x: ["2", 3] }, at: 3 }])).toEqual([]);
  expect(sessions([{ ...read, at: 3, epoch: 1 }], FORKED)[0]).toMatch(/of an abandoned branch/);
});

const BRANCH: LogBranch = {
  after: versionstampOf(1),
  until: versionstampOf(4),
  commits: commitsOf({ 2: { x: "lost" } }),
};
const FORKED: ReplicatedLog = {
  commits: [...commitsOf({ 1: { x: "1" } }), ...commitsOf({ 3: { y: "2" } }, 1)],
  branches: [BRANCH],
};

test("session: one that has seen a lost branch is not silently moved off it", () => {
  const lines: readonly Line[] = [
    { by: "a", ms: [0, 10], wrote: { x: "lost" }, end: 2, session: "s" },
    { by: "a", ms: [20, 30], saw: { x: ["1", 1] }, level: "session", session: "s", at: 3, epoch: 1 },
  ];
  expect(sessions(lines, FORKED)[0]).toMatch(/seen an abandoned branch/);
});

const prefix = (lines: readonly Line[], log: ReplicatedLog | null = LOG) =>
  messages(checkConsistentPrefix(historyOf(lines, log)));
const eventual = (by: string, ms: readonly [number, number]) => ({ by, ms, level: "eventual" }) as const;

test("consistent prefix: a read is the state at the versionstamp that it was served at", () => {
  expect(prefix([{ ...eventual("a", [0, 10]), saw: { x: ["1", 1], y: ["1", 2] }, at: 2 }])).toEqual([]);
  expect(prefix([{ ...eventual("a", [0, 10]), saw: { x: ["1", 1], y: ["1", 2] }, at: 3 }])[0]).toMatch(
    /saw x = 1 .* where the log has x = 2/,
  );
  expect(prefix([{ ...eventual("a", [0, 10]), saw: { y: ["1", 2] }, at: 4 }])[0]).toMatch(/where the log has y absent/);
});

test("consistent prefix: a read without a versionstamp must match some prefix", () => {
  expect(prefix([{ ...eventual("a", [0, 10]), saw: { x: ["1", 1], y: null } }])).toEqual([]);
  expect(prefix([{ ...eventual("a", [0, 10]), saw: { x: ["2", 3], y: ["1", 2] } }])).toEqual([]);
  expect(prefix([{ ...eventual("a", [0, 10]), saw: { x: null, y: ["1", 2] } }])[0]).toMatch(/not a prefix of the log/);
});

test("consistent prefix: a long fork is two replicas that show two writes in different orders", () => {
  const lines: readonly Line[] = [
    { by: "w", ms: [0, 10], wrote: { x: "1" }, end: 1 },
    { by: "v", ms: [0, 10], wrote: { y: "1" }, end: 2 },
    { ...eventual("a", [20, 30]), saw: { x: ["1", 1], y: null } },
    { ...eventual("b", [20, 30]), saw: { x: null, y: ["1", 2] } },
  ];
  expect(prefix(lines, null)).toHaveLength(1);
});

test("consistent prefix: one incarnation of a replica never goes backwards", () => {
  const read = (ms: readonly [number, number], at: number, incarnation: number | null = 0): Line => ({
    ...eventual(`a${at}`, ms),
    saw: { x: ["1", 1] },
    at,
    incarnation,
  });
  expect(prefix([read([0, 10], 2), read([20, 30], 1)])[0]).toMatch(/r-a#0 went backwards/);
  expect(prefix([read([0, 10], 2), read([5, 30], 1)])).toEqual([]);
  expect(prefix([read([0, 10], 2), read([20, 30], 1, 1)])).toEqual([]);
  expect(prefix([read([0, 10], 2, null), read([20, 30], 1, null)])).toEqual([]);
});

test("consistent prefix: each lineage has its own states", () => {
  const saw = (value: string, index: number, epoch: number) => ({
    ...eventual(`a${epoch}`, [0, 10] as const),
    saw: { x: [value, index] as const },
    at: 3,
    epoch,
    datacenter: `r-${epoch}`,
  });
  expect(prefix([saw("lost", 2, 0), saw("1", 1, 1)], FORKED)).toEqual([]);
  expect(prefix([saw("1", 1, 0)], FORKED)).toHaveLength(1);
  expect(prefix([saw("lost", 2, 1)], FORKED)).toHaveLength(1);
});

test("bounded staleness: what was acknowledged before the bound is seen", () => {
  const lines = (invokedMs: number, at?: number): readonly Line[] => [
    { by: "w", ms: [0, 10], wrote: { x: "1" }, end: 1 },
    { by: "w", ms: [11, 20], wrote: { x: "2" }, end: 3 },
    {
      by: "a",
      ms: [invokedMs, invokedMs + 10],
      saw: { x: ["1", 1] },
      level: "bounded",
      maxStalenessMs: 50,
      ...(at === undefined ? {} : { at }),
    },
  ];
  const bounded = (script: readonly Line[], clockErrorMs = 0) =>
    messages(checkBoundedStaleness(historyOf(script), { clockErrorMs }));
  expect(bounded(lines(69))).toEqual([]);
  expect(bounded(lines(71))[0]).toMatch(/bound 50 ms missed .* 51\.000 ms before/);
  expect(bounded(lines(71, 2))).toHaveLength(1);
  expect(bounded(lines(71), 5)).toEqual([]);
});

test("reported age: covers the time since the acknowledgement of a missed write, unless it is unknown", () => {
  const verdicts = [0, 50, 52, null].map((ageMs) => {
    const lines: readonly Line[] = [
      { by: "w", ms: [0, 10], wrote: { x: "1" }, end: 1 },
      { by: "w", ms: [11, 20], wrote: { x: "2" }, end: 3 },
      { by: "a", ms: [71, 81], saw: { x: ["1", 1] }, level: "eventual", at: 1, ageMs },
    ];
    return checkReportedAges(historyOf(lines), 0);
  });
  expect(verdicts.map(({ violationsFound }) => violationsFound)).toEqual([1, 1, 0, 0]);
  expect(verdicts.map(({ checked }) => checked)).toEqual([1, 1, 1, 0]);
});

const linearizability = (lines: readonly Line[], stepsMax = 10_000) =>
  checkLinearizability(historyOf(lines), { stepsMax });

test("linearizability: a register is checked by its values alone", () => {
  const writes: readonly Line[] = [
    { by: "a", ms: [0, 10], wrote: { x: "1" }, end: 9 },
    { by: "b", ms: [5, 20], wrote: { x: "2" }, end: 8 },
  ];
  const read = (by: string, ms: readonly [number, number], value: string): Line => ({ by, ms, saw: { x: [value, 7] } });
  expect(linearizability([...writes, read("c", [30, 40], "1"), read("d", [35, 45], "1")]).violations).toEqual([]);
  const both = [...writes, read("c", [30, 40], "1"), read("d", [50, 60], "2")];
  expect(messages(linearizability(both))[0]).toMatch(/no order of 4 operations explains the answer of ok read #3 of d/);
});

test("linearizability: an unknown write may happen late or never, and groups of keys are checked separately", () => {
  const unknown: Line = { by: "w", ms: [0, 10], wrote: { x: "1" }, end: "unknown" };
  const absent: Line = { by: "a", ms: [20, 30], saw: { x: null } };
  const present: Line = { by: "a", ms: [40, 50], saw: { x: ["1", 1] } };
  expect(linearizability([unknown, absent]).violations).toEqual([]);
  expect(linearizability([unknown, absent, present]).violations).toEqual([]);
  const later: Line = { by: "a", ms: [60, 70], saw: { x: null } };
  const back = [unknown, present, later, { by: "b", ms: [0, 9], saw: { y: null } } as const];
  expect(linearizability(back)).toMatchObject({ checked: 4, violationsFound: 1 });
});

test("linearizability: a search that hits its limit is inconclusive", () => {
  const lines = Array.from(
    { length: 20 },
    (_, i): Line => ({ by: `w${i}`, ms: [0, 10], wrote: { x: `${i}` }, end: i + 1 }),
  );
  const verdict = linearizability([...lines, { by: "r", ms: [20, 30], saw: { x: ["none", 99] } }], 500);
  expect(verdict).toMatchObject({ checked: 0, inconclusive: 21, violationsFound: 0 });
});

const CONTEXT: CheckContext = { log: null, certificate: new Set(), clockErrorMs: 0 };

test("checkHistory: a checker with nothing to check is skipped with the reason, and never passes", () => {
  const { ok, reports } = checkHistory(eventsOf([OWN_WRITE]), CONTEXT);
  expect(ok).toBe(true);
  const statuses = reports.map(({ checker, status, checked }) => [checker, status, checked]);
  expect(statuses).toEqual([
    ["strict-serializability", "passed", 1],
    ["durability", "skipped", 0],
    ["exactly-once", "passed", 1],
    ["session", "skipped", 0],
    ["consistent-prefix", "skipped", 0],
    ["bounded-staleness", "skipped", 0],
  ]);
  expect(reports.find(({ checker }) => checker === "durability")?.reason).toBe("the log of the cluster is not known");
});
