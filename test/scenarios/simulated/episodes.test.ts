// The episodes of real runs: their words, and their times and peaks against the report's series and against arithmetic.
import { expect, test } from "vitest";
import { answerOf, paragraphText } from "../../../packages/scenarios/report/src/answer.ts";
import { episodesOf } from "../../../packages/scenarios/report/src/episodes.ts";
import { renderReportPage } from "../../../packages/scenarios/report/src/html/report-page.ts";
import { renderJunit } from "../../../packages/scenarios/report/src/junit.ts";
import { renderMarkdown } from "../../../packages/scenarios/report/src/markdown.ts";
import type { Report } from "../../../packages/scenarios/report/src/report.ts";
import { formatReportTable } from "../../../packages/scenarios/report/src/report-table.ts";
import { compareEpisodes } from "../../../packages/scenarios/scenario/src/testing/compare-episodes.ts";
import { runText } from "../../../packages/scenarios/scenario/src/testing/run-text.ts";
import { findingsOf } from "../../../packages/scenarios/sweep/src/sweep.ts";
import { summarizePoint } from "../../../packages/scenarios/sweep/src/sweep-point.ts";
import { findUnexplainedNumbers } from "../../support/answer-numbers.ts";

const TOPOLOGY = {
  name: "pair",
  primaryRegion: "west",
  regions: [
    { region: "west", datacenters: ["west-a", "west-b", "west-c"] },
    { region: "east", datacenters: ["east-a"] },
  ],
  links: [{ a: "west", b: "east", rttMs: 100, bandwidthBytesPerSecond: 100_000 }],
};
const WRITES = { clientRegion: "west", ratePerSecond: 10, arrivals: "fixed", mix: { write: 100 }, keys: { count: 5 } };

async function run(fields: object, workload: object = {}): Promise<Report> {
  const report = await runText(
    JSON.stringify({ name: "test", workloads: [{ ...WRITES, ...workload }], ...fields }),
    TOPOLOGY,
  );
  expect(compareEpisodes(report)).toEqual([]);
  return report;
}

function answerText(report: Report): readonly string[] {
  return answerOf(report, { isComplete: true }).map(paragraphText);
}

const partition = (at: string, duration: string) => ({ at, for: duration, fault: { kind: "partition", a: "east" } });

test("episodes: overlapping faults are one episode, the worst comes first, and every format has the same words", async () => {
  const report = await run({
    duration: "10s",
    timeline: [
      partition("1s", "1s"),
      partition("4s", "3s"),
      { at: "5s", for: "1s", fault: { kind: "pause", target: "east-a" } },
    ],
  });
  const [worst = "", second, last, ...others] = answerText(report);
  expect(worst).toMatch(
    /^East fell behind from 4\.\d\d s to 7\.\d\d s, by up to 3\d{3} ms, during the partition of east and the pause of east-a\./,
  );
  expect(worst.match(/caught up [\d.]+ ms after the last fault ended/g)).toHaveLength(1);
  expect(second).toMatch(
    /^East fell behind from 1\.\d\d s to 2\.\d\d s, by up to 1\d{3} ms, during the partition of east\./,
  );
  expect([last, others]).toEqual(["No operation failed, and no acknowledged write was lost.", []]);
  const points = [summarizePoint({ rate: 10 }, [report])];
  const sweep = {
    schemaVersion: 1,
    scenario: "",
    title: "",
    mode: "sim",
    command: "",
    settings: [],
    seeds: [1],
    complete: true,
    wallMs: 0,
    points,
    boundary: null,
    tooCloseToCall: 0,
  } as const;
  const formats = [
    formatReportTable(report, { color: false, width: 100, details: false }),
    renderMarkdown(report).replaceAll("**", ""),
    renderJunit(report),
    renderReportPage(report).replace(/<[^>]*>/g, ""),
    findingsOf(sweep).join(" "),
  ];
  for (const text of formats) {
    expect(text.replace(/\s+/g, " ")).toContain(worst);
  }
  // The comparison must notice a wrong time or peak.
  for (const wrong of [{ fromMs: 5_500 }, { toMs: 5_500 }, { toMs: 9_000 }, { peakLagMs: 2_000 }]) {
    const backlogs = report.backlogs?.map((backlog) => (backlog.fromMs > 4_000 ? { ...backlog, ...wrong } : backlog));
    expect(compareEpisodes({ ...report, backlogs })).not.toEqual([]);
  }
  // Earlier releases did not record backlogs.
  expect(answerText({ ...report, backlogs: undefined })[0]).toMatch(
    /^A replica in east fell behind from 4\.00 s to 7\.\d\d s, by up to 3\d{3} ms/,
  );
});

