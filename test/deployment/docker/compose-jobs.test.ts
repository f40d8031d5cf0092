// Compose in CI jobs and dev containers. Every command runs in a container of its own, which sees one checkout.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { mustExist } from "@kvorum/base";
import { expect, test } from "vitest";
import { REPOSITORY_DIRECTORY } from "../../repository/tidy/source-files.ts";
import { Checkouts, type Job } from "./support/job-container.ts";

const FILE = "compose.kvorum.yaml";
const OPTIONS = "--topology topology.json --port-offset 11800";
const UP = `kvorum compose up ${OPTIONS}`;
/** With an image build, on a busy machine. */
const SLOW = { timeout: 1_800_000 };
const FULL = { ...SLOW, tags: ["full"] };
const ONE = topologyOf({ "us-east-1": ["a"] });
const GUIDE = readFileSync(join(REPOSITORY_DIRECTORY, "docs", "guides", "containers.md"), "utf8");

function topologyOf(members: Readonly<Record<string, readonly string[]>>): Record<string, string> {
  const regions = Object.entries(members).map(([region, datacenters]) => ({ region, datacenters }));
  return { "topology.json": JSON.stringify({ name: "jobs", primaryRegion: "us-east-1", regions }) };
}

async function mustRun(job: Job, script: string): Promise<string> {
  const { exitCode, output } = await job(script);
  expect(exitCode, `${script}\n${output}`).toBe(0);
  return output;
}

function mustMatch(pattern: RegExp, text: string): string {
  return mustExist(pattern.exec(text)?.[1], `${pattern} in ${text}`);
}

test(
  "compose: a job leaves the cluster of an invisible checkout alone, and a moved one keeps its own",
  SLOW,
  async () => {
    const checkouts = new Checkouts();
    const checkout = checkouts.create(ONE);
    const owner = checkouts.jobIn(checkout, { parent: "/builds/1", network: "host" });
    const moved = checkouts.jobIn(checkout, { parent: "/moved", network: "host" });
    const other = checkouts.jobIn(checkouts.create(ONE), { parent: "/builds/2", network: "host" });
    const origin = expect.stringContaining(`/builds/1/${checkouts.project}`);
    await mustRun(owner, `${UP}; kvorum set '["a"]' 4711 --cluster compose`);
    const before = checkouts.list();

    const down = await other(`kvorum compose ${OPTIONS} > ${FILE}; kvorum compose down --volumes`);
    expect(checkouts.list()).toBe(before);
    expect(down).toEqual({ exitCode: 0, output: origin });
    expect(await other(UP)).toEqual({ exitCode: 2, output: origin });
    expect(await other("kvorum fault kill a --cluster compose")).toEqual({ exitCode: 3, output: origin });
    expect(checkouts.list()).toBe(before);

    expect(await mustRun(moved, `kvorum get '["a"]'; kvorum compose down`)).toMatch(/4711.*removed 2 containers/s);
    expect(await other("kvorum compose down --volumes")).toEqual({
      exitCode: 2,
      output: expect.stringContaining("/moved/"),
    });
    await mustRun(owner, "kvorum compose down --volumes");
    expect(checkouts.list()).toBe("");
  },
);

test(
  "compose: a fresh checkout at the same path owns the cluster, and another one after the advice",
  FULL,
  async () => {
    const checkouts = new Checkouts();
    const jobIn = (parent: string): Job => checkouts.jobIn(checkouts.create(ONE), { parent, network: "host" });
    await mustRun(jobIn("/builds/1"), `${UP}; kvorum set '["a"]' 4711 --cluster compose`);
    expect(await mustRun(jobIn("/builds/1"), UP)).toMatch(/^data +1 record/m);
    const next = jobIn("/builds/2");
    const release = mustMatch(/(docker volume rm \S+)/, (await next(UP)).output);
    expect(await mustRun(next, `${release}; ${UP}`)).toMatch(/^data +1 record/m);
    expect(await mustRun(jobIn("/builds/3"), "kvorum compose down --volumes")).toContain("has no containers");
    await mustRun(jobIn("/builds/2"), "kvorum compose down --volumes");
    expect(checkouts.list()).toBe("");
  },
);

test("compose: after a plain docker compose up in an invisible checkout, the data is not deleted", FULL, async () => {
  const checkouts = new Checkouts();
  const checkout = checkouts.create(ONE);
  await mustRun(
    checkouts.jobIn(checkout, { parent: "/builds/1" }),
    `kvorum compose ${OPTIONS} > ${FILE}; docker compose -f ${FILE} up -d --build --wait`,
  );
  const before = checkouts.list();
  const moved = checkouts.jobIn(checkout, { parent: "/moved" });
  const refused = await moved("kvorum compose down --volumes");
  expect(checkouts.list()).toBe(before);
  expect(refused.exitCode).toBe(2);
  await mustRun(moved, mustMatch(/: (npx kvorum compose down &&.*)/, refused.output));
  expect(checkouts.list()).toBe("");
});

