import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { formatReportTable, renderMarkdown, renderReportPage, reportSchema } from "@kvorum/report";
import { createTestDirectory } from "@kvorum/runtime/testing";
import { createSimCluster } from "@kvorum/sim-cluster";
import { expect, test } from "vitest";
import { runScenario } from "../run/run-scenario.ts";
import { planRun } from "../run-plan.ts";
import { MINIMAL, problemsOf } from "../testing/minimal-scenario.ts";
import { expectedArrivals } from "../workload/arrivals.ts";
import { pointsOf } from "../workload/load-schema.ts";
import { type LoadedScenario, loadScenarioFile, withSettings } from "./load-scenario-file.ts";
import { readRateTable } from "./read-rate-table.ts";

const START_MS = Date.UTC(2026, 4, 4, 23, 55);
const WRITES = "clientRegion: us-east4, mix: { write: 100 }, keys: { count: 10 }";

/** Five-minute rows from 23:55 on; null leaves a row out. */
function csvOf(values: readonly (number | string | null)[], { stepMs = 300_000, startMs = START_MS } = {}): string {
  const rows = values.map((value, i) =>
    value === null ? "" : `${new Date(startMs + i * stepMs).toISOString()},${value}\n`,
  );
  return `time,requests\n${rows.join("")}`;
}

function load(files: Readonly<Record<string, string>>, ramps: readonly string[], more = ""): Promise<LoadedScenario> {
  const directory = createTestDirectory();
  mkdirSync(join(directory, "data"));
  for (const [name, text] of Object.entries(files)) {
    writeFileSync(join(directory, name), text);
  }
  const workloads = ramps.map((ramp) => `{ ${WRITES}, ${ramp} }`);
  writeFileSync(join(directory, "s.yaml"), `name: s\nworkloads: [${workloads}]\n${more}`);
  return loadScenarioFile(join(directory, "s.yaml"), () => expect.unreachable("YAML needs no script"));
}

function ratesOf({ scenario }: LoadedScenario, workload = 0): readonly number[] {
  return pointsOf(scenario.workloads[workload]?.ramp).map(({ ratePerSecond }) => ratePerSecond);
}

test.for([
  ["no header, epoch seconds", "1777938900,1200.5\n1777939200,7\n"],
  ["epoch ms, the newest first", '"Time","200"\n1777939200000,7\n1777938900000,1.2005e3\n'],
  ["offsets", "value\ttime\n1200.5\t2026-05-05T01:55:00+02:00\n7\t2026-05-04T19:00:00-0500\n"],
  [
    "CloudWatch",
    "Id,m1\nStatusCode,Complete\nMessages,\nFull label,AWS/ELB RequestCount\nLabel,RequestCount\n2026/05/04 23:55:00,1200.5\n2026/05/05 00:00:00,7\n",
  ],
  ["Grafana's formatted data", 'sep=,\n"Time","api"\n2026-05-04 23:55:00,1.2005K req/s\n2026-05-05 00:00:00,7 req/s\n'],
  ["one series among labels", "name,timestamp,value\nrps,1777938900.000,1200.5\nrps,1777939200.000,7\n"],
  [
    "a German spreadsheet",
    "Woche 19;\n\nZeit;Anfragen\n04.05.2026 23:55;1.200,5\n05.05.2026 00:00;7\n;\nTotal;1.207,5\n",
  ],
  ["an American spreadsheet", 'Time,Requests\n5/4/26 11:55 PM,"1,200.50"\n5/5/26 12:00 AM,7\nSource: our proxy\n'],
  ["a British spreadsheet", "Time,Requests\n04/05/2026 23:55,1200.5\n05/05/2026 00:00,7\n"],
  ["two exports that overlap", "t,v\n4 May 2026 23:55,1200.5\nt,v\n4 May 2026 23:55,1200.5\n5 May 2026 00:00,7\n"],
] as const)("readRateTable: reads %s", ([, text]) => {
  const { rows } = readRateTable(text, "t.csv", undefined);
  expect(rows.map(({ atMs, value }) => [atMs - START_MS, value?.toFixed(3)])).toEqual([
    [0, "1200.500"],
    [300_000, "7.000"],
  ]);
});

