import { regionCodeOf, topologyFrom } from "@kvorum/wan";
import { expect, test } from "vitest";

test.for([
  ["us-east-1,ap-south-1", "Mumbai", "ap-south-1"],
  ["us-east-1,ap-south-1", "virginia", "us-east-1"],
  ["us-east-1,ap-south-1", "United States (N. Virginia)", "us-east-1"],
  ["us-east-1,ap-south-1", "Tokyo", "ap-northeast-1"],
  ["us-east-1,ap-south-1", "us-east-1-a", "us-east-1-a"],
  ["us-east-1,ap-south-1", "Atlantis", "Atlantis"],
  ["eastus2,westeurope", "Virginia", "eastus2"],
  ["deploy", "Singapore", "asia-southeast1"],
] as const)("region argument: in %s, %s is %s", ([topology, name, code]) => {
  expect(regionCodeOf(topologyFrom(topology), name)).toBe(code);
});

test("region argument: a custom region precedes the city of its name", () => {
  const regions = [{ region: "london", datacenters: ["a"] }];
  expect(regionCodeOf(topologyFrom({ name: "own", primaryRegion: "london", regions }), "London")).toBe("london");
});

test("region argument: a place with two of the cluster's regions is refused", () => {
  expect(() => regionCodeOf(topologyFrom("us-east-1,us-east4"), "Virginia")).toThrow(/ambiguous.*us-east-1/);
});