test("episodes: a burst whose backlog drains is not called endless", async () => {
  const phases = [
    { name: "burst", duration: "4s", load: 4 },
    { name: "after", duration: "10s" },
  ];
  const report = await run({ phases }, { ratePerSecond: 5, valueSizeBytes: 10_000 });
  // 80 writes of 10 kB take 8 s to cross the link. The 40 that wait after 4 s drain at 10 − 5 a second. Headers add a few percent.
  expect(report.backlogs).toHaveLength(1);
  expect(Math.abs(Number(report.backlogs?.[0]?.peakLagMs) - 4_250)).toBeLessThan(250);
  expect(Math.abs(Number(report.backlogs?.[0]?.toMs) - 12_750)).toBeLessThan(750);
  expect(answerText(report)[0]).toMatch(
    /^East fell behind .*, while its link was full\. .*the backlog then drained\.$/,
  );
  expect(formatReportTable(report, { color: false, width: 200, details: true })).not.toMatch(/steady state|longer run/);
});

test("episodes: a killed leader's outage is reported without a probe, and recovery counts from the restart", async () => {
  const plain = await run({
    duration: "6s",
    timeline: [{ at: "1s", for: "3s", fault: { kind: "kill", target: "leader" } }],
  });
  expect(plain.outages).toHaveLength(1);
  // The write that was due first waited for the whole outage, and perhaps for one more retry.
  expect(Math.abs(Number(plain.outages[0]?.rtoMs) - Number(plain.regions[0]?.writeMs.max))).toBeLessThan(300);
  expect(answerText(plain)[0]).toMatch(
    /^Writes from west were unavailable for \d+ ms, from 1\.\d\d s .* the crash of west-.\. .*caught up [\d.]+ ms after the fault ended\.$/,
  );
});

test("episodes: the outage of a region that writes rarely is a lower bound in every format", async () => {
  const timeline = [{ at: "2s", for: "10s", fault: { kind: "kill", target: "west" } }];
  const report = await run({ duration: "20s", timeline }, { clientRegion: "east", ratePerSecond: 0.17 });
  const [, length = ""] =
    /^Writes from east were unavailable for (at least \d+ ms) \(first seen at 3\.34 s\)/.exec(
      answerText(report)[0] ?? "",
    ) ?? [];
  expect(answerText(report)[0]).toContain("east wrote too rarely for exact times");
  expect(renderMarkdown(report)).toContain(`no write for ${length} from`);
  expect(renderReportPage(report)).toContain(`<strong>${length}</strong>`);
  expect(report.outages[0]?.unmeasured?.bounds.rtoMs?.[1]).toBeGreaterThan(10_000);
  expect(findUnexplainedNumbers(report)).toEqual([]);
});

test("episodes: an outage that a probe sees until the end has no upper bound from calls that still wait", async () => {
  const timeline = [{ at: "1s", fault: { kind: "kill", target: "west" } }];
  const report = await run({ duration: "4s", timeline, probes: { availability: {} } });
  expect(report.outages).toMatchObject([{ rtoMs: null }]);
  expect(report.outages[0]?.unmeasured).toBeUndefined();
});

