import { mustExist } from "@kvorum/base";
import type { Cluster } from "@kvorum/cluster";
import type { Outcome } from "@kvorum/kv";
import { isReportOk, outcomeOf, type Report } from "@kvorum/report";
import { createSimCluster } from "@kvorum/sim-cluster";
import { findPreset } from "@kvorum/wan";
import { expect, test } from "vitest";
import { loadScenario } from "../loading/parse-scenario.ts";
import { createFaultyCluster, type Tamper } from "../testing/faulty-cluster.ts";
import { consistencyCheckOf } from "./consistency-check.ts";
import { runScenario } from "./run-scenario.ts";

const SCENARIO = `
name: checked
duration: 3s
workloads:
  - { kind: register, clientRegion: us-east4, clients: 4, ratePerSecond: 100, roamTo: [asia-southeast1], roamPercent: 10 }
  - { kind: register, clientRegion: europe-west3, clients: 2, ratePerSecond: 20 }
`;
const DEPLOY = { topology: mustExist(findPreset("deploy"), "deploy"), seed: 1 };

function run(cluster: Cluster, text = SCENARIO): Promise<Report> {
  return runScenario({ scenario: loadScenario(text), cluster, command: "", version: "" });
}

test("consistency check: a correct cluster passes at every level, with a compacted log and with data from an earlier run", async () => {
  await using cluster = await createSimCluster({
    ...DEPLOY,
    settings: { logKeptBytesMax: 16_384, checkpointIntervalMsMin: 1_000 },
  });
  for (const report of [await run(cluster), await run(cluster)]) {
    expect(report.checks.filter((check) => outcomeOf(check) !== "passed")).toEqual([]);
    const { commits, strong, session, bounded, eventual } = mustExist(report.consistency, "the counts");
    expect(Math.min(commits, strong, session, bounded, eventual)).toBeGreaterThan(5);
  }
  expect(cluster.statuses[0]?.firstIndex).toBeGreaterThan(1);
});

function servesEventual(level: string): Tamper {
  return (operation, send) =>
    send(
      operation.kind === "read" && operation.consistency.level === level
        ? { ...operation, consistency: { level: "eventual" } }
        : operation,
    );
}

const TIMED_OUT: Outcome = { kind: "failed", code: "deadline_exceeded", message: "", leader: null };
const LIES: readonly (readonly [string, string, Tamper])[] = [
  ["serves strong reads from any replica", "strict-serializability", servesEventual("strong")],
  ["ignores bookmarks", "session", servesEventual("session")],
  ["ignores staleness bounds", "bounded-staleness", servesEventual("bounded")],
  [
    "ignores checks",
    "strict-serializability",
    (operation, send) =>
      send(operation.kind === "commit" ? { ...operation, write: { ...operation.write, checks: [] } } : operation),
  ],
  [
    "applies commits that it rejects",
    "durability",
    (operation, send) => send(operation).then((outcome) => (outcome.kind === "committed" ? TIMED_OUT : outcome)),
  ],
];

test.each(LIES)("consistency check: a cluster that %s fails (%s)", async (_, checker, tamper) => {
  await using cluster = await createSimCluster(DEPLOY);
  const report = await run(createFaultyCluster(cluster, { tamper }), `${SCENARIO}adversary: 1s`);
  expect(report.consistency?.violations[0]?.checker).toBe(checker);
  expect(isReportOk(report)).toBe(false);
});

test("consistency check: an empty history is inconclusive", () => {
  const nothing = { commits: 0, strong: 0, session: 0, bounded: 0, eventual: 0, unknownOutcomes: 3, violations: [] };
  expect(outcomeOf(consistencyCheckOf(nothing))).toBe("inconclusive");
});
