// Cluster startup and shutdown: attached, interrupted, with existing data, and within a scenario run.
import { once } from "node:events";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { firstLine, isAlive, type UpDocument, Workplace } from "../../support/kvorum.ts";
import { resultOf } from "../../support/run-process.ts";

test("up: stays until it is interrupted, then leaves nothing and exits with 0", async () => {
  await using workplace = new Workplace();
  const up = workplace.start("up", "--topology", "local", "--json");
  const cluster = JSON.parse(await firstLine(up)) as UpDocument;
  expect(cluster.datacenters.every(({ pid }) => isAlive(pid))).toBe(true);
  up.kill("SIGINT");
  expect(await once(up, "exit")).toEqual([0, null]);
  expect(cluster.datacenters.filter(({ pid }) => isAlive(pid))).toEqual([]);
  expect(existsSync(cluster.cluster)).toBe(false);
});

test("up -d: ends with the SDK's address and the next commands, and the last one stops the cluster", async () => {
  await using workplace = new Workplace();
  const { stdout } = await workplace.run("up", "-d", "--topology", "local");
  expect(stdout).toMatch(
    /^The cluster is ready: 3 datacenters in 1 region\.\n\nregion +place +openKv .*\n.* 127\.0\.0\.1:\d+ /m,
  );
  expect(stdout).toMatch(/^data +no records yet\nconsole .*\nmeasure lag .* --cluster \S+\nstop +npx kvorum down\n$/m);
  expect((await workplace.run("down")).stdout).toContain("stopped 3 datacenters");
});

test("up: counts a single datacenter in the singular", async () => {
  await using workplace = new Workplace();
  const topology = { name: "one", primaryRegion: "west", regions: [{ region: "west", datacenters: ["west-a"] }] };
  writeFileSync(join(workplace.directory, "topology.json"), JSON.stringify(topology));
  const { stderr } = await workplace.run("up", "-d", "--topology", "topology.json");
  await workplace.run("down");
  expect(stderr).toContain("starting 1 datacenter\n");
});

test("up: reports a datacenter's exit immediately, and exits when the cluster is taken down elsewhere", async () => {
  await using workplace = new Workplace();
  const up = workplace.start("up", "--topology", "local", "--json");
  let printed = "";
  const heard = new Promise<void>((resolve) => {
    up.stderr?.on("data", (text: Buffer) => {
      printed += text;
      if (printed.includes("local-b has ended")) {
        resolve();
      }
    });
  });
  const exited = once(up, "close");
  await firstLine(up);
  await workplace.json("fault", "kill", "local-b");
  await heard;
  await workplace.json("down");
  expect(await exited, printed).toEqual([0, null]);
  expect(printed).not.toContain("all nodes have exited");
});

for (const words of [
  ["up", "--topology", "local"],
  ["run", "short.yaml"],
]) {
  test(`${words[0]}: ends and leaves nothing when its output is closed`, async () => {
    await using workplace = new Workplace();
    writeFileSync(join(workplace.directory, "short.yaml"), SCENARIO);
    const command = workplace.start(...words);
    const exited = once(command, "exit");
    await once(command.stderr ?? command, "data");
    command.stderr?.destroy();
    await exited;
    const { clusters } = await workplace.json<DownDocument>("down", "--all", "--dry-run");
    expect(clusters.filter(({ cluster }) => cluster.startsWith(workplace.directory))).toEqual([]);
  });
}

test("up: killed without a chance to clean up, it leaves no process running", async () => {
  await using workplace = new Workplace();
  const up = workplace.start("up", "--topology", "local", "--json");
  const { datacenters } = JSON.parse(await firstLine(up)) as UpDocument;
  up.kill("SIGKILL");
  await expect.poll(() => datacenters.filter(({ pid }) => isAlive(pid)), { timeout: 10_000 }).toEqual([]);
});

interface DownDocument {
  readonly clusters: readonly { readonly cluster: string }[];
}