test("episodes: the headline names only the faults that coincided with its effect", async () => {
  const report = await run({
    duration: "12s",
    timeline: [
      { at: "1s", for: "9s", fault: { kind: "slow-link", a: "west", b: "east", rttMs: 120 } },
      { at: "2s", for: "500ms", fault: { kind: "pause", target: "east-a" } },
      { at: "5s", for: "1s", fault: { kind: "kill", target: "leader" } },
      { at: "9s", for: "500ms", fault: { kind: "partition", a: "east" } },
    ],
  });
  const [headline, detail] = answerText(report)[0]?.split(/(?<=[a-z])\. /) ?? [];
  expect(headline).toMatch(/^Writes from west were unavailable .* during a slow link .* and the crash of west-.$/);
  expect(headline).not.toMatch(/pause|partition/);
  expect(detail).toContain("the episode also had the pause of east-a and the partition of east");
});

test.for(["1s", undefined])(
  "episodes: a region's peak lag is not that of one datacenter that was down for longer (partition for %s)",
  async (duration) => {
    const timeline = [
      { at: "1s", for: "7s", fault: { kind: "kill", target: "east-b" } },
      { at: "7s", for: duration, fault: { kind: "partition", a: "east" } },
    ];
    const regions = [...TOPOLOGY.regions.slice(0, 1), { region: "east", datacenters: ["east-a", "east-b"] }];
    const scenario = { name: "test", duration: duration ? "10s" : "8500ms", workloads: [WRITES], timeline };
    const report = await runText(JSON.stringify(scenario), { ...TOPOLOGY, regions });
    expect(report.regions.find(({ region }) => region === "east")?.replicationLagMs?.max).toBeGreaterThan(6_000);
    expect(answerText(report)[0]).toMatch(/^East fell behind from 7\.\d\d s .*, by up to 1\d{3} ms, during/);
  },
);

test("episodes: writes that are only slow are no outage, and a lone replica's lag is not its region's", async () => {
  const slow = { at: "1s", for: "2s", fault: { kind: "slow-disk", target: "leader", flushMs: 300 } };
  const report = await run(
    { duration: "8s", timeline: [slow, { at: "4500ms", for: "2s", fault: { kind: "kill", target: "follower" } }] },
    { ratePerSecond: 2 },
  );
  expect([report.outages, report.backlogs?.filter(({ region }) => region === "west")]).toEqual([[], []]);
  expect(answerText(report).join(" ")).toMatch(/A replica in west fell behind from 4\.50 s/);
});

test("episodes: a slowdown is an episode if it begins with a fault and exceeds the machine's noise", async () => {
  const slow = { at: "2s", for: "2s", fault: { kind: "slow-disk", target: "west", flushMs: 60 } };
  const report = await run({ duration: "6s", timeline: [slow] });
  expect(answerText(report)[0]).toMatch(
    /^Writes in west took about 6\d\.\d ms instead of \d\.\d ms from 2\.00 s to 4\.00 s, during a slow disk in west\./,
  );
  expect(episodesOf({ ...report, faults: [] })).toEqual([]);
  const noise = { count: 100, min: 0, p50: 5, p90: 20, p99: 40, p999: 50, max: 50 };
  const scheduling = { runnerMs: noise, nodesMs: noise, addedMs: { local: noise, replicated: noise } };
  expect(episodesOf({ ...report, scheduling })).toEqual([]);
});

test("episodes: a slower link is reported with the lag that it adds", async () => {
  const report = await run(
    {
      phases: ["before", "detour"].map((name) => ({ name, duration: "4s" })),
      timeline: [{ at: "4s", for: "4s", fault: { kind: "slow-link", a: "west", b: "east", rttMs: 300 } }],
    },
    { clientRegion: "east", clients: 5 },
  );
  expect(answerText(report)).toEqual([
    expect.stringMatching(/^Writes in east took about 3\d\d ms/),
    expect.stringMatching(/^In phase detour, the median replication lag in east rose from 5\d\.\d ms to 15\d ms\./),
  ]);
});

