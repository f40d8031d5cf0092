// What only a script can add to a history: expiring keys, and checks on them.
import { mustExist } from "@kvorum/base";
import type { Outcome } from "@kvorum/kv";
import type { Stage } from "@kvorum/scenario";
import { defineScenario, runScenario } from "@kvorum/scenario";
import { createFaultyCluster, type Tamper } from "@kvorum/scenario/testing/faulty-cluster";
import { createSimCluster } from "@kvorum/sim-cluster";
import { findPreset } from "@kvorum/wan";
import { expect, test } from "vitest";
import { importScripts } from "./import-scripts.ts";

const OUTCOME_UNKNOWN: Outcome = { kind: "failed", code: "outcome_unknown", message: "", leader: null };

const servesEventual: Tamper = (operation, send) =>
  send(operation.kind === "read" ? { ...operation, consistency: { level: "eventual" } } : operation);

async function runPlay(tamper: Tamper, play: (stage: Stage) => Promise<void>) {
  await using real = await createSimCluster({ topology: mustExist(findPreset("deploy"), "deploy"), seed: 1 });
  const scenario = defineScenario({ name: "checked", duration: "3s", adversary: "1s" }).scenario;
  const report = await runScenario({
    scenario,
    play,
    importScripts,
    cluster: createFaultyCluster(real, { tamper }),
    command: "",
    version: "",
  });
  expect(report.checks.filter(({ ok, name }) => !ok && !name.startsWith("consistency"))).toEqual([]);
  return mustExist(report.consistency, "the counts");
}

test.for<[string, Tamper, string | undefined]>([
  ["a correct cluster passes, also after they expire", (operation, send) => send(operation), undefined],
  ["a stale strong read fails", servesEventual, "strict-serializability"],
])("consistency check: with expiring keys, %s", async ([, tamper, checker]) => {
  const { violations, strong, unverifiedReads } = await runPlay(tamper, async (stage) => {
    const kv = await stage.openClient("europe-west3");
    await kv.set(["session"], 1, { expireIn: 60_000 });
    await stage.until(3000);
    const { versionstamp } = await kv.set(["session"], 2, { expireIn: 1000 });
    await kv.get(["session"]);
    await stage.until(9000);
    const expired = await kv.get(["session"]);
    expect(
      (
        await kv
          .atomic()
          .check({ key: ["session"], versionstamp })
          .commit()
      ).ok,
    ).toBe(false);
    expect((await kv.atomic().check(expired).set(["session"], 3).commit()).ok).toBe(true);
  });
  expect([violations[0]?.checker, strong, unverifiedReads]).toEqual([checker, 1, 1]);
});

test("consistency check: a commit without a response may have failed a check that the history leaves out", async () => {
  const losesResponse: Tamper = (operation, send) =>
    send(operation).then((outcome) => (outcome.kind === "check_failed" ? OUTCOME_UNKNOWN : outcome));
  const row = await runPlay(losesResponse, async (stage) => {
    const kv = await stage.openClient("us-east4");
    const acquire = (owner: string) =>
      kv
        .atomic()
        .check({ key: ["lock"], versionstamp: null })
        .set(["lock"], owner, { expireIn: 60_000 })
        .set(["owner"], owner)
        .commit();
    await acquire("first");
    await expect(acquire("second")).rejects.toMatchObject({ code: "outcome_unknown" });
    await kv.getMany([["lock"], ["owner"]]);
  });
  expect(row).toMatchObject({ unknownOutcomes: 1, strong: 1, violations: [] });
});
