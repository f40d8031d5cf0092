import { parseDatacenterId, parseRegion } from "@kvorum/base";
import type { NodeStatus } from "@kvorum/protocol";
import { expect, test } from "vitest";
import { nodeStatus } from "../testing/node-status.ts";
import { historyProblems } from "./history-problems.ts";
import { replaceDiskAdvice } from "./replace-disk.ts";

const OLD = {
  id: "00000000000a",
  lastIndex: 90,
  lastCommitAtMs: 1_000,
  sizeBytes: 2_000_000,
  unconfirmed: [],
  others: [],
};
const NEW = { ...OLD, id: "00000000000b", lastIndex: 2, lastCommitAtMs: 2_000, sizeBytes: 4_000 };
const STOPPED = { history: NEW, diverged: { index: 0, own: NEW.id, others: OLD.id } };
const LEADER = { role: "leader" } as const;

function cluster(voters: string, nodes: Record<string, Partial<NodeStatus>>) {
  const configuration = { voters: voters.split(" ").map(parseDatacenterId), outgoing: [], learners: [] };
  return Object.entries(nodes).map(([name, fields]) => {
    const place = { datacenter: parseDatacenterId(name), region: parseRegion(name) };
    return nodeStatus({
      ...place,
      role: "learner",
      lastIndex: 9,
      appliedIndex: 9,
      history: OLD,
      configuration,
      ...fields,
    });
  });
}

function report(...given: Parameters<typeof cluster>) {
  return historyProblems(cluster(...given), { clusterFlag: "", needsPrimaryDown: true })
    .map(({ verdict, detail, remedy }) => `${verdict}: ${detail}; ${remedy}`)
    .join("\n");
}

test("history problems: one history has none, also during an upgrade", () => {
  expect(report("eu", { eu: LEADER, us: {} })).toBe("");
  expect(report("eu", { eu: { ...LEADER, history: { ...OLD, id: "1000-0" } }, us: { history: null } })).toBe("");
});

test("history problems: a stopped cluster is described beside the existing one, and backed up before it is replaced", () => {
  const found = report("eu", { eu: LEADER, us: STOPPED });
  expect(found).toMatch(/00000000000a at eu \(last commit 1970-01-01T00:00:01.000Z at index 90, 2(\.0+)? MB\)/);
  expect(found).toMatch(
    /00000000000b at us \(last commit .* at index 2, .*kvorum backup .* --datacenter us.*stop us,/s,
  );
});

test("history problems: while the existing cluster has no leader, the advice is a failover, and to keep all data", () => {
  const found = report("us", { eu: {}, us: STOPPED });
  expect(found).toMatch(/keep the data of us.*kvorum failover --to eu --force --primary-down/s);
  expect(found).not.toContain("empty directory");
});

test("history problems: no failover is advised while a voter that does not respond may have the data", () => {
  expect(report("us silent", { eu: {}, us: STOPPED })).not.toContain("failover");
});

test("history problems: after two of three disks are lost, a failover is advised only if a learner is ahead of the third voter", () => {
  const empty = { isRecovering: true, lastIndex: 0 };
  expect(report("a b c", { a: empty, b: empty, c: { lastIndex: 8 }, eu: {} })).toContain(
    "kvorum failover --to eu --force",
  );
  expect(report("a b c", { a: empty, b: empty, eu: {}, c: {} })).toBe("");
});

test("history problems: of two running histories neither is preferred", () => {
  expect(report("eu", { eu: LEADER, us: { ...LEADER, history: NEW } })).toMatch(
    /^bad: .*cannot know.*keep their data.*same run of kvorum restore$/,
  );
});

test("history problems: a drill elsewhere and a provisional cluster are warnings", () => {
  const others = [{ ...NEW, datacenter: "eu" }];
  expect(report("eu", { eu: LEADER, us: { history: { ...OLD, others } } })).toMatch(/^warning: .*call themselves eu /);
  expect(report("eu", { eu: { ...LEADER, history: { ...OLD, unconfirmed: ["us"] } } })).toMatch(
    /^warning: .*provisional.* us,/,
  );
});

test.for<[string, Record<string, Partial<NodeStatus>>, boolean]>([
  ["a leader with a majority", { a: LEADER, b: {} }, true],
  ["no leader", { a: {}, b: {} }, false],
  ["a leader that needs the node's vote", { a: LEADER }, false],
  ["a voter that is recovering", { a: LEADER, b: { isRecovering: true } }, false],
  ["a leader without its lease", { a: { ...LEADER, lease: { held: false, expiresInMs: 0 } }, b: {} }, false],
  ["a leader of another history", { a: { ...LEADER, history: NEW }, b: { history: NEW } }, false],
])("replace a disk: with %s", ([, others, isAdvised]) => {
  expect(replaceDiskAdvice(["c"], cluster("a b c", { ...others, c: {} }))).toMatch(
    isAdvised ? /empty directory/ : /^keep the data/,
  );
});

test("replace a disk: a diverged node may have writes that the leader lacks", () => {
  const d = { diverged: { index: 9, own: "aa", others: "bb" } };
  const advice = replaceDiskAdvice(["d"], cluster("a b c", { a: LEADER, b: {}, c: {}, d }));
  expect(advice).toMatch(/keep the data of d: it may be the only copy/);
  expect(advice).not.toContain("healthy");
});