test("episodes: after a forced failover, each region has its own times, and the old branch is accounted for", async () => {
  const report = await run({
    duration: "11s",
    regionLease: "2s",
    workloads: [WRITES, { ...WRITES, clientRegion: "east", mix: { write: 50, eventualRead: 50 } }],
    timeline: [
      { at: "1s", fault: { kind: "partition", a: "east" } },
      { at: "3s", fault: { kind: "kill", target: "west" } },
      { at: "5s", fault: { kind: "failover", to: "east", force: true } },
    ],
  });
  const text = answerText(report).join(" ");
  expect(text).toMatch(
    /^\d+ acknowledged writes were lost, [^.]*\. Writes from east were unavailable for \d+ ms, from 1\./,
  );
  expect(text).toMatch(/; writes from west were unavailable from 3\.\d\d s until the end/);
  expect(text).not.toContain("had not recovered");
  expect(text).toContain("After the load, with the faults healed, west had rejoined and quarantined the old branch");
  const { stale, reads } = report.regions.find(({ region }) => region === "east")?.staleReads ?? {};
  expect(formatReportTable(report, { color: false, width: 200, details: true })).toContain(
    `all keys read from east: ${stale} of ${reads} reads stale`,
  );
});

test.for([
  ["without a probe", {}],
  ["with a probe", { probes: { availability: { clientRegion: "east" } } }],
] as const)("episodes: %s, the loss of a region opens with its cost, even if no write is lost", async ([, fields]) => {
  const scenario = {
    ...fields,
    name: "test",
    duration: "12s",
    regionLease: "2s",
    workloads: ["west", "east"].map((clientRegion) => ({ ...WRITES, clientRegion, ratePerSecond: 2 })),
    timeline: [
      { at: "1.3s", for: "7s", fault: { kind: "kill", target: "west" } },
      { at: "4s", fault: { kind: "failover", to: "east", force: true } },
    ],
  };
  const report = await runText(JSON.stringify(scenario), TOPOLOGY);
  const [first, ...others] = answerText(report);
  expect(first).toMatch(/^No acknowledged write was lost during the crash of west and the failover to east\. /);
  expect(first?.match(/(?<=rites from )\w+(?= were unavailable for)/g)?.sort()).toEqual(["east", "west"]);
  expect(others.join()).not.toMatch(/write was lost|After the load/);
  expect(findUnexplainedNumbers(report)).toEqual([]);
  // No region can write from the crash to the failover.
  expect(report.outages).toMatchObject([{ region: "east", rtoMs: expect.toSatisfy((ms) => ms > 2_200 && ms < 5_000) }]);
  expect(report.otherOutages).toMatchObject([{ region: "west", rtoMs: expect.toSatisfy((ms) => ms > 2_200) }]);
  expect(renderReportPage(report)).toContain("seen from west");
});

test("charts: no write is shown as done during an outage, and peak lag says that it includes lost writes", async () => {
  const regions = [...TOPOLOGY.regions, { region: "north", datacenters: ["north-a"] }];
  const links = [...TOPOLOGY.links, ...["west", "east"].map((a) => ({ a, b: "north", rttMs: 150 }))];
  const timeline = [
    { at: "1s", for: "8s", fault: { kind: "partition", a: "west" } },
    { at: "1.3s", for: "8s", fault: { kind: "kill", target: "west" } },
    { at: "2s", fault: { kind: "failover", to: "east", force: true } },
  ];
  const workloads = [WRITES, { ...WRITES, clientRegion: "east" }];
  const scenario = { name: "test", duration: "12s", regionLease: "2s", workloads, timeline };
  const report = await runText(JSON.stringify(scenario), { ...TOPOLOGY, regions, links });
  const { bucketMs, completions = [] } = report.series;
  const { atMs = 0, rtoMs = 0 } = report.otherOutages?.[0] ?? {};
  const points = completions.find(({ region }) => region === "west")?.points ?? [];
  const during = points.filter((it) => it.atMs >= atMs && it.atMs + bucketMs <= atMs + Number(rtoMs));
  expect(rtoMs).toBeGreaterThan(7_000);
  expect(during.filter(({ succeeded }) => succeeded > 0)).toEqual([]);
  // The line falls to zero when the outage begins, and the first write times out after 5 s.
  expect(during[0]?.atMs).toBeLessThan(atMs + bucketMs);
  expect(during.find(({ failed }) => failed > 0)?.atMs).toBeGreaterThan(atMs + 5_000 - bucketMs);
  expect(answerText(report)[0]).toContain("north had no writers");
  const page = renderReportPage(report);
  expect(page).not.toContain("series.clients");
  expect(page).toMatch(/peak lag, including lost writes.*replication lag, without lost writes/s);
});

