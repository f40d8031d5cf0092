// `kvorum run --set`, and the refusal of a gate that can have no result.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Report } from "@kvorum/report";
import { expect, test } from "vitest";
import { Terminal } from "../../repository/docs/terminal.ts";
import { Workplace } from "../../support/kvorum.ts";

const RUN = ["run", "replication-lag", "--on", "sim", "--topology", "us-east-1,eu-west-1,ap-south-1,sa-east-1"];

test("run --set: changes the load, keeps every check, and the report's command repeats the run", async () => {
  await using place = new Workplace();
  const readReport = (): Report => JSON.parse(readFileSync(join(place.directory, "report.json"), "utf8"));
  const usual = await place.json<Report>(...RUN);
  const settings = ["--set", "duration=6s", "--set", "workloads.*.ratePerSecond=10"];
  const report = await place.json<Report>(...RUN, ...settings);
  expect(report.durationMs).toBe(usual.durationMs - 6_000);
  const [usualRate = 0, rate = 0] = [usual, report].map(
    (it) => (it.regions[0]?.operations.succeeded ?? 0) / it.durationMs,
  );
  expect(rate).toBeLessThan(usualRate / 2);
  expect(report.checks.map(({ name }) => name)).toEqual(usual.checks.map(({ name }) => name));
  await using terminal = Terminal.withClone(place.directory);
  await terminal.start(`${report.command} --out .`).exitCode;
  expect(readReport().regions).toEqual(report.regions);
  await place.json(...RUN, ...settings, "--seeds", "2..2", "--out", ".");
  expect(readReport()).toMatchObject({
    seed: 2,
    durationMs: report.durationMs,
    command: expect.stringContaining("duration=6s"),
  });
});

test.for(["ci/lag/operations.ndjson", "ci/lag/logs/operations.ndjson"])(
  "run --operation-log: %s may be in an --out directory that does not exist yet",
  async (log) => {
    await using place = new Workplace();
    await place.json(...RUN, "--set", "duration=6s", "--out", "ci/lag", "--operation-log", log);
    expect(readFileSync(join(place.directory, log), "utf8")).not.toBe("");
  },
);

test.for([
  ["--set duration", "PATH=VALUE"],
  ["--set duration 30s", "PATH=VALUE as one word"],
  ["--set topology.regions.Singapore.replicationDelayMs=5", "did you mean topology.regions.2.replicationDelayMs?"],
  ["--set topology.regions.7.replicationDelayMs=5", "0 (us-east4), 1 (europe-west3), 2 (asia-southeast1)"],
  ["--set duraton=5s", "did you mean duration?"],
  ["--set duration=soon --on sim --seeds 1..2", "duration=soon: "],
  ["--set regions=us-east4", "no setting regions"],
  ["--set topology.primaryRegion=europe-west3 --cluster data", "omit --cluster"],
] as const)("run %s is refused", async ([flags, message]) => {
  await using place = new Workplace();
  const result = await place.run("run", "replication-lag", ...flags.split(" "));
  expect(result).toMatchObject({ exitCode: 2, stderr: expect.stringContaining(message) });
});

test("run --set duration: a scenario with phases names a path that works", async () => {
  await using place = new Workplace();
  const { stderr } = await place.run("run", "leader-crash", "--on", "sim", "--set", "duration=30s");
  const [path] = /phases\.\d\.duration/.exec(stderr) ?? [];
  const { stdout } = await place.run("run", "leader-crash", "--on", "sim", "--set", `${path}=4s`, "--json");
  expect((JSON.parse(stdout) as Report).phases.map(({ fromMs, toMs }) => toMs - fromMs)).toContain(4_000);
});

test.for(["scenario check", "run", "run --on sim --seeds 1..2", "sweep --vary duration=2s,3s --seeds 1..1"])(
  "%s refuses a script's bound on the primary region's lag",
  async (command) => {
    await using place = new Workplace();
    await using _installed = Terminal.withClone(place.directory);
    await place.json("scenario", "new", "lag.mts", "--topology", "us-east-1,ap-south-1");
    const file = join(place.directory, "lag.mts");
    const text = readFileSync(file, "utf8");
    writeFileSync(
      file,
      text.replace('"timeToVisibleMs", region: "ap-south-1"', '"replicationLagMs", region: "us-east-1"'),
    );
    const { exitCode, stderr } = await place.run(...command.split(" "), "lag.mts");
    expect([exitCode, stderr]).toEqual([2, expect.stringContaining("is the primary region; use one of ap-south-1")]);
  },
);

test("run --set: a built-in scenario expects a region's delay, and a delay without effect is named", async () => {
  await using place = new Workplace();
  const delays = [0, 2].flatMap((i) => ["--set", `topology.regions.${i}.replicationDelayMs=2000`]);
  const { verdict, regions, warnings } = await place.json<Report>(...RUN, ...delays);
  expect(verdict).toBe("passed");
  expect(regions.find(({ region }) => region === "ap-south-1")?.replicationLagMs?.p50).toBeCloseTo(2_000, -2);
  expect(warnings).toContain("The delay of us-east-1 had no effect, because it is the primary region.");
});
