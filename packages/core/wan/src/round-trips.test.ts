import { expect, test } from "vitest";
import { describeRoundTrips, roundTripsOf } from "./round-trips.ts";
import { topologyFrom } from "./topology-from.ts";

const lineOf = (...given: Parameters<typeof roundTripsOf>) => describeRoundTrips(roundTripsOf(...given));

test("round trips: one line has the sources, their years and their error, and says how to give one's own", () => {
  expect(lineOf(topologyFrom("us-east-1,af-south-1"))).toBe(
    "Round trips: Skyplane and Azure, 2022–2026, typically 6% off. Give your own as a topology's links.",
  );
  expect([lineOf(topologyFrom("local")), lineOf(topologyFrom("us-east-1"))]).toEqual(["", ""]);
});

test("round trips: the derived ones are named, also those of clients and those within a place", () => {
  expect(lineOf(topologyFrom("us-east-1,eu-west-1"), ["me-west-1"])).toMatch(
    /Derived [^:]*: us-east-1 to me-west-1 \d+ ms, eu-west-1 to me-west-1 \d+ ms\. Give/,
  );
  expect(lineOf(topologyFrom("us-east-1,eastus"))).toContain(": us-east-1 to eastus 4.0 ms.");
});

test("round trips: a link overrides the table only if it has a time", () => {
  const links = [
    { a: "europe-west3", b: "us-east4", rttMs: 70 },
    { a: "us-east4", b: "asia-southeast1", lossPercent: 1 },
  ];
  const topology = topologyFrom({ extends: "deploy", links });
  expect(roundTripsOf(topology).slice(0, 2)).toEqual([
    { a: "us-east4", b: "europe-west3", rttMs: 70, origin: "given" },
    { a: "us-east4", b: "asia-southeast1", rttMs: 220.6, origin: "measured" },
  ]);
  expect(lineOf(topology)).toMatch(/^Round trips: 1 of 3 from your topology, the rest from Skyplane/);
});

test("round trips: a time may be given between datacenters", () => {
  const regions = ["us-east-1", "eu-west-1"].map((region, i) => ({ region, datacenters: [`dc${i}`] }));
  const links = [{ a: "dc0", b: "dc1", rttMs: 9 }];
  const topology = topologyFrom({ name: "t", primaryRegion: "eu-west-1", regions, links });
  expect(roundTripsOf(topology)).toEqual([{ a: "eu-west-1", b: "us-east-1", rttMs: 9, origin: "given" }]);
  expect(lineOf(topology)).toBe("Round trips: all from your topology.");
});

test("round trips: a topology file with a region in China is told to give them", () => {
  const regions = ["us-east-1", "cn-north-1"].map((region, i) => ({ region, datacenters: [`dc${i}`] }));
  expect(() => topologyFrom({ name: "t", primaryRegion: "us-east-1", regions })).toThrow(
    /between us-east-1 and cn-north-1 is known; kvorum has no built-in round-trip times for China.*file$/,
  );
});
