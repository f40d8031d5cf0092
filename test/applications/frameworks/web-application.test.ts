// examples/web in real frameworks, from the packed packages: development, a build without a cluster, deployment, load and SIGTERM.
// The oracle is what the clients were told and what the jobs printed. KVORUM_TARBALLS=A,B tests other packages.
import { cpSync, existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import { findFreePorts } from "@kvorum/launchers";
import { beforeAll, expect, test } from "vitest";
import {
  environmentOfOthers,
  INSTALL_TIMEOUT_MS,
  InstalledProject,
  PATH_OF_OTHERS,
} from "../../deployment/package/installed-project.ts";
import { TOPOLOGY } from "../../operations/security/topology.ts";
import { REPOSITORY_DIRECTORY } from "../../repository/tidy/source-files.ts";
import { type UpDocument, Workplace } from "../../support/kvorum.ts";
import { tarballOf } from "../../support/pack-kvorum.ts";
import { UNTIL_READY, WebServer } from "../../support/web-server.ts";
import { WEB_PROJECTS, type WebProject } from "./web-projects.ts";

/** `--before` fixes the versions of indirect dependencies. */
const NPM_FLAGS = ["--before=2027-01-08T00:00:00Z", "--prefer-offline", "--ignore-scripts"];
const NO_TELEMETRY = { NEXT_TELEMETRY_DISABLED: "1", NUXT_TELEMETRY_DISABLED: "1", DO_NOT_TRACK: "1" };
const ENVIRONMENT = {
  ...environmentOfOthers(),
  ...NO_TELEMETRY,
  PATH: [dirname(process.execPath), PATH_OF_OTHERS].join(delimiter),
  TEST: undefined,
  NO_COLOR: "1",
};
const CLIENTS = 8;

/** Prints what a store holds. Its own message is due after the lease and the backoff of any job that was not acknowledged. */
const INSPECTION = `import { openKv } from "kvorum";
  const kv = await openKv(process.argv[2]);
  const orders = (await Array.fromAsync(kv.list({ prefix: ["orders"] }))).map(({ key }) => key[1]);
  const count = Number((await kv.get(["orderCount"])).value?.value);
  const queued = [];
  await kv.enqueue(null, { delay: 6500 });
  await kv.listenQueue((id) => void (id === null ? kv.close() : queued.push(id)));
  console.log(JSON.stringify({ orders, count, queued }));`;

let packages: readonly string[];

beforeAll(async () => {
  packages = process.env.KVORUM_TARBALLS?.split(",") ?? [tarballOf("kvorum"), tarballOf("kvorum-sdk")];
});

async function install(project: InstalledProject, { dependencies, files }: WebProject): Promise<void> {
  cpSync(join(REPOSITORY_DIRECTORY, "examples", "web"), join(project.directory, "shop"), { recursive: true });
  const common = { "package.json": '{ "type": "module" }', "inspect.js": INSPECTION };
  for (const [name, text] of Object.entries({ ...common, ...files })) {
    mkdirSync(dirname(join(project.directory, name)), { recursive: true });
    writeFileSync(join(project.directory, name), text);
  }
  // SvelteKit's adapter bundles only development dependencies. The other tools treat both kinds alike.
  await project.install(...NPM_FLAGS, "--save-dev", ...packages, ...dependencies);
}

/** After a hot reload the new code answers, the data is still there, and jobs still run. */
async function develop({ directory }: InstalledProject, { dev }: WebProject, target: string): Promise<void> {
  await using server = await WebServer.start(dev.split(" "), directory, { ...ENVIRONMENT, KVORUM_KV_PATH: target });
  const stateOf = async (id: string) => await (await fetch(`${server.url}/orders?id=${id}`)).json();
  const before = await server.placeOrder();
  await expect.poll(() => stateOf(before.id), UNTIL_READY).toMatchObject({ state: "shipped" });
  const file = join(directory, "shop", "orders.ts");
  const source = readFileSync(file, "utf8");
  writeFileSync(file, source.replace("{ state: value,", "{ edition: 2, state: value,"));
  await expect.poll(() => stateOf(before.id), UNTIL_READY).toMatchObject({ edition: 2, state: "shipped" });
  const after = await server.placeOrder();
  await expect.poll(() => stateOf(after.id), UNTIL_READY).toMatchObject({ state: "shipped" });
  writeFileSync(file, source);
}

async function build(project: InstalledProject, { build: command }: WebProject): Promise<void> {
  const variables = Object.entries(NO_TELEMETRY).map((entry) => entry.join("="));
  // The address of a cluster that does not run.
  const [port] = await findFreePorts([7400], "127.0.0.1");
  await project.mustRun("env", ...variables, `KVORUM_KV_PATH=kvorum://127.0.0.1:${port}`, ...command.split(" "));
}

/** Sends SIGTERM while orders arrive, jobs run and an event stream is open. */
async function serveUntilTerminated(host: InstalledProject, { entry }: WebProject, target: string) {
  const environment = { ...ENVIRONMENT, KVORUM_KV_PATH: target, NEXT_MANUAL_SIG_HANDLE: "true" };
  await using server = await WebServer.start(["node", entry], host.directory, environment);
  const accepted = [(await server.placeOrder()).id];
  const events = Array.fromAsync(await server.watchOrder(accepted[0] ?? ""));
  const order = async (): Promise<void> => {
    for (;;) {
      accepted.push((await server.placeOrder()).id);
    }
  };
  let isTerminated = false;
  const clients = Array.from({ length: CLIENTS }, () => order().catch((error) => (isTerminated ? null : error)));
  await expect.poll(() => server.shipped.length, UNTIL_READY).toBeGreaterThan(30);
  isTerminated = true;
  const [exitCode, text] = await Promise.all([server.terminate(), events.catch(String)]);
  expect(exitCode, server.log).toBe(0);
  expect(await Promise.all(clients)).toEqual(clients.map(() => null));
  expect(text).toContainEqual(expect.stringContaining('data: "shipped"'));
  return { accepted, shipped: server.shipped };
}

/** @param target "": the embedded default */
async function deploy(
  { project, built }: Record<"project" | "built", InstalledProject>,
  framework: WebProject,
  target: string,
): Promise<void> {
  using host = new InstalledProject();
  cpSync(built.directory, host.directory, { recursive: true, verbatimSymlinks: true });
  if (framework.needsLmdb) {
    writeFileSync(join(host.directory, "package.json"), '{ "type": "module" }');
    if (target === "") {
      await host.install(...NPM_FLAGS, "lmdb@3.5");
    }
  }
  const { accepted, shipped } = await serveUntilTerminated(host, framework, target);
  // An embedded store reports each lease that expires, and the output includes standard error.
  const inspected = await project.mustRun(
    "node",
    "--disable-warning=queue_lease_expired",
    "inspect.js",
    target || join(host.directory, ".kvorum", "kv"),
  );
  const { orders, count, queued }: { orders: string[]; count: number; queued: string[] } = JSON.parse(inspected);
  expect(accepted.filter((id) => !orders.includes(id))).toEqual([]);
  expect(count).toBe(orders.length);
  expect([...shipped, ...queued].sort()).toEqual(orders.toSorted());
}

for (const framework of WEB_PROJECTS) {
  test(`web application: in ${framework.name}, each accepted write is stored once and each finished job ran once`, {
    tags: framework.isSample ? [] : ["full"],
    timeout: INSTALL_TIMEOUT_MS,
  }, async ({ skip }) => {
    skip(process.platform === "win32", "Windows has no SIGTERM");
    using project = new InstalledProject();
    await using workplace = new Workplace();
    await install(project, framework);
    await build(project, framework);
    using built = new InstalledProject();
    // A development server may write to the same directory.
    cpSync(join(project.directory, framework.output), built.directory, { recursive: true, verbatimSymlinks: true });
    expect(existsSync(join(project.directory, ".kvorum"))).toBe(false);

    writeFileSync(join(workplace.directory, "topology.json"), JSON.stringify(TOPOLOGY));
    const { datacenters } = await workplace.json<UpDocument>("up", "--topology", "topology.json", "--detach");
    const url = `kvorum://${datacenters[1]?.grpc}`;
    const targetsOf = (database: string) => [...(framework.isClientAlone ? [] : [""]), `${url}?database=${database}`];
    for (const target of framework.isClientAlone ? [] : targetsOf("development")) {
      await develop(project, framework, target);
    }
    const deployments = targetsOf("production").map((target) => deploy({ project, built }, framework, target));
    // If one fails, the other must still stop its server.
    await Promise.allSettled(deployments);
    await Promise.all(deployments);
  });
}
