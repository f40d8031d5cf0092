// What doctor and down say about the clusters of a directory after their processes or files were lost.
import { once } from "node:events";
import { mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { isAlive, type UpDocument, Workplace } from "../../support/kvorum.ts";

async function start(workplace: Workplace, datacenters: readonly string[], ...flags: readonly string[]) {
  const topology = { name: "small", primaryRegion: "us-east4", regions: [{ region: "us-east4", datacenters }] };
  writeFileSync(join(workplace.directory, "small.json"), JSON.stringify(topology));
  const up = await workplace.json<UpDocument>("up", "--topology", "small.json", "--no-wan", "--detach", ...flags);
  const pid = up.datacenters[0]?.pid ?? Number.NaN;
  onTestFinished(() => void (isAlive(pid) && process.kill(pid, "SIGKILL")));
  return { ...up, pid };
}

test("doctor: fails for a lost data directory and for a dead cluster, without --cluster", async () => {
  await using workplace = new Workplace();
  const { cluster, pid } = await start(workplace, ["us"], "--data", "data");
  expect(await workplace.json("doctor")).toMatchObject({
    checks: expect.arrayContaining([expect.objectContaining({ cluster, name: "leader", verdict: "good" })]),
  });
  rmSync(join(cluster, "us", "data"), { recursive: true });
  await expect
    .poll(() => readFileSync(join(cluster, "us", "node.log"), "utf8"), { timeout: 20_000 })
    .toContain("data_directory_lost");
  expect(await workplace.run("doctor")).toMatchObject({
    exitCode: 1,
    stdout: expect.stringContaining("kvorum backup"),
  });
  process.kill(pid, "SIGKILL");
  await expect.poll(() => isAlive(pid), { timeout: 20_000 }).toBe(false);
  expect(await workplace.run("doctor")).toMatchObject({
    exitCode: 1,
    stdout: expect.stringContaining("us: not running"),
  });
});

test("doctor: checks the directory's Compose cluster", async ({ skip }) => {
  skip(process.platform === "win32", "the docker stub is a shell script");
  await using workplace = new Workplace();
  const { directory } = workplace;
  vi.stubEnv("PATH", directory);
  onTestFinished(() => void vi.unstubAllEnvs());
  const regions = "eastus,westus2";
  writeFileSync(join(directory, "compose.kvorum.yaml"), (await workplace.run("compose", "--topology", regions)).stdout);
  // The port is taken here, so that the command reaches nothing else on this machine.
  const server = createServer((socket) => socket.destroy()).listen(0, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  const binding = [{ HostIp: "127.0.0.1", HostPort: String((server.address() as AddressInfo).port) }];
  const containers = ["eastus-a", "eastus-b", "eastus-c", "westus2-a", "westus2-b"].map((service) => {
    const labels = {
      project: "shop",
      service,
      "project.working_dir": directory,
      "project.config_files": "compose.kvorum.yaml",
    };
    return {
      Id: service,
      Config: {
        Labels: Object.fromEntries(
          Object.entries(labels).map(([name, value]) => [`com.docker.compose.${name}`, value]),
        ),
        Env: ["KVORUM_CLUSTER=compose", `KVORUM_DATACENTER=${service}`, `KVORUM_TOPOLOGY=${regions}`],
      },
      HostConfig: { PortBindings: { "7400/tcp": binding, "8400/tcp": binding } },
    };
  });
  const stub = `#!/bin/sh
case "$*" in
  version*) echo 27 ;;
  "ps --all --no-trunc"*) printf '%s\\t\\n' ${containers.map(({ Id }) => Id).join(" ")} ;;
  "inspect --type"*) echo '${JSON.stringify(containers)}' ;;
  ps*|network*) ;;
  *) exit 1 ;;
esac`;
  writeFileSync(join(directory, "docker"), stub, { mode: 0o755 });
  const { exitCode, stdout } = await workplace.run("doctor");
  expect(stdout).toMatch(/^cluster compose\n✗ reachability: eastus-a, .*: not running\n.* --cluster compose$/m);
  expect(exitCode).toBe(1);
});

test("down --all: stops a node whose directory was deleted, but not from another project", async ({ skip }) => {
  skip(process.platform !== "linux", "it needs /proc");
  await using workplace = new Workplace();
  await using other = new Workplace();
  const { pid } = await start(workplace, ["us"]);
  rmSync(join(workplace.directory, ".kvorum"), { recursive: true });
  const named = expect.stringContaining(`process ${pid} `);
  expect(await workplace.run("doctor")).toMatchObject({ exitCode: 1, stdout: named });
  expect(await workplace.run("down")).toMatchObject({ stdout: named });
  expect(await other.json("down", "--all")).toMatchObject({ deletedNodes: [] });
  expect(isAlive(pid)).toBe(true);
  expect(await workplace.json("down", "--all")).toMatchObject({ deletedNodes: [{ pid, datacenters: ["us"] }] });
  expect(isAlive(pid)).toBe(false);
});

test("a shared process: repairs one datacenter after its directory was renamed", async ({ skip }) => {
  skip(process.platform === "win32", "a directory with open files cannot be renamed");
  await using workplace = new Workplace();
  const [before, after] = [join(workplace.directory, "before"), join(workplace.directory, "after")];
  mkdirSync(before);
  const { pid } = await start(workplace, ["a", "b", "c"], "--data", join(before, "data"), "--processes", "1");
  await workplace.json("set", '["account"]', '"balance=1000"');
  renameSync(before, after);
  const cluster = join(after, "data");
  const stateFileOf = (datacenter: string): string => {
    const data = join(cluster, datacenter, "data");
    return join(data, JSON.parse(readFileSync(join(data, "state.json"), "utf8")).state, "data.mdb");
  };
  const { leader } = await workplace.json<{ leader: string }>("status", "--cluster", cluster);
  await workplace.json("get", '["account"]', "--cluster", cluster);
  const bytes = readFileSync(stateFileOf(leader), "latin1").replaceAll("balance=1000", "balance=9000");
  writeFileSync(stateFileOf(leader), bytes, { encoding: "latin1", flag: "r+" });
  expect(await workplace.json("get", '["account"]', "--cluster", cluster, "--timeout", "20s")).toMatchObject({
    value: "balance=1000",
  });
  const readStatus = async (): Promise<string> => (await workplace.run("status", "--cluster", cluster)).stdout;
  await expect.poll(readStatus, { timeout: 30_000 }).toContain(`${leader}: its state was corrupt, and was repaired`);
  expect(isAlive(pid)).toBe(true);
  await workplace.json("down", "--cluster", cluster);
});
