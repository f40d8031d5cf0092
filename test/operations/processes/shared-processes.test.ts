// --processes, with and without /proc.
import { readFileSync, writeFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import { join } from "node:path";
import type { Report } from "@kvorum/report";
import { expect, onTestFinished, test, vi } from "vitest";
import { isAlive, type UpDocument, Workplace } from "../../support/kvorum.ts";

const topology = {
  name: "small",
  primaryRegion: "us-east4",
  regions: [
    { region: "us-east4", datacenters: ["a", "b", "c"] },
    { region: "us-east1", datacenters: ["d"] },
  ],
};
const scenario = {
  name: "crash",
  topology,
  warmup: "0s",
  duration: "2s",
  workloads: [{ clientRegion: "us-east4", ratePerSecond: 10, mix: { write: 100 }, keys: { count: 5 } }],
  timeline: [{ at: "500ms", for: "500ms", fault: { kind: "kill", target: "d" } }],
};

function createWorkplace(): Workplace {
  const workplace = new Workplace();
  writeFileSync(join(workplace.directory, "small.yaml"), JSON.stringify(topology));
  writeFileSync(join(workplace.directory, "crash.yaml"), JSON.stringify(scenario));
  return workplace;
}

test.for(["with", "without"])(
  "shared processes %s /proc: refuse signals, stop gracefully, and keep their data",
  async (mode) => {
    if (mode === "without") {
      vi.stubEnv("NODE_OPTIONS", `--require ${join(import.meta.dirname, "../../support/without-proc.cjs")}`);
      onTestFinished(() => void vi.unstubAllEnvs());
    }
    await using workplace = createWorkplace();
    const up = async (count: string) => {
      const words = ["up", "--detach", "--topology", "small.yaml", "--data", "data", "--processes", count];
      return (await workplace.json<UpDocument>(...words)).datacenters.map(({ pid }) => pid);
    };
    const pids = await up("3");
    expect(pids.map((pid) => pids.indexOf(pid))).toEqual([0, 1, 2, 2]);
    await workplace.json("set", '["k"]', '"kept"');

    const refused = [
      "fault kill us-east4",
      "fault pause d",
      "fault restart c",
      "fault wipe d",
      "datacenter remove d",
      "run crash.yaml --cluster data",
    ];
    for (const command of mode === "with" ? refused : refused.slice(0, 1)) {
      const { exitCode, stderr } = await workplace.run(...command.split(" "));
      expect([exitCode, stderr], command).toEqual([
        2,
        expect.stringMatching(/shares its process.*start the cluster with(out)? --processes/s),
      ]);
    }
    expect(pids.every(isAlive)).toBe(true);
    await workplace.json("fault", "kill", "a");
    expect(pids.map(isAlive)).toEqual([false, true, true, true]);

    await workplace.json("down");
    expect(pids.some(isAlive)).toBe(false);
    for (const name of ["c", "d"]) {
      expect(readFileSync(join(workplace.directory, "data", name, "node.log"), "utf8")).toContain('"stopping"');
    }
    expect(new Set(await up("1")).size).toBe(1);
    expect((await workplace.run("get", '["k"]')).stdout).toContain("kept");
  },
);

test("shared processes: a run kills a datacenter that kept its own, and its report names the others", async () => {
  await using workplace = createWorkplace();
  const report: Report = JSON.parse((await workplace.run("run", "crash.yaml", "--processes", "1", "--json")).stdout);

  expect(report.sharedProcesses).toEqual([["a", "b", "c"]]);
  expect(report.faults).toMatchObject([{ kind: "kill", target: "d", failure: null }]);
  expect(report.command).toContain("--processes 1");
});

test("shared processes: by default a run has one per core, beside those that it may kill", async () => {
  await using workplace = createWorkplace();
  const { sharedProcesses = [], faults }: Report = JSON.parse(
    (await workplace.run("run", "crash.yaml", "--json")).stdout,
  );

  const processesOfVoters = 3 - sharedProcesses.flat().length + sharedProcesses.length;
  expect(processesOfVoters).toBe(Math.min(3, availableParallelism()));
  expect(faults).toMatchObject([{ kind: "kill", target: "d", failure: null }]);
});
