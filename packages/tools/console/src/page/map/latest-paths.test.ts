import { expect, test } from "vitest";
import type { Leg } from "../../protocol/update.ts";
import type { ClientName } from "../../protocol/user-action.ts";
import type { ActionRecord } from "../model.ts";
import { TOPOLOGY } from "../testing/staged-updates.ts";
import { latestPaths, showLegs } from "./latest-paths.ts";
import { layoutMap } from "./map-layout.ts";

const LEGS: readonly Leg[] = [
  { from: "asia-southeast1", to: "asia-southeast1-a", what: "asks", sentAtMs: 1_000, arrivedAtMs: 1_000.5 },
  { from: "asia-southeast1-a", to: "us-east4-a", what: "forwards", sentAtMs: 1_001, arrivedAtMs: 1_111 },
  { from: "us-east4-a", to: "asia-southeast1-a", what: "answers", sentAtMs: 1_112, arrivedAtMs: 1_222 },
];

function written(id: number, client: ClientName, legs: readonly Leg[]): ActionRecord {
  const outcome = { kind: "written", versionstamp: "00", datacentersDurable: 2, legs } as const;
  const act = { kind: "set", client, region: "asia-southeast1", key: "k", value: "v" } as const;
  return { id, atMs: 1_000, act, ended: { atMs: 1_230, outcome } };
}

test("latestPaths: each client's last operation with a known path", () => {
  const underWay = { ...written(4, "a", LEGS), ended: null };
  const records = [written(1, "b", LEGS), written(2, "a", LEGS), written(3, "a", []), underWay];
  expect(latestPaths(records).map(({ id }) => id)).toEqual([2, 1]);
  expect(latestPaths([])).toEqual([]);
});

test("showLegs: legs are drawn in sequence, and a WAN leg shows its duration and direction", () => {
  const shown = showLegs(LEGS, layoutMap(TOPOLOGY, { width: 940, height: 440 }));
  expect(shown.map(({ label }) => label?.text ?? null)).toEqual([null, "← 110 ms", "110 ms →"]);
  const [, there, back] = shown;
  expect(back?.beginsAfterMs).toBeGreaterThanOrEqual((there?.beginsAfterMs ?? 0) + (there?.lastsMs ?? 0));
});
