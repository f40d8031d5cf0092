// How a cluster of processes starts again, and with which options and ports.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { type UpDocument, Workplace } from "../../support/kvorum.ts";

const TOPOLOGY = `{ name: two, primaryRegion: eastus,
  regions: [{ region: eastus, datacenters: [a] }, { region: westus2, datacenters: [b] }] }`;
const UP = ["up", "--detach", "--topology", "two.yaml"];
const PAUSED = "timers are paused";

function createWorkplace(): Workplace {
  const place = new Workplace();
  writeFileSync(join(place.directory, "two.yaml"), TOPOLOGY);
  return place;
}

/** The command that a read advises while nothing runs. */
async function adviceOf(place: Workplace): Promise<string> {
  const { stderr } = await place.run("get", '["kept"]', "--cluster", "data");
  return /to start the cluster: kvorum (.*)/.exec(stderr)?.[1] ?? stderr;
}

async function killAll(place: Workplace): Promise<void> {
  for (const datacenter of ["b", "a"]) {
    await place.json("fault", "kill", datacenter, "--cluster", "data");
  }
}

test("after down, only `up` starts a cluster: the advice has its options, and down finds it", async () => {
  await using place = createWorkplace();
  const options = "--processes 1 --no-wan --seed 7 --pause-timers --region-lease off --adversary 2s --lag westus2=5ms";
  await place.json(...UP, "--data", "data", ...options.split(" "));
  await place.json("set", '["kept"]', "1");
  await place.json("down");
  const advice = await adviceOf(place);
  expect(advice).toMatch(new RegExp(`^up --data /\\S+/data --topology /\\S+/two.yaml ${options} --detach$`));
  for (const fault of ["restart", "wipe"]) {
    expect(await place.run("fault", fault, "a", "--cluster", "data")).toMatchObject({
      exitCode: 2,
      stderr: expect.stringContaining(advice),
    });
  }
  await place.json(...advice.split(" "));
  expect(await place.json("get", '["kept"]')).toMatchObject({ value: 1 });
  expect(await place.json("down")).toMatchObject({ clusters: [{ stopped: ["a", "b"] }] });
});

test("after a kill of every datacenter, `fault restart` starts a cluster, until down has stopped it", async () => {
  await using place = createWorkplace();
  await place.json(...UP, "--data", "data");
  await place.json("set", '["kept"]', "1");
  await killAll(place);
  expect(await adviceOf(place)).toMatch(/^fault restart eastus --cluster \S+, then the same for westus2$/);
  for (const region of ["eastus", "westus2"]) {
    await place.json("fault", "restart", region, "--cluster", "data");
  }
  expect(await place.json("get", '["kept"]')).toMatchObject({ value: 1 });
  await killAll(place);
  await place.json("down", "--cluster", "data");
  expect(await adviceOf(place)).toMatch(/^up --data /);
});

test("--pause-timers shows in up, status and doctor, and ends with its run", async () => {
  await using place = createWorkplace();
  const outputsOf = async (...options: readonly string[]): Promise<readonly string[]> => {
    const { stderr } = await place.run(...UP, "--data", "data", "--processes", "1", ...options);
    const outputs = [stderr, (await place.run("status")).stdout, (await place.run("doctor")).stdout];
    await place.json("down");
    return outputs;
  };
  expect(await outputsOf("--pause-timers")).toEqual(Array(3).fill(expect.stringContaining(PAUSED)));
  expect(await outputsOf()).toEqual(Array(3).fill(expect.not.stringContaining(PAUSED)));
});

test("--port-offset: up takes exactly those ports in place of the saved ones, and saves them", async () => {
  await using place = createWorkplace();
  await using other = createWorkplace();
  const portsOf = async (...options: readonly string[]): Promise<readonly string[]> => {
    const { datacenters, kvConnect } = await place.json<UpDocument>(...UP, "--processes", "1", ...options);
    return [...datacenters.map(({ grpc }) => grpc), new URL(kvConnect.eastus?.url ?? "").host];
  };
  await portsOf("--new-ports");
  await place.json("down");
  const ports = ["127.0.0.1:11600", "127.0.0.1:11601", "127.0.0.1:12600"];
  expect(await portsOf("--port-offset", "4200")).toEqual(ports);
  expect((await other.run(...UP, "--port-offset", "4200")).stderr).toContain("port 11600 is in use");
  await place.json("down");
  expect(await portsOf()).toEqual(ports);
});

test("--port-offset: dev takes those ports", async () => {
  await using place = createWorkplace();
  const program = 'fetch("http://127.0.0.1:12700/readyz").then(({ status }) => console.log("status", status))';
  const dev = "dev --topology two.yaml --processes 1 --region eastus --port-offset 4300 --no-console --";
  const { stdout } = await place.run(...dev.split(" "), process.execPath, "-e", program);
  expect(stdout).toContain("status 200");
});