test("episodes: what lasts until the end has not recovered", async () => {
  const report = await run({ duration: "3s", timeline: [{ at: "1s", fault: { kind: "partition", a: "east" } }] });
  expect(answerText(report)[0]).toMatch(
    /^East fell behind from 1\.\d\d s until the end, .*had not recovered when the load ended\.$/,
  );
  const maxMs = Math.round(Number(report.regions.find(({ region }) => region === "east")?.replicationLagMs?.max));
  const peakMs = Math.round(Number(report.backlogs?.[0]?.peakLagMs));
  // The histogram has three significant digits.
  expect(Math.abs(peakMs - maxMs)).toBeLessThanOrEqual(1 + maxMs / 1_000);
  const text = formatReportTable(report, { color: false, width: 200, details: true });
  expect(text).toContain(`by up to ${peakMs} ms`);
  expect(text).toContain(`peak lag ${peakMs} ms`);
});

test("episodes: no sentence pools the medians before and after a failover", async () => {
  const timeline = [{ at: "1s", fault: { kind: "failover", to: "east" } }];
  const phases = ["before", "moving", "moving-on", "after"].map((name) => ({ name, duration: "1s" }));
  expect(answerText(await run({ phases, timeline })).at(-1)).toMatch(
    /the median write in west rose from \d\.\d ms to 10\d ms/,
  );
  const pooled = formatReportTable(await run({ duration: "4s", timeline }), {
    color: false,
    width: 200,
    details: true,
  });
  expect(pooled).not.toContain("the median write");
  expect(pooled).toContain("These medians cover the time before and after the failover.");
});

test("episodes: data that a healthy region has is not at risk", async () => {
  const bytesWithout = async (...regions: string[]): Promise<Record<string, number | null>> => {
    const timeline = regions.map((a) => ({ at: "1s", for: "3s", fault: { kind: "partition", a } }));
    const scenario = { name: "test", duration: "6s", workloads: [{ ...WRITES, clientRegion: "us-east4" }], timeline };
    const { answer } = await runText(JSON.stringify(scenario), { extends: "deploy" });
    return Object.fromEntries(answer?.[0]?.results.map(({ name, value }) => [name, value]) ?? []);
  };
  const [one, both] = [await bytesWithout("asia-southeast1"), await bytesWithout("asia-southeast1", "europe-west3")];
  const lackedBytes = Number(one["rpoExposure.bytes"]);
  expect(one["atRisk.bytes"]).toBeLessThan(0.2 * lackedBytes);
  expect(both["atRisk.bytes"]).toBeGreaterThan(0.8 * lackedBytes);
});

test("episodes: a small backlog does not get the size of a larger one in the same bucket of the series", async () => {
  const timeline = [
    { at: "1s", for: "2s", fault: { kind: "partition", a: "asia-southeast1" } },
    { at: "12s", for: "6s", fault: { kind: "partition", a: "asia-southeast1" } },
  ];
  const scenario = { name: "test", duration: "24s", workloads: [{ ...WRITES, clientRegion: "us-east4" }], timeline };
  const report = await runText(JSON.stringify(scenario), { extends: "deploy" });
  const sizesOf = (of: Report) => answerText(of).flatMap((text) => text.match(/lacked up to \S+/g) ?? []);
  const sizes = sizesOf(report);
  expect(new Set(sizes).size).toBe(2);
  const exposure = report.series.exposure.map(({ region, points }) => ({
    region,
    points: [{ ...points.reduce((a, b) => (Number(b.bytes) > Number(a.bytes) ? b : a)), atMs: 0 }],
  }));
  const inOneBucket = { ...report, series: { ...report.series, bucketMs: report.durationMs, exposure } };
  expect(sizesOf(inOneBucket)).toEqual([expect.toBeOneOf([...sizes])]);
});
