import { expect, test } from "vitest";
import type { SceneDatacenter } from "../../protocol/scene.ts";
import { healingActions, isHealthy } from "./heal-cluster.ts";

function datacenter(name: string, state: SceneDatacenter["state"], flushMs: number | null = null): SceneDatacenter {
  return { datacenter: name, region: "local", part: "voter", state, lagEntries: 0, ageMs: 0, flushMs };
}

test("healing: each fault is undone by the matching action", () => {
  const scene = {
    datacenters: [datacenter("local-a", "up", 80), datacenter("local-b", "paused"), datacenter("local-c", "gone")],
    links: [],
    leader: "local-a",
  };
  expect(isHealthy(scene)).toBe(false);
  expect(healingActions(scene)).toEqual([
    { kind: "heal", a: null, b: null },
    { kind: "resume", datacenters: ["local-b"] },
    { kind: "restart", datacenters: ["local-c"], stopFirst: false },
  ]);
});

test("healing: a healthy cluster needs no action", () => {
  const scene = { datacenters: [datacenter("local-a", "up")], links: [], leader: "local-a" };
  expect(isHealthy(scene)).toBe(true);
  expect(healingActions(scene)).toEqual([]);
});

test("healing: a lag is a fault, so that no lesson starts with a paused region", () => {
  const scene = {
    datacenters: [{ ...datacenter("local-a", "up"), lag: "pause" } as const],
    links: [],
    leader: "local-a",
  };
  expect(isHealthy(scene)).toBe(false);
  expect(healingActions(scene)).toEqual([{ kind: "heal", a: null, b: null }]);
});
