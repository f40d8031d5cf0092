// What commands do before a container starts, or without an engine. A stub takes the place of Docker, and fails at `up`.
import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, expect, test, vi } from "vitest";
import { Workplace } from "../../support/kvorum.ts";

const UP = ["compose", "up", "--port-offset", "11700"];
const FAILING_BUILD = `case "$*" in *" up "*) echo "no space left on device" >&2; exit 17;; esac`;
const TOPOLOGY = `name: two
primaryRegion: eastus
regions: [{ region: eastus, datacenters: [a] }, { region: westus2, datacenters: [b] }]
links: [{ a: eastus, b: westus2, rttMs: 60 }]
`;
const ONE_DATACENTER = "{ name: one, primaryRegion: eastus, regions: [{ region: eastus, datacenters: [a] }] }";

beforeEach(({ skip }) => {
  skip(process.platform === "win32", "the docker stub is a shell script");
  return () => vi.unstubAllEnvs();
});

function stubDocker({ directory }: Workplace, script: string): void {
  writeFileSync(join(directory, "docker"), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  vi.stubEnv("PATH", directory);
}

test("compose up: without Compose, it writes no file", async () => {
  await using workplace = new Workplace();
  stubDocker(workplace, '[ "$1" != compose ]');
  expect(await workplace.run(...UP)).toMatchObject({ exitCode: 3, stderr: expect.stringContaining("not installed") });
  expect(existsSync(join(workplace.directory, "compose.kvorum.yaml"))).toBe(false);
});

test.for(["-d --build --wait", "--verbose"])(
  "compose up %s: a failure shows the engine's output once",
  async (flags) => {
    await using workplace = new Workplace();
    stubDocker(workplace, FAILING_BUILD);
    const { exitCode, stderr } = await workplace.run(...UP, ...flags.split(" "));
    expect(stderr).toMatch(/^building the image.*\nno space left on device\nkvorum: .*exit code 17$/m);
    expect(exitCode).toBe(3);
  },
);

test("compose up: it reports a changed topology file until the advised command has run", async () => {
  await using workplace = new Workplace();
  stubDocker(workplace, FAILING_BUILD);
  const upWith = async (text: string, ...words: readonly string[]): Promise<string> => {
    writeFileSync(join(workplace.directory, "two.yaml"), text);
    return (await workplace.run(...words)).stderr;
  };
  await upWith(TOPOLOGY, ...UP, "--topology", "two.yaml");
  expect(await upWith(`${TOPOLOGY}# a comment\n`, ...UP)).not.toContain("has changed");
  expect(await upWith("[", ...UP)).toMatch(/two.yaml has changed.*cannot be loaded.*building the image/s);
  const changed = TOPOLOGY.replace("60", "90");
  const advice = /two.yaml has changed.*\n {2}to apply it: npx kvorum (.*)/.exec(await upWith(changed, ...UP))?.[1];
  await upWith(changed, ...(advice ?? "").split(" "));
  expect(await upWith(changed, ...UP)).not.toContain("has changed");
  expect(await upWith(TOPOLOGY, ...UP)).toContain("has changed");
});

test("--cluster compose: without its containers, only reads reach the cluster that has the file's ports", async () => {
  await using other = new Workplace();
  await using workplace = new Workplace();
  for (const { directory } of [other, workplace]) {
    writeFileSync(join(directory, "one.yaml"), ONE_DATACENTER);
  }
  await other.json("up", "--detach", "--topology", "one.yaml", "--port-offset", "4110");
  await other.json("set", '["a"]', "1");
  stubDocker(workplace, "exit 1");
  const { stdout } = await workplace.run("compose", "--topology", "one.yaml", "--port-offset", "4100");
  writeFileSync(join(workplace.directory, "compose.kvorum.yaml"), stdout);
  for (const command of ['set ["a"] 2', "fault slow-disk a --flush-ms 5", "leader --to a", "shell"]) {
    expect(await workplace.run(...command.split(" "), "--cluster", "compose"), command).toMatchObject({
      exitCode: 3,
      stderr: expect.stringContaining("no Docker engine is reachable"),
    });
  }
  expect(await workplace.json("get", '["a"]', "--cluster", "compose")).toMatchObject({ value: 1 });
  expect((await workplace.run("doctor", "--cluster", "compose")).stdout).toContain("leader: a");
  stubDocker(workplace, '[ "$1" != compose ]');
  expect(await workplace.run("adversary", "on", "--bound", "2s", "--cluster", "compose")).toMatchObject({
    exitCode: 3,
    stderr: expect.stringContaining("has no containers"),
  });
});

test("--cluster compose: a service of the cluster needs no engine", async () => {
  await using workplace = new Workplace();
  stubDocker(workplace, "exit 1");
  vi.stubEnv("KVORUM_CLUSTER_SIDE", "inside");
  // It gets as far as reading its scenario, which precedes any connection.
  const { stderr } = await workplace.run("run", "absent.yaml", "--cluster", "compose");
  expect(stderr).toContain("absent.yaml");
});
