import { expect, test } from "vitest";
import type { Scene, SceneDatacenter } from "../../protocol/scene.ts";
import { SCENE } from "../testing/staged-updates.ts";
import { activeFaults, healAll } from "./active-faults.ts";

const CUT_OFF: Scene["links"][number] = { from: "asia-southeast1", to: null, bothWays: true, partitioned: true };

function change(name: string, changed: Partial<SceneDatacenter>): Scene["datacenters"] {
  return SCENE.datacenters.map((one) => (one.datacenter === name ? { ...one, ...changed } : one));
}

test("activeFaults: empty for a healthy cluster", () => {
  expect(activeFaults(SCENE)).toEqual([]);
});

test("activeFaults: a partitioned region is described, and healed at the same place", () => {
  const [broken] = activeFaults({ ...SCENE, links: [CUT_OFF] });
  expect(broken?.description).toBe("Singapore is cut off");
  expect(broken?.remedy?.action).toEqual({ kind: "heal", a: "asia-southeast1", b: null });
});

test("activeFaults: a slow and lossy link is one fault with both settings", () => {
  const links = [{ from: "us-east4", to: "europe-west3", bothWays: true, rttMs: 1_000, lossPercent: 20 }];
  expect(activeFaults({ ...SCENE, links }).map(({ description }) => description)).toEqual([
    "Virginia – Frankfurt: 1 s round trip, 20 % of packets lost",
  ]);
});

test("healAll: one action heals links and disks, and processes are started and resumed", () => {
  const gone = change("us-east4-c", { state: "gone", flushMs: 20 });
  const broken = activeFaults({ ...SCENE, links: [CUT_OFF], datacenters: gone });
  expect(healAll(broken)).toEqual([
    { kind: "heal", a: null, b: null },
    { kind: "restart", datacenters: ["us-east4-c"], stopFirst: false },
  ]);
});

test("healAll: a diverged datacenter is not wiped as a side effect", () => {
  const broken = activeFaults({ ...SCENE, datacenters: change("us-east4-c", { state: "diverged" }) });
  expect(broken).toHaveLength(1);
  expect(healAll(broken)).toEqual([]);
});

test("activeFaults: a lag is healed where it is, and by healAll", () => {
  const broken = activeFaults({ ...SCENE, datacenters: change("europe-west3-b", { lag: "pause" }) });
  expect(broken.map(({ remedy }) => remedy?.action)).toEqual([
    { kind: "lag", datacenters: ["europe-west3-b"], lag: null },
  ]);
  expect(healAll(broken)).toEqual([{ kind: "heal", a: null, b: null }]);
});

test("healAll: a datacenter that is down does not return with a lag", () => {
  const broken = activeFaults({ ...SCENE, datacenters: change("europe-west3-b", { state: "gone" }) });
  expect(healAll(broken).map(({ kind }) => kind)).toEqual(["heal", "restart"]);
});