test("up: interrupted while it starts, it leaves nothing", async () => {
  await using workplace = new Workplace();
  const up = workplace.start("up");
  await once(up.stderr ?? up, "data");
  up.kill("SIGTERM");
  expect(await once(up, "exit")).toEqual([1, null]);
  const { clusters } = await workplace.json<DownDocument>("down", "--all", "--dry-run");
  expect(clusters.filter(({ cluster }) => cluster.startsWith(workplace.directory))).toEqual([]);
});

test("down --all: shows what it would end, and leaves a cluster alone whose `up` still runs", {
  tags: ["full"],
}, async () => {
  await using workplace = new Workplace();
  const up = workplace.start("up", "--topology", "local", "--json");
  const attached = JSON.parse(await firstLine(up)) as UpDocument;
  const detached = await workplace.json<UpDocument>("up", "--topology", "local", "--detach", "--new-ports");
  const ended = { cluster: detached.cluster, stopped: ["local-a", "local-b", "local-c"], killed: [], dataKept: false };
  // Other runs of this user may have left something behind, too.
  const found = {
    clusters: expect.arrayContaining([ended]),
    spared: expect.arrayContaining([{ cluster: attached.cluster, launcherPid: expect.any(Number) }]),
  };
  expect(await workplace.json("down", "--all", "--dry-run")).toMatchObject({ dryRun: true, ...found });
  expect(detached.datacenters.every(({ pid }) => isAlive(pid))).toBe(true);
  expect(await workplace.json("down", "--all")).toMatchObject(found);
  expect(attached.datacenters.every(({ pid }) => isAlive(pid))).toBe(true);
  await workplace.json("down", "--cluster", attached.cluster);
  expect(attached.datacenters.filter(({ pid }) => isAlive(pid))).toEqual([]);
});

test("up --data: resumes from an earlier cluster's data, and rejects another topology's", {
  tags: ["full"],
}, async () => {
  await using workplace = new Workplace();
  const words = ["up", "--topology", "local", "--data", "kept", "--detach"];
  await workplace.json(...words);
  await workplace.json("set", '["a"]', '"still here"');
  const again = await workplace.run(...words, "--json");
  expect([again.exitCode, JSON.parse(again.stdout).error.code]).toEqual([3, "data_locked"]);
  await workplace.json("down");
  const other = await workplace.run("up", "--data", "kept", "--detach", "--json");
  expect([other.exitCode, JSON.parse(other.stdout).error.code]).toEqual([2, "data_mismatch"]);
  expect(other.stderr).toContain("pass the --topology that it was started with, which has the regions local");
  await workplace.json(...words);
  expect(await workplace.json("get", '["a"]')).toMatchObject({ value: "still here" });
});

const SCENARIO = `
name: short
topology: local
duration: 2s
workloads:
  - clientRegion: local
    clients: 1
    ratePerSecond: 20
    mix: { write: 50, strongRead: 25, eventualRead: 25 }
    keys: { prefix: k, count: 10, distribution: uniform }
    valueSizeBytes: 100
expectations:
  - { metric: durability.lost, equals: 0 }
`;

test("run: a scenario on a cluster of its own, its report, and an exit code that is its verdict", async () => {
  await using workplace = new Workplace();
  writeFileSync(join(workplace.directory, "short.yaml"), SCENARIO);
  const { exitCode, stdout } = await workplace.run("run", "short.yaml", "--out", "out", "--seed", "3", "--json");
  const report = JSON.parse(stdout);
  expect(report).toMatchObject({ schemaVersion: 1, scenario: "short", seed: 3, mode: "live", durability: { lost: 0 } });
  expect(report.durability.acknowledged).toBeGreaterThan(0);
  expect(exitCode).toBe(report.checks.every(({ ok }: { ok: boolean }) => ok) ? 0 : 1);
  expect(JSON.parse(readFileSync(join(workplace.directory, "out", "report.json"), "utf8"))).toEqual(report);
  expect(readFileSync(join(workplace.directory, "out", "report.html"), "utf8")).toContain("<html");
});

