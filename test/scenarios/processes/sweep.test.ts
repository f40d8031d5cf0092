// kvorum sweep through the command line, on a topology of two datacenters that runs quickly.
import { once } from "node:events";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Sweep } from "@kvorum/sweep";
import { expect, test } from "vitest";
import { Workplace } from "../../support/kvorum.ts";

const RATE = "workloads.0.ratePerSecond";
/** The link carries about ten writes a second. */
const SCENARIO = `
name: pair
title: "<b>Two</b> regions"
topology:
  name: pair
  primaryRegion: west
  regions: [{ region: west, datacenters: [west-a] }, { region: east, datacenters: [east-a] }]
  links: [{ a: west, b: east, rttMs: 40, bandwidthBytesPerSecond: 100000 }]
duration: 10s
workloads:
  - { clientRegion: east, ratePerSecond: 5, arrivals: fixed, mix: { write: 100 }, keys: { count: 5 }, valueSizeBytes: 10000 }
`;

function createWorkplace(clientRegion = "west"): Workplace {
  const workplace = new Workplace();
  writeFileSync(
    join(workplace.directory, "pair.yaml"),
    SCENARIO.replace("clientRegion: east", `clientRegion: ${clientRegion}`),
  );
  return workplace;
}

const written = ({ directory }: Workplace, kind: string): string =>
  readFileSync(join(directory, "reports/pair-sweep", `sweep.${kind}`), "utf8");

test("sweep: a grid marks the saturated points, in JSON, CSV and a heat map", { tags: ["full"] }, async () => {
  await using workplace = createWorkplace();
  const size = "workloads.0.valueSizeBytes";
  const { points } = await workplace.json<Sweep>(
    "sweep",
    "pair",
    "--vary",
    `${RATE}=5,14`,
    "--vary",
    `${size}=100,10000`,
  );
  expect(points.map(({ values, saturated }) => [values[RATE], values[size], saturated])).toEqual([
    [5, 100, false],
    [5, 10_000, false],
    [14, 100, false],
    [14, 10_000, true],
  ]);
  expect(points[0]?.regions.find(({ region }) => region === "east")?.replicationLagMs?.p50).toBeCloseTo(24, -1);
  expect(written(workplace, "csv").split("\r\n")[4]).toMatch(/^14,10000,true,true,3,/);
  expect(written(workplace, "html")).toContain('class="heat-map"');
  expect(written(workplace, "html")).not.toContain("<b>");
});

test("sweep: --find lands at bandwidth divided by bytes per write", { tags: ["full"] }, async () => {
  await using workplace = createWorkplace();
  const { boundary } = await workplace.json<Sweep>("sweep", "pair", "--find", `${RATE}=2..20`, "--seeds", "1..1");
  expect(boundary).toMatchObject({ monotonic: true, value: expect.toSatisfy((rate: number) => rate > 9 && rate < 11) });
  expect(written(workplace, "html")).toContain(">saturated</text>");
  expect(written(workplace, "html")).toMatch(/Values tried: 2, 5.6, [\d., ]+ Higher ones were not tried/);
});

test("sweep: --find says how much growth an objective survives, although it allows saturation", {
  tags: ["full"],
}, async () => {
  await using workplace = new Workplace();
  const counts = [10, 25, 5, 5, 5, 5].map((count, i) => `${1_777_939_200 + 5 * i},${count}`);
  writeFileSync(join(workplace.directory, "writes.csv"), counts.join("\n"));
  writeFileSync(
    join(workplace.directory, "pair.yaml"),
    `${SCENARIO.replace("duration: 10s\n", "").replace("east, ratePerSecond: 5", "west, ramp: { file: writes.csv, per: 5s }")}
expectations: [{ metric: timeAboveMs, of: replicationLagMs, region: east, threshold: 1s, atMost: 8s }]`,
  );
  const { stdout } = await workplace.run(
    "sweep",
    "pair",
    "--find",
    "workloads.0.ramp.multiplier=1..4",
    "--seeds",
    "1..1",
  );
  // At 3.2 times, the peak sends 16 writes a second. Lag passes 1 s after 2.6 s. The 31 writes that wait at its end drain at 6.7 a
  // second, so a write waits under 1 s again after 3.2 s, and is applied 1 s later: 6.6 s in all. At 3.6 times, it is 8.7 s.
  const [, multiplier] =
    /The objective survives ([\d.]+) times the traffic in the file, which is \d+% growth/.exec(stdout) ?? [];
  expect(Number(multiplier)).toSatisfy((it: number) => it > 3.2 && it < 3.6);
  expect(stdout).toContain("ok, saturated");
});

