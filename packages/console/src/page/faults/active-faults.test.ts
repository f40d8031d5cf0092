import { expect, test } from "vitest";
import type { Scene, SceneDatacenter } from "../../protocol/scene.ts";
import { SCENE } from "../testing/staged-updates.ts";
import { activeFaults, healAll } from "./active-faults.ts";

const CUT_OFF: Scene["links"][number] = { from: "asia-southeast1", to: null, bothWays: true, partitioned: true };

function change(name: string, changed: Partial<SceneDatacenter>): Scene["datacenters"] {
  return SCENE.datacenters.map((one) => (one.datacenter === name ? { ...one, ...changed } : one));
}

test("activeFaults: nothing, where all is well", () => {
  expect(activeFaults(SCENE)).toEqual([]);
});

test("activeFaults: a region that is cut off is said in words, and healed where it was cut", () => {
  const [broken] = activeFaults({ ...SCENE, links: [CUT_OFF] });
  expect(broken?.says).toBe("Singapore is cut off");
  expect(broken?.remedy?.action).toEqual({ kind: "heal", a: "asia-southeast1", b: null });
});

test("activeFaults: a link that is slow and lossy is one thing, with both settings", () => {
  const links = [{ from: "us-east4", to: "europe-west3", bothWays: true, rttMs: 1_000, lossPercent: 20 }];
  expect(activeFaults({ ...SCENE, links }).map(({ says }) => says)).toEqual([
    "Virginia – Frankfurt: 1 s round trip, 20 % of packets lost",
  ]);
});

test("healAll: links and disks heal in one, processes are started and resumed", () => {
  const gone = change("us-east4-c", { state: "gone", flushMs: 20 });
  const broken = activeFaults({ ...SCENE, links: [CUT_OFF], datacenters: gone });
  expect(healAll(broken)).toEqual([
    { kind: "heal", a: null, b: null },
    { kind: "restart", datacenters: ["us-east4-c"], stopFirst: false },
  ]);
});

test("healAll: a datacenter that differs from the others is not wiped by the way", () => {
  const broken = activeFaults({ ...SCENE, datacenters: change("us-east4-c", { state: "diverged" }) });
  expect(broken).toHaveLength(1);
  expect(healAll(broken)).toEqual([]);
});
