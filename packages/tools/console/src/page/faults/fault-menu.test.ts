import { parseDatacenterId, parseRegion } from "@kvorum/base";
import { expect, test } from "vitest";
import type { Scene, SceneDatacenter } from "../../protocol/scene.ts";
import { SCENE, TOPOLOGY } from "../testing/staged-updates.ts";
import { menuOf, type Target } from "./fault-menu.ts";

const datacenter = (name: string): Target => ({ kind: "datacenter", datacenter: parseDatacenterId(name) });
const [virginia, frankfurt] = [parseRegion("us-east4"), parseRegion("europe-west3")];

function sceneWith(name: string, state: SceneDatacenter["state"]): Scene {
  return { ...SCENE, datacenters: SCENE.datacenters.map((one) => (one.datacenter === name ? { ...one, state } : one)) };
}

function titles(target: Target, scene: Scene): readonly string[] {
  return menuOf(target, scene, TOPOLOGY).map(({ title }) => title);
}

test("menuOf: a leader can transfer leadership, another voter can receive it, a learner neither", () => {
  expect(titles(datacenter("us-east4-a"), SCENE)).toContain("Transfer leadership");
  expect(titles(datacenter("us-east4-b"), SCENE)).toContain("Make leader");
  expect(titles(datacenter("europe-west3-a"), SCENE).filter((title) => title.includes("lead"))).toEqual([]);
});

test("menuOf: a killed node can be started, but not killed again", () => {
  const offered = titles(datacenter("us-east4-c"), sceneWith("us-east4-c", "gone"));
  expect(offered).toContain("Start");
  expect(offered).not.toContain("Kill");
});

test("menuOf: a paused node can be resumed", () => {
  expect(titles(datacenter("us-east4-c"), sceneWith("us-east4-c", "paused"))).toContain("Resume");
});

test("menuOf: a forced failover asks for confirmation, and says what may be lost", () => {
  const regions = SCENE.regions.map((one) => (one.region === frankfurt ? { ...one, lagEntries: 3 } : one));
  const menu = menuOf({ kind: "region", region: frankfurt }, { ...SCENE, regions }, TOPOLOGY);
  const [planned, forced] = menu.find(({ title }) => title === "Fail over to Frankfurt")?.choices ?? [];
  expect(planned).toMatchObject({ action: { kind: "failover", to: frankfurt, force: false }, warning: null });
  expect(forced?.action).toEqual({ kind: "failover", to: frankfurt, force: true });
  expect(forced?.warning).toContain(
    "Virginia acknowledged and Frankfurt has not received are lost. It is 3 entries behind",
  );
});

test("menuOf: the primary region is not offered as a failover target", () => {
  expect(titles({ kind: "region", region: virginia }, SCENE).filter((title) => title.startsWith("Fail over"))).toEqual(
    [],
  );
});

test("menuOf: a link can be cut in either direction", () => {
  const [cut] = menuOf({ kind: "link", a: virginia, b: frankfurt }, SCENE, TOPOLOGY);
  expect(cut?.choices.map(({ label, action }) => [label, action])).toEqual([
    ["Both ways", { kind: "partition", a: virginia, b: frankfurt, oneWay: false }],
    ["Virginia → Frankfurt", { kind: "partition", a: virginia, b: frankfurt, oneWay: true }],
    ["Frankfurt → Virginia", { kind: "partition", a: frankfurt, b: virginia, oneWay: true }],
  ]);
});

test.each([
  ["datacenter", datacenter("europe-west3-a")],
  ["region", { kind: "region", region: frankfurt } as const],
])("menuOf: everything can be done to a %s", (_kind, target) => {
  const kinds = menuOf(target, SCENE, TOPOLOGY).flatMap(({ choices }) => choices.map(({ action }) => action.kind));
  const wanted = [
    "partition",
    "slow-link",
    "loss",
    "bandwidth",
    "heal",
    "pause",
    "kill",
    "restart",
    "slow-disk",
    "wipe",
  ];
  expect(kinds).toEqual(expect.arrayContaining(wanted));
});

test("menuOf: wiping most of the voters warns that writes stop", () => {
  const warningFor = (target: Target): string | null | undefined =>
    menuOf(target, SCENE, TOPOLOGY).find(({ title }) => title === "Wipe")?.choices[0]?.warning;
  expect(warningFor({ kind: "region", region: virginia })).toContain("writes stop");
  expect(warningFor({ kind: "region", region: frankfurt })).toContain("restored from other replicas");
});

test("menuOf: without a region lease, only a primary one that is down is asserted to be", () => {
  const forcedWith = (state: SceneDatacenter["state"]) => {
    const datacenters = SCENE.datacenters
      .filter(({ region }) => region !== "asia-southeast1")
      .map((one) => (one.region === virginia ? { ...one, state } : one));
    const menu = menuOf({ kind: "region", region: frankfurt }, { ...SCENE, datacenters, isLeaseOff: true }, TOPOLOGY);
    return menu.find(({ title }) => title === "Fail over to Frankfurt")?.choices[1]?.action;
  };
  expect(forcedWith("gone")).toMatchObject({ primaryDown: true });
  expect(forcedWith("silent")).not.toHaveProperty("primaryDown");
});

test("menuOf: learners can get a lag and lose it, and voters cannot get one", () => {
  const lagsOffered = (target: Target, scene: Scene) =>
    menuOf(target, scene, TOPOLOGY)
      .flatMap(({ choices }) => choices)
      .flatMap(({ action }) => (action.kind === "lag" ? [action.lag] : []));
  const paused: Scene = { ...SCENE, datacenters: SCENE.datacenters.map((one) => ({ ...one, lag: "pause" })) };
  for (const target of [datacenter("europe-west3-b"), { kind: "region", region: frankfurt } as const]) {
    expect(lagsOffered(target, SCENE)).toEqual([2_000, 10_000, "pause"]);
    expect(lagsOffered(target, paused)).toEqual([2_000, 10_000, "pause", null]);
  }
  expect(lagsOffered(datacenter("us-east4-b"), SCENE)).toEqual([]);
  expect(lagsOffered({ kind: "region", region: virginia }, SCENE)).toEqual([]);
});