test("sweep: --placement ranks the region of the clients first", { tags: ["full"] }, async () => {
  await using workplace = createWorkplace("east");
  const { stdout } = await workplace.run("sweep", "pair", "--placement");
  expect(stdout).toMatch(/^1\. east .*\n2\. west /m);
  expect(stdout).toContain("Best primary region by traffic-weighted latency: east");
});

test("sweep: --placement names no winner that built-in round trips cannot support", async () => {
  await using workplace = new Workplace();
  const sweep = async (links: readonly object[], candidates: string, ...more: string[]) => {
    const regions = [{ region: "eu-central-1", datacenters: ["a"] }];
    const topology = {
      name: "t",
      primaryRegion: "eu-central-1",
      regions,
      clientRegions: ["eu-west-1", "us-east-1"],
      links,
    };
    const workloads = [
      { clientRegion: "eu-west-1", ratePerSecond: 21 },
      { clientRegion: "us-east-1", ratePerSecond: 20 },
    ].map((it) => ({ ...it, arrivals: "fixed", mix: { write: 100 }, keys: { count: 5 } }));
    const scenario = { name: "pair", topology, duration: "2s", workloads };
    writeFileSync(join(workplace.directory, "pair.yaml"), JSON.stringify(scenario));
    return workplace.run("sweep", "pair", "--seeds", "1..1", "--placement", candidates, ...more);
  };
  const close = await sweep([], "Ireland; Virginia; Tokyo");
  expect(close.stderr).toContain("Regions: eu-west-1 (Ireland), us-east-1 (Virginia), ap-northeast-1 (Tokyo).");
  expect(close.stdout).toMatch(/^1\. eu-west-1 .*too close to call\n2\. us-east-1 .*too close to call\n3\. .*steady/m);
  expect(close.stdout).toMatch(
    /^Too close to call: 2 primary regions.*\n- eu-west-1.*\n- us-east-1.*\nNext: ap-northeast-1/m,
  );
  expect(`${close.stdout}${written(workplace, "html")}`).not.toMatch(/best (primary|placement)|weighted p99/i);
  // The remote half of the clients waits for a round trip of 74 ms. A mean of the two p99s would be half of that.
  expect(close.stdout).toMatch(/slowest p99.*\n(.*\n)?1\. .* 7\d\.\d ms in Virginia .*\n2\. .* 7\d\.\d ms in Ireland /);
  expect(JSON.parse(written(workplace, "json"))).toMatchObject({ tooCloseToCall: 2 });

  expect((await sweep([], "eu-west-1,ap-northeast-1")).stdout).toContain(
    "Best primary region by traffic-weighted latency: eu-west-1",
  );
  const own = [
    { a: "eu-west-1", b: "us-east-1", rttMs: 70 },
    { a: "eu-west-1", b: "eu-central-1", rttMs: 25 },
    { a: "us-east-1", b: "eu-central-1", rttMs: 90 },
  ];
  // With the user's own times, only chance can make it close, and 21 against 20 operations a second is within it.
  const { stdout } = await sweep(own, "eu-west-1,us-east-1", "--replicas", "0");
  expect(stdout).toMatch(/^Too close to call: 2 placements differ .* chance.*^Round trips: all from your topology/ms);
});

test("sweep: one wrong value is refused before anything runs", async () => {
  await using workplace = createWorkplace();
  const { exitCode, stderr } = await workplace.run("sweep", "pair", "--vary", `${RATE}=5,-1`);
  expect(exitCode).toBe(2);
  expect(stderr).not.toContain("running");
  expect(existsSync(join(workplace.directory, "reports"))).toBe(false);
});

test("sweep: Ctrl-C keeps the finished points", { tags: ["full"] }, async () => {
  await using workplace = createWorkplace();
  const child = workplace.start("sweep", "pair", "--vary", `${RATE}=1..400:1`);
  child.stdout?.resume();
  child.stderr?.on("data", (chunk) => {
    if (String(chunk).includes("finished point 1:")) {
      child.kill("SIGINT");
    }
  });
  expect(await once(child, "close")).toEqual([1, null]);
  const { complete, points }: Sweep = JSON.parse(written(workplace, "json"));
  expect([complete, points[0]?.seeds]).toEqual([false, [1, 2, 3]]);
});