test("run: an invalid scenario is rejected with line and column", async () => {
  await using workplace = new Workplace();
  writeFileSync(join(workplace.directory, "wrong.yaml"), SCENARIO.replace("ratePerSecond: 20", "ratePerSecond: fast"));
  const { exitCode, stderr } = await workplace.run("run", "wrong.yaml");
  expect([exitCode, stderr]).toEqual([2, expect.stringMatching(/wrong\.yaml:8:20/)]);
});

test("links: with the WAN off it prints the network itself, also of a cluster that a file of addresses describes", {
  tags: ["full"],
}, async () => {
  await using workplace = new Workplace();
  const up = await workplace.json<UpDocument>("up", "--topology", "local", "--no-wan", "--detach");
  const datacenters = up.datacenters.map(({ datacenter, region, grpc, http }) => ({
    datacenter,
    region,
    host: "127.0.0.1",
    grpcPort: Number(grpc.split(":").at(-1)),
    httpPort: Number(http.split(":").at(-1)),
  }));
  const file = join(workplace.directory, "hosts.json");
  writeFileSync(file, JSON.stringify({ id: "ours", topology: "local", datacenters }));
  for (const cluster of [[], ["--cluster", file]]) {
    const { wanEnabled, ok, links } = await workplace.json<LinksDocument>("links", ...cluster);
    expect({ wanEnabled, ok, count: links.length }).toEqual({ wanEnabled: false, ok: true, count: 6 });
    expect(links.every(({ measuredRttMs, deviationMs }) => measuredRttMs > 0 && deviationMs === null)).toBe(true);
  }
  await workplace.json("set", '["a"]', "1", "--cluster", file);
  expect(await workplace.json("get", '["a"]')).toMatchObject({ value: 1 });
  const refused = await workplace.run("fault", "kill", "local-a", "--cluster", file);
  expect(refused).toMatchObject({ exitCode: 2, stderr: expect.stringContaining("other hosts") });
});

interface LinksDocument {
  readonly wanEnabled: boolean;
  readonly ok: boolean;
  readonly links: readonly { readonly measuredRttMs: number; readonly deviationMs: number | null }[];
}

test("up: a project gets the same address and token at every start, and a second cluster needs --new-ports", {
  tags: ["full"],
}, async () => {
  await using workplace = new Workplace();
  const words = ["up", "--topology", "local", "--detach", "--json"];
  const addressOf = ({ stdout }: { readonly stdout: string }): unknown => {
    const { accessToken, datacenters } = JSON.parse(stdout) as UpDocument;
    return { accessToken, urls: datacenters.flatMap(({ grpc, http }) => [grpc, http]) };
  };
  const first = await workplace.run(...words);
  expect(await workplace.run(...words.slice(0, -1))).toMatchObject({
    exitCode: 3,
    stderr: expect.stringMatching(/is already running on them.*kvorum down.*--new-ports/s),
  });
  expect(addressOf(await workplace.run(...words, "--new-ports"))).not.toEqual(addressOf(first));
  await workplace.json("down", "--all");
  expect(addressOf(await workplace.run(...words))).toEqual(addressOf(first));
});

test("up: ends when down removes its cluster during the start", async () => {
  await using workplace = new Workplace();
  const up = workplace.start("up", "--topology", "local", "--detach");
  const result = resultOf(up);
  await new Promise<void>((resolve) => {
    up.stderr?.on("data", (chunk) => String(chunk).includes("waiting for a leader") && up.kill("SIGSTOP") && resolve());
  });
  await workplace.json("down").finally(() => up.kill("SIGCONT"));
  expect(await result).toMatchObject({
    exitCode: 3,
    stderr: expect.stringContaining("another command stopped the cluster while it was starting"),
  });
});