test.for([
  ["t,v\n2026-05-04 2355,1\n2026-05-05 00:00,2\n", /row 2, column 1: "2026-05-04 2355" is not a time/],
  ["t,v\nyesterday,1\n2026-05-05 00:00,2\n", /row 2, column 1: "yesterday" is not a time/],
  ["t,v\n2026-05-04 23:55,many\n2026-05-05 00:00,2\n", /row 2, column 2: expected a number of at least 0/],
  ["t,v\n2026-02-28,1\n2026-02-30,2\n", /row 3, column 1/],
  ["t,v\n2026-05-04,1\n2026-05-05,-2\n", /row 3, column 2: expected a number of at least 0/],
  ["t,v\n04/05/2026 10:00,1\n04/05/2026 10:05,2\n", /may have the day or the month first/],
  ["t;v\n2026-05-04;1.234\n2026-05-05;900\n", /"1.234" may have a thousands separator/],
  ["t,v\n2026-05-04,900\n2026-05-05,1.234\n", /row 3, column 2: "1.234" may have a thousands separator/],
  ["t,v\n2026-05-04 18:00:00,1.200\n2026-05-04 18:01:00,2.253\n", /"1.200" may have a thousands separator/],
  ["t,v\n2026-05-04,12.000\n2026-05-05,1500\n", /"12.000" may have a thousands separator/],
  ["t,v\n2026-05-04,900\n2026-05-05,1,200\n", /row 3, column 3: expected 2 cells/],
  ["t;v\n2026-05-04;1,5\n2026-05-05;2.5\n", /row 3, column 2: "2.5" is not a number with ","/],
  ['t,v,note\n2026-05-04,1,\n2026-05-05,2,"a\n2026-05-06,3,\n', /row 3, column 3: this cell continues/],
  ['t,v\n2026-05-04,"1,234"\n2026-05-05,900\n', /"1,234" may have a thousands separator/],
  ["t,v\n2026-05-04 10:00,1\n2026-05-04T10:05Z,2\n", /do not both have a time zone/],
  ["t,get,put\n2026-05-04,1,2\n", /set the ramp's column to one of "get", "put"/],
  [
    `t,v\n${"1777917600,1\n".repeat(3)}${"1777917601,1\n".repeat(3)}`,
    /row 3, column 1: 4 rows repeat .* one row per request/,
  ],
  ["get,put\n1,2\n", /expected rows of a time and a number/],
  ["t,v\n1.77789E+12,1\n1.77789E+12,2\n", /row 2, column 1: "1.77789E\+12" .* has rounded/],
] as const)("readRateTable: refuses %j", ([text, message]) => {
  expect(() => readRateTable(text, "t.csv", undefined)).toThrow(message);
});

test.for([
  [["1.2K msg/s", "900 msg/s"], 1_200],
  [["1,200", "900"], 1_200],
  [["1\u202f200,5\u00a0msg/s", "900\u00a0msg/s"], 1_200.5],
  [["12,34,567", "900"], 1_234_567],
] as const)("readRateTable: reads Grafana's %j", ([cells, first]) => {
  const { rows } = readRateTable(csvOf(cells.map((cell) => `"${cell}"`)), "t.csv", undefined);
  expect(rows.map(({ value }) => value)).toEqual([first, 900]);
});

test.for([
  [
    ["950", "1.200", "2.253"],
    [950, 1_200, 2_253],
  ],
  [
    ["1.200", "0.950"],
    [1.2, 0.95],
  ],
  [
    ["1.234", "1500"],
    [1.234, 1_500],
  ],
  [
    ["1.200 K", "950"],
    [1_200, 950],
  ],
] as const)(
  "readRateTable: the rows %j decide the decimal mark, with either mark and any delimiter",
  ([cells, values]) => {
    for (const mark of [".", ","]) {
      for (const delimiter of [",", ";", "\t"]) {
        const lines = cells.map((cell, i) => `2026-05-04 18:0${i}:00${delimiter}"${cell.replace(".", mark)}"\n`);
        expect(readRateTable(lines.join(""), "t.csv", undefined).rows.map(({ value }) => value)).toEqual(values);
      }
    }
  },
);

test("readRateTable: a program's three decimals in every row are read, if its times are unformatted too", () => {
  const { rows } = readRateTable(csvOf(["1.200", "12.345", "0"]), "t.csv", undefined);
  expect(rows.map(({ value }) => value)).toEqual([1.2, 12.345, 0]);
});

test("a ramp from a file: a repeated hour is refused only if the run replays it", async () => {
  const files = { "t.csv": `t,v\n${[1, 2, 2, 3, 4].map((hour, i) => `2026-10-25 0${hour}:00,${i + 1}\n`).join("")}` };
  const whole = ["ramp: { file: t.csv, per: 1s }"];
  await expect(load(files, whole)).rejects.toThrow("the same time and different values in rows 3 and 4");
  expect(ratesOf(await load(files, whole, "duration: 1h"))).toEqual([1]);
  expect(ratesOf(await load(files, ["ramp: { file: t.csv, per: 1s, from: 2026-10-25 03:00 }"]))).toEqual([4, 5]);
});

test("a ramp from a file: one from is the same instant in files with different time zones", async () => {
  const csvIn = (zone: number): string =>
    `t,v\n${[1, 2, 3, 4].map((hour) => `2026-05-04T0${hour + zone}:00+0${zone}:00,${hour}\n`).join("")}`;
  const ramps = ["a", "b"].map((name) => `ramp: { file: ${name}.csv, per: 1s, from: 2026-05-04 04:00 }`);
  const loaded = await load({ "a.csv": csvIn(2), "b.csv": csvIn(0) }, ramps);
  expect(ratesOf(loaded, 0)).toEqual([2, 3, 4]);
  expect(ratesOf(loaded, 1)).toEqual([2, 3, 4]);
});

test("readRateTable: a column is chosen by any of its headings, or by its number", () => {
  const text = "Id,m1,m2\nLabel,Get,Put\n2026-05-04,1,2\n";
  expect(["put", "m2", 3].map((column) => readRateTable(text, "t.csv", column).rows[0]?.value)).toEqual([2, 2, 2]);
  expect(() => readRateTable(text, "t.csv", "post")).toThrow('found no column "post"');
});

test("a ramp from a file: the run takes the file's length, and sends each row's count within its period", async () => {
  const { scenario } = await load({ "data/t.csv": csvOf([300, 9_000, 600]) }, [
    "ramp: { file: data/t.csv, per: 5m, multiplier: 2 }",
  ]);
  const [workload] = scenario.workloads;
  const countIn = (fromMs: number): number | undefined =>
    workload && expectedArrivals(workload, [{ name: "", fromMs, durationMs: 300_000, load: 1 }]).count;
  expect(planRun(scenario).totalMs).toBe(900_000);
  expect([0, 300_000, 600_000].map(countIn)).toEqual([600, 18_000, 1_200]);
});

test("a ramp from a file: missing points are refused, interpolated or zero", async () => {
  const files = { "t.csv": csvOf(["", 10, null, "NaN", 40, 50]) };
  const loadWith = (more: string) => load(files, [`ramp: { file: t.csv, per: 1s, ${more} }`]);
  await expect(loadWith("")).rejects.toThrow(
    "t.csv lacks 3 points at steps of 5 minutes, the first at 2026-05-04T23:55:00Z",
  );
  expect(ratesOf(await loadWith("missing: interpolate"))).toEqual([10, 10, 20, 30, 40, 50]);
  expect(ratesOf(await loadWith("missing: zero"))).toEqual([0, 10, 0, 0, 40, 50]);
  expect(ratesOf(await loadWith("missing: zero, from: 2026-05-05 00:07"))).toEqual([0, 0, 40, 50]);
  expect(ratesOf(await loadWith("from: 2026-05-05 00:15"))).toEqual([40, 50]);
});

test("a ramp from a file: files stay aligned by their times, and a sweep scales them all", async () => {
  const files = { "a.csv": csvOf([1, 2, 3, 4]), "b.csv": csvOf([20, 30], { startMs: START_MS + 300_000 }) };
  const loaded = await load(files, [
    "ramp: { file: a.csv, per: 1s }",
    "ramp: { file: b.csv, per: 1s }",
    "ratePerSecond: 1",
  ]);
  const doubled = withSettings(loaded, { "workloads.*.ramp.multiplier": 2 });
  expect([ratesOf(doubled, 0), ratesOf(doubled, 1)]).toEqual([
    [4, 6],
    [40, 60],
  ]);
  expect(() => withSettings(loaded, { "workloads.0.ramp.multiplier": 1e9 })).toThrow("the limit is 1000000");
});

test.for([
  ["no unit", csvOf([1, 2]), "", "", "state the unit of the file's values with per"],
  ["another unit", csvOf(["1 req/s", "2 req/s"]), "per: 5m", "", "has values per 1s, but the ramp has per: 5m"],
  ["a counter", csvOf([1, 2]).replace("requests", "http_requests_total"), "per: 1s", "", "a cumulative counter"],
  ["a longer run", csvOf([1, 2]), "per: 1s", "duration: 1h", "but the run needs 2026-05-04T23:55:00Z to"],
  ["an earlier start", csvOf([1, 2]), "per: 1s, from: 2026-05-04", "", "but the run needs 2026-05-04T00:00:00Z"],
  ["more than a week", csvOf([1, 2, 3], { stepMs: 4e8 }), "per: 1s", "", "set the scenario's duration"],
  ["too many points", csvOf([1, 2, ...Array(30_000).fill(null), 3], { stepMs: 1e3 }), "per: 1s", "", "a longer step"],
] as const)("a ramp from a file: %s is refused", async ([, csv, fields, more, message]) => {
  await expect(load({ "t.csv": csv }, [`ramp: { file: t.csv, ${fields} }`], more)).rejects.toThrow(message);
});

test("a ramp from a file: a scenario that is only text, as in the console, says that it has no files", () => {
  expect(problemsOf(MINIMAL.replace("ratePerSecond: 10", "ramp: { file: t.csv, per: 1s }"))).toEqual([
    expect.stringContaining("t.csv cannot be read, since this scenario was not loaded from a file"),
  ]);
});

test("a ramp from a file: every format of the report uses the file's dates", async () => {
  const csv = "time,requests\n2026-05-04T23:59:50+02:00,50\n2026-05-04T23:59:55+02:00,\n2026-05-05T00:00:00+02:00,50\n";
  const { scenario, topology } = await load(
    { "t.csv": csv },
    ["arrivals: fixed, ramp: { file: t.csv, per: 5s, missing: interpolate }"],
    `topology: { name: t, primaryRegion: us-east4, regions: [{ region: us-east4, datacenters: [a] }, { region: europe-west3, datacenters: [b] }] }
timeline: [{ at: 5s, for: 6s, fault: { kind: partition, a: europe-west3 } }]
expectations: [{ metric: timeAboveMs, of: replicationLagMs, region: europe-west3, threshold: 1s, atMost: 10s }]`,
  );
  await using cluster = await createSimCluster({ topology, seed: 1 });
  const report = reportSchema.parse(await runScenario({ scenario, cluster, command: "", version: "0.0.0" }));
  expect(report.durability.acknowledged).toBe(150);
  const page = renderReportPage(report);
  for (const text of [
    formatReportTable(report, { color: false, width: 999, details: true }),
    renderMarkdown(report),
    page,
  ]) {
    expect(text).toContain("from Mon 4 May 23:59:56 to Tue 5 May 00:00:0");
    expect(text).toContain(
      "from 2026-05-04 23:59:50 UTC+02:00, up to 10.0 a second; 1 of its 3 points was missing and interpolated",
    );
  }
  expect(page).toContain(">5 May</text>");
});
