// Which containers `--cluster compose` addresses, when several directories use one engine. environments.test.ts follows the manual in them.
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { createSharedDirectory } from "@kvorum/runtime/testing";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { REPOSITORY_DIRECTORY } from "../../repository/tidy/source-files.ts";
import { KVORUM } from "../../support/kvorum.ts";
import { runProcess } from "../../support/run-process.ts";

const FILE = "compose.kvorum.yaml";
const TOPOLOGY = "{ name: one, primaryRegion: eastus, regions: [{ region: eastus, datacenters: [a] }] }";
const NAME = `kvorum-test-${process.pid}`;
const PORT_OFFSET = "11000";
const root = createSharedDirectory();
const running = join(root, "first", NAME);

async function shell(
  directory: string,
  script: string,
): Promise<{ readonly exitCode: unknown; readonly output: string }> {
  const prelude = `exec 2>&1; kvorum() { "${process.execPath}" "${KVORUM}" "$@"; }; npx() { "$@"; }`;
  const { exitCode, stdout } = await runProcess(["bash", "-ec", `${prelude}; ${script}`], { cwd: directory });
  return { exitCode, output: stdout };
}

async function mustRun(directory: string, script: string): Promise<string> {
  const { exitCode, output } = await shell(directory, script);
  expect(exitCode, output).toBe(0);
  return output;
}

async function createProject(directory: string, files: Readonly<Record<string, string>> = {}): Promise<string> {
  mkdirSync(directory, { recursive: true });
  for (const [name, text] of Object.entries({ "one.yaml": TOPOLOGY, ...files })) {
    writeFileSync(join(directory, name), text);
  }
  await mustRun(directory, `kvorum compose --topology one.yaml --port-offset ${PORT_OFFSET} > ${FILE} 2> /dev/null`);
  return directory;
}

beforeAll(async () => {
  await createProject(running, { ".env": "KVORUM_ACCESS_TOKEN='a$b'\n" });
  await mustRun(running, `docker compose -f ${FILE} up -d --wait`);
});

afterAll(async () => {
  await shell(running, `docker compose -f ${FILE} down -v -t 0; docker volume rm --force ${NAME}_kvorum-directory`);
});

test.for([
  ["has the same name", join(root, "second", NAME), `was started in another directory, ${running}`],
  ["has the same ports", join(root, "other"), `belongs to container ${NAME}-a-1, which was started in ${running}`],
] as const)("compose: a checkout that %s changes neither data nor containers", async ([, directory, message]) => {
  await createProject(directory);
  for (const command of ["fault kill a", `set '["a"]' 1`]) {
    const refused = await shell(directory, `kvorum ${command} --cluster compose`);
    expect(refused).toEqual({ exitCode: 3, output: expect.stringContaining(message) });
  }
  expect(await mustRun(running, "kvorum status --cluster compose")).toContain("1 of 1 datacenters up");
});

test("compose up: a stopped cluster stays with its directory, also after a move, until its data is deleted", async () => {
  const name = `${NAME}-stopped`;
  const [owner, moved, other] = [
    join(root, "owner", name),
    join(root, "owner", "moved", name),
    join(root, "job", name),
  ];
  const up = "kvorum compose up --topology one.yaml --port-offset 11100";
  await Promise.all([owner, other].map((it) => createProject(it)));
  onTestFinished(async () => {
    for (const directory of [owner, moved, other].filter((it) => existsSync(it))) {
      await shell(directory, "kvorum compose down --volumes");
    }
  });
  await mustRun(owner, `${up}; kvorum set '["a"]' 4711 --cluster compose; kvorum compose down`);
  for (const command of [up, "kvorum compose up --topology eastus,westus2 --empty", "kvorum compose down --volumes"]) {
    const { exitCode, output } = await shell(other, command);
    expect(output).toMatch(new RegExp(`belongs to another directory, ${owner}\n.*COMPOSE_PROJECT_NAME`));
    expect(exitCode).toBe(2);
  }
  mkdirSync(dirname(moved));
  renameSync(owner, moved);
  expect(await mustRun(moved, up)).toMatch(/^data +1 record/m);
  // This leaves the record of the owner.
  await mustRun(moved, `docker compose -f ${FILE} down -v -t 0`);
  expect(await mustRun(other, up)).toContain("no records yet");
}, 900_000);

test("compose up: gives the command that frees the ports of another project's cluster", async () => {
  const directory = await createProject(join(root, "next-job"));
  expect(await shell(directory, `kvorum compose up --topology one.yaml --port-offset ${PORT_OFFSET}`)).toEqual({
    exitCode: 3,
    output: expect.stringContaining(`docker stop ${NAME}-a-1 ${NAME}-kvorum-console-1, or move the ports`),
  });
});

test("compose: after the directory is renamed, the printed remedy leads to the same cluster", async () => {
  const renamed = join(root, "first", "renamed");
  renameSync(running, renamed);
  onTestFinished(() => renameSync(renamed, running));
  const refused = await shell(renamed, "kvorum status --cluster compose");
  expect(refused).toEqual({ exitCode: 3, output: expect.stringContaining(`docker stop ${NAME}-a-1`) });
  const setting = /set (COMPOSE_PROJECT_NAME=\S+) in .env/.exec(refused.output)?.[1];
  expect(await mustRun(renamed, `${setting} kvorum status --cluster compose`)).toContain("1 of 1 datacenters up");
});

