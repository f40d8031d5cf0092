import { expect, test } from "vitest";
import { resolveClientRegion } from "./client-region.ts";
import { CLOUD_REGIONS } from "./region-places.ts";
import { topologyFrom } from "./topology-from.ts";
import { WanModel } from "./wan-model.ts";

test("topologyFrom: the regions of deploy, as a list, give deploy", () => {
  const regions = ["us-east4", "europe-west3", "asia-southeast1"];
  for (const list of [regions, regions.join(","), regions.join(", ")]) {
    expect({ ...topologyFrom(list), name: "deploy" }).toEqual(topologyFrom("deploy"));
  }
});

test("client regions: every cloud region is one, and its links have the faults that were injected before", () => {
  const topology = topologyFrom("us-east4");
  const wan = new WanModel({ topology, seed: 1, enabled: true });
  wan.configure({ changes: [{ from: "us-east4-a", to: null, bothWays: true, partitioned: true }] });
  for (const name of CLOUD_REGIONS) {
    const from = resolveClientRegion(topology, name);
    const isCut = (to: string): boolean => wan.link({ from, to }).conditions.partitioned;
    expect([isCut("us-east4-a"), isCut("us-east4-b")], name).toEqual([true, false]);
  }
  expect(wan.configuredRttMs({ from: "eu-central-1", to: "us-east4-b" })).toBe(87.8);
});

test("client regions: a cloud region has no latency to a custom one, and is not taken for a typo", () => {
  expect(() => resolveClientRegion(topologyFrom("local"), "eu-central-1")).toThrow("add it to clientRegions and links");
});
