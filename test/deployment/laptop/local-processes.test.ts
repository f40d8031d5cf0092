// The traits of a laptop that need no containers. ../docker/laptop.test.ts has the others.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { connectAdmin } from "@kvorum/protocol";
import { openKv } from "@kvorum/sdk";
import { beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { type Job, Terminal } from "../../repository/docs/terminal.ts";
import { type UpDocument, Workplace } from "../../support/kvorum.ts";
import { findImitationObstacle, Machine } from "./machine.ts";
import { forwardPort } from "./port-forwarder.ts";

const TOPOLOGY = {
  name: "two",
  primaryRegion: "us-east4",
  regions: ["us-east4", "europe-west3"].map((region) => ({ region, datacenters: [`${region}-a`] })),
};
const SCENARIO = {
  name: "lag",
  topology: "two.json",
  duration: "4s",
  workloads: [{ clientRegion: "us-east4", ratePerSecond: 10, mix: { write: 100 }, keys: { count: 5 } }],
};
const WAIT = { timeout: 90_000, interval: 50 };

beforeEach(({ skip }) => {
  const obstacle = findImitationObstacle();
  skip(obstacle !== null, `${obstacle}`);
});

function setUp() {
  const cleanup = new AsyncDisposableStack();
  onTestFinished(() => cleanup.disposeAsync());
  const [machine, place] = [cleanup.use(new Machine()), cleanup.use(new Workplace())];
  const terminal = cleanup.use(Terminal.withClone(place.directory));
  terminal.save("two.json", JSON.stringify(TOPOLOGY));
  const variables = Object.entries(machine.environment).map((entry) => entry.join("="));
  const start = (command: string): Job => terminal.start(`${variables.join(" ")} kvorum ${command}`);
  const run = (changes: object): Job => {
    terminal.save("lag.yaml", JSON.stringify({ ...SCENARIO, ...changes }));
    return start("run lag.yaml --processes 1 --out .");
  };
  const readReport = () => JSON.parse(readFileSync(join(place.directory, "report.json"), "utf8"));
  return { machine, place, terminal, start, run, readReport };
}

test.for([
  ["macOS", { monotonicSeconds: 1_200, wallSeconds: 1_200 }],
  ["Linux", { wallSeconds: 1_200 }],
] as const)("laptop: a run across a sleep on %s ends with that cause, and has no report", async ([, sleep]) => {
  const { machine, run, readReport } = setUp();
  const job = run({ duration: "1h" });
  await vi.waitFor(() => expect(job.output).toMatch(/^measure/m), WAIT);
  machine.advanceClocks(sleep);
  expect(await job.exitCode, job.output).toBe(3);
  expect(job.output).toContain("suspended for 20.0 min");
  expect(readReport).toThrow("ENOENT");
});

test("laptop: a script that blocks its event loop is not taken for a suspended one", async () => {
  const { terminal, start } = setUp();
  terminal.save(
    "block.mts",
    `import { defineScenario } from "kvorum/scenario";
    const setup = () => void Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 4000);
    export const scenario = defineScenario({ ...${JSON.stringify(SCENARIO)}, duration: "1s", setup });`,
  );
  const job = start("run block.mts --processes 1");
  await job.exitCode;
  expect(job.output).toContain("medians");
});

test("laptop: a slow drive leaves a missed bound undecided, unless the scenario slowed a disk", async () => {
  const { machine, run, start, readReport } = setUp();
  machine.slowDrive(20);
  const expectations = [{ metric: "writeMs", region: "us-east4", percentile: "p50", below: 15 }];
  expect(await run({ expectations }).exitCode).toBe(1);
  expect(readReport()).toMatchObject({ busy: expect.stringMatching(/disk is slow.*--on sim/) });
  expect(readReport().checks[0]).toMatchObject({ verdict: "failed", notJudged: expect.stringContaining("--on sim") });
  const timeline = [{ at: "0s", fault: { kind: "slow-disk", target: "us-east4-a", flushMs: 1_000 } }];
  expect(await run({ expectations, timeline }).exitCode).toBe(1);
  expect(readReport().checks[0].verdict).toBe("failed");
  expect(readReport().checks[0].notJudged).toBeUndefined();
  const doctor = start("doctor");
  await doctor.exitCode;
  expect(doctor.output).toMatch(/^! disk: .*--on\s+sim/ms);
});

test("laptop: behind a forwarder, a node that is down gets no advice about TLS, and is reached after its restart", async () => {
  const { place } = setUp();
  const { datacenters } = await place.json<UpDocument>("up", "--detach", "--topology", "two.json");
  const port = Number(datacenters.find((it) => it.region === "europe-west3")?.grpc.split(":")[1]);
  using closing = await forwardPort(port, "closes");
  using hanging = await forwardPort(port, "hangs");
  const admin = connectAdmin(`127.0.0.1:${hanging.port}`);
  onTestFinished(() => admin.close());
  await place.json("fault", "kill", "europe-west3-a");
  await expect(openKv(`127.0.0.1:${closing.port}`, { timeoutMs: 3_000 })).rejects.toThrow(
    /^(?!.*TLS).*forwarded port/s,
  );
  await expect(admin.getStatus()).rejects.toMatchObject({ code: "deadline_exceeded" });
  await place.json("fault", "restart", "europe-west3-a");
  expect(await admin.getStatus()).toMatchObject({ datacenter: "europe-west3-a" });
});