test("compose: the token is that of .env, and the ports are the container's, whatever the file says now", async () => {
  const status = await mustRun(
    running,
    "kvorum compose --topology one.yaml > moved.yml 2> /dev/null; trap 'rm moved.yml' EXIT; COMPOSE_FILE=moved.yml kvorum status --cluster compose --json",
  );
  expect(JSON.parse(status)).toMatchObject({ accessToken: "a$b", addresses: { a: { grpc: "127.0.0.1:18410" } } });
});

test("compose: a project that Compose rejects is not replaced by kvorum's own", async () => {
  const directory = join(root, "broken");
  mkdirSync(directory);
  writeFileSync(join(directory, "compose.yaml"), "include: [missing.yaml]\n");
  expect(await shell(directory, "kvorum fault kill us-east4-a --cluster compose")).toEqual({
    exitCode: 2,
    output: expect.stringMatching(/Compose cannot load the project.*missing\.yaml/),
  });
});

test("compose: commands that only read find the cluster, and the others name the option", async () => {
  expect(await mustRun(running, "kvorum status")).toMatch(
    /^eastus +kvorum:\/\/127.0.0.1:18410\?region=eastus .*19410\/eastus\/eventual$/ms,
  );
  await mustRun(running, "kvorum database list --region 'East US'");
  for (const command of [`set '["a"]' 1`, "leader --to a"]) {
    expect(await shell(running, `kvorum ${command}`)).toEqual({
      exitCode: 3,
      output: expect.stringContaining("to use it: --cluster compose"),
    });
  }
});

test("compose: doctor names a disconnected leader, and heal reconnects it", async () => {
  await mustRun(running, "kvorum fault disconnect leader --cluster compose");
  expect((await shell(running, "kvorum doctor --cluster compose")).output).toContain("a is disconnected");
  expect(await mustRun(running, "kvorum fault heal Virginia --cluster compose")).toContain("a is reconnected");
  expect((await shell(running, "kvorum doctor --cluster compose")).output).toContain("faults: none is active");
});

test("compose: for a file without the published ports, status maps the datacenters", { tags: ["full"] }, async () => {
  const directory = await createProject(join(root, `${NAME}-earlier`), {
    "one.yaml": TOPOLOGY.replace("[a]", "[a, b]"),
  });
  onTestFinished(async () => void (await mustRun(directory, `docker compose -f ${FILE} down -v -t 0`)));
  await mustRun(
    directory,
    `kvorum compose --topology one.yaml --port-offset 11200 | sed s/KVORUM_PUBLISHED_PORTS/UNUSED/ > ${FILE}; docker compose -f ${FILE} up -d --wait`,
  );
  expect(await mustRun(directory, "kvorum status")).toMatch(
    /^eastus +a=127.0.0.1:18610,b=127.0.0.1:18611\?region=eastus /m,
  );
});

test("compose: faults end with down, and the advice starts the cluster again", { tags: ["full"] }, async () => {
  const status = "kvorum status --cluster compose";
  expect(await mustRun(running, `kvorum fault partition eastus us-east4 --cluster compose; ${status}`)).toContain(
    "injected faults",
  );
  const advice = /to start the cluster: (.*)/.exec(
    await mustRun(running, `docker compose -f ${FILE} down; ${status}`),
  )?.[1];
  expect(
    await mustRun(running, `${advice}; kvorum fault partition eastus us-west2 --cluster compose; ${status}`),
  ).not.toContain("us-east4");
});

test("compose: the guide's application is in two regions at once, at their distances", { tags: ["full"] }, async () => {
  const guide = readFileSync(join(REPOSITORY_DIRECTORY, "docs", "guides", "containers.md"), "utf8");
  const regions = ["us-east-1", "ap-south-1"].map((region) => ({ region, datacenters: [`${region}-a`] }));
  const directory = await createProject(join(root, `${NAME}-app`), {
    "one.yaml": JSON.stringify({ name: "two", primaryRegion: "us-east-1", regions }),
    "compose.yaml": /```yaml\n(include:[^`]*)```/.exec(guide)?.[1] ?? "",
    Dockerfile: 'FROM kvorum:dev\nCOPY main.mjs .\nENTRYPOINT ["node", "main.mjs"]\n',
    "main.mjs": `import { openKv } from "@kvorum/sdk";
      const kv = await openKv();
      const read = async (consistency) => {
        const startedAtMs = performance.now();
        const { provenance } = await kv.get(["a"], { consistency });
        return { datacenter: provenance.datacenter, ms: performance.now() - startedAtMs };
      };
      const fastest = async (consistency) =>
        (await Array.fromAsync({ length: 10 }, () => read(consistency))).sort((a, b) => a.ms - b.ms)[0];
      console.log(JSON.stringify({ strong: await fastest("strong"), eventual: await fastest("eventual") }));
      kv.close();`,
  });
  await mustRun(directory, `kvorum compose --topology one.yaml --port-offset 11100 > ${FILE}`);
  onTestFinished(async () => void (await mustRun(directory, "docker compose down -v -t 0 --rmi local")));
  await mustRun(directory, "docker compose up -d --wait kvorum-console; docker compose build app-virginia app-mumbai");
  const [virginia, mumbai] = await Promise.all(
    ["app-virginia", "app-mumbai"].map(async (app) =>
      JSON.parse(await mustRun(directory, `docker compose run --rm -T ${app} 2> /dev/null`)),
    ),
  );
  expect([virginia.eventual.datacenter, mumbai.eventual.datacenter]).toEqual(["us-east-1-a", "ap-south-1-a"]);
  // Light in fibre needs 129 ms for that round trip.
  expect(mumbai.strong.ms).toBeGreaterThan(129);
  expect(Math.max(virginia.strong.ms, mumbai.eventual.ms)).toBeLessThan(mumbai.strong.ms / 2);
});