test("compose down --volumes: removes the record of the owner after docker compose down -v", FULL, async () => {
  const checkouts = new Checkouts();
  const job = checkouts.jobIn(checkouts.create(ONE), { parent: "/builds/1", network: "host" });
  await mustRun(job, `${UP}; kvorum compose ${OPTIONS} > ${FILE}; docker compose -f ${FILE} down -v`);
  expect(checkouts.list()).toContain("kvorum-directory");
  await mustRun(job, "kvorum compose down --volumes");
  expect(checkouts.list()).toBe("");
});

test("compose: with another loopback than the engine's, commands name that cause and what works", SLOW, async () => {
  const checkouts = new Checkouts();
  const job = checkouts.jobIn(checkouts.create(ONE), { parent: "/workspaces" });
  const cause = expect.stringContaining("another 127.0.0.1");
  const up = await job(UP);
  expect(up).toEqual({ exitCode: 3, output: cause });
  const exitCodes = {
    status: 0,
    doctor: 1,
    "get '[1]'": 3,
    "fault heal --cluster compose": 3,
    "run replication-lag --cluster compose": 3,
  };
  for (const [command, exitCode] of Object.entries(exitCodes)) {
    const found = await job(`kvorum ${command}`);
    expect.soft(found, command).toEqual({ exitCode, output: cause });
    expect.soft(found.output, command).not.toMatch(/overloaded|not responding|0 of 1|cluster file/);
  }
});

test("compose: in a dev container, the scenario service says how to get its report", FULL, async () => {
  const checkouts = new Checkouts();
  const scenario = `{ name: short, topology: us-east-1, warmup: 0s, duration: 1s,
    workloads: [{ clientRegion: us-east-1, ratePerSecond: 5, mix: { write: 100 }, keys: { prefix: k, count: 2 } }] }`;
  // The engine creates the missing source of the service's mount on its host.
  const job = checkouts.jobIn(checkouts.create({ ...ONE, "short.yaml": scenario }), { parent: checkouts.hostOnly });
  const run = mustMatch(/(docker compose .* run --rm scenario) /, (await job(UP)).output).replace("--rm", "--rm -T");
  const output = await mustRun(job, `cat short.yaml | ${run} /dev/stdin`);
  const copy = mustMatch(/^ {2}to copy it here: (.*)/m, output);
  expect(await mustRun(job, `${copy}; ls reports/short`)).toContain("report.html");
});

test("compose up: the ready block names the faults that an earlier job left", FULL, async () => {
  const checkouts = new Checkouts();
  const files = topologyOf({ "us-east-1": ["a"], "ap-south-1": ["b"] });
  const job = checkouts.jobIn(checkouts.create(files), { parent: "/builds/1", network: "host" });
  expect(await mustRun(job, UP)).not.toContain("fault");
  const faults = ["fault partition ap-south-1", "fault slow-disk a --flush-ms 5", "adversary on --bound 2s"];
  await mustRun(job, faults.map((fault) => `kvorum ${fault} --cluster compose`).join(";"));
  const block = await mustRun(job, UP);
  for (const text of ["ap-south-1 is cut off", "a slow disk in a", "adversary"]) {
    expect(block).toContain(text);
  }
  await mustRun(job, [...block.matchAll(/\((npx kvorum .*)\)$/gm)].map(([, command]) => command).join(";"));
  expect(JSON.parse(await mustRun(job, `${UP} --json 2> /dev/null`))).toMatchObject({ faults: [] });
});

test("compose: running the guide's application starts the whole cluster", FULL, async () => {
  const checkouts = new Checkouts();
  const checkout = checkouts.create({
    ...topologyOf({ "us-east-1": ["us-east-1-a", "us-east-1-b"], "ap-south-1": ["ap-south-1-a"] }),
    "compose.yaml": mustMatch(/```yaml\n(include:[^`]*)```/, GUIDE).replaceAll(
      "build: .",
      `image: "\${BASE_IMAGE:-node:26-bookworm-slim}"`,
    ),
  });
  const request = 'fetch("http://ap-south-1-a:8400/readyz").then(({ status }) => console.log("status", status))';
  const output = await mustRun(
    checkouts.jobIn(checkout, { parent: "/builds/1" }),
    `kvorum compose ${OPTIONS} > ${FILE}; docker compose run --rm -T app-mumbai node -e '${request}'`,
  );
  expect(output).toContain("status 200");
});
