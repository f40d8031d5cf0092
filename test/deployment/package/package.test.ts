// The published package as its users have it: packed, installed into an empty project, on each supported Node version.
import { once } from "node:events";
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { join } from "node:path";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { REPOSITORY_DIRECTORY } from "../../repository/tidy/source-files.ts";
import { DevSession } from "../../support/dev-session.ts";
import { NodeProcess } from "../../support/node-process.ts";
import { tarballOf } from "../../support/pack-kvorum.ts";
import { writeDocSamples } from "./doc-samples.ts";
import { INSTALL_TIMEOUT_MS, InstalledProject } from "./installed-project.ts";

/** The oldest that `engines` promises, and the one that runs the tests. */
const NODES = ["26.0.0", process.versions.node] as const;
const OLDER_NODES = ["20.20.2", "22.24.0", "24.24.1"];

const { devDependencies } = JSON.parse(readFileSync(join(REPOSITORY_DIRECTORY, "package.json"), "utf8"));

let tools: InstalledProject;
let project: InstalledProject;
const packed = tarballOf("kvorum");

const nodes = new Map<string, Promise<string>>();

/** The program file of a Node: the running one, or one that its first use installs from the npm registry. */
function nodeOf(version: string): Promise<string> {
  const install = async (): Promise<string> => {
    await tools.install(`node${version}@npm:node-${process.platform}-${process.arch}@${version}`);
    return join(tools.directory, "node_modules", `node${version}`, "bin", "node");
  };
  const isOwn = process.versions.node === version;
  const node = nodes.get(version) ?? (isOwn ? Promise.resolve(process.execPath) : install());
  nodes.set(version, node);
  return node;
}

function testOnNodes(name: string, run: (node: string, version: string) => Promise<void>): void {
  for (const version of NODES) {
    const options = { timeout: INSTALL_TIMEOUT_MS };
    test(`package: on Node ${version} ${name}`, options, async () => await run(await nodeOf(version), version));
  }
}

beforeAll(async () => {
  tools = await InstalledProject.create();
  const beside = ["typescript", "@types/node", "testcontainers"].map((name) => `${name}@${devDependencies[name]}`);
  project = await InstalledProject.create(packed, tarballOf("kvorum-sdk"));
  // Only their types are used, and two dependencies of testcontainers would compile optional native code.
  await project.install("--ignore-scripts", ...beside);
}, INSTALL_TIMEOUT_MS);

afterAll(() => {
  project[Symbol.dispose]();
  tools[Symbol.dispose]();
}, INSTALL_TIMEOUT_MS);

testOnNodes("plain JavaScript has a store and a cluster", async (node, version) => {
  const printed = await project.run(["node", "--version"], node);
  expect(printed.output).toMatch(`v${version}`);
  expect(await project.run(["node", "embedded.mjs"], node)).toEqual({
    exitCode: 0,
    output: "Ada true data_mismatch\n",
  });
  expect(await project.run(["node", "emulated.mjs"], node)).toEqual({ exitCode: 0, output: "null 12\n" });
});

test.for(OLDER_NODES)(
  "package: on Node %s the command, the libraries and a clone's scripts say which one they need",
  { timeout: INSTALL_TIMEOUT_MS },
  async (version) => {
    const node = await nodeOf(version);
    const line = `kvorum needs Node 26 or newer, this is v${version}`;
    const oneLine = { exitCode: 3, output: expect.stringMatching(new RegExp(`^${line}.*\n$`)) };
    expect(await project.run(["node", "node_modules/.bin/kvorum", "--version"], node)).toEqual(oneLine);
    expect(await project.run(["node", join(REPOSITORY_DIRECTORY, "tools", "setup.mjs")], node)).toEqual(oneLine);
    // A newer syntax, or an import that this Node lacks, would fail before the check.
    for (const name of ["kvorum", "kvorum/register", "@kvorum/sdk"]) {
      const program = `import("${name}").catch(({ message }) => { console.log(message); process.exit(3); })`;
      expect(await project.run(["node", "-e", program], node), name).toEqual(oneLine);
    }
  },
);

test.for(["kvorum", "@kvorum/sdk"])("package: %s names the versions that an older Deno or Bun needs", async (name) => {
  const program = `delete Map.prototype.getOrInsertComputed; import("${name}").catch(({ message }) => console.log(message))`;
  expect((await project.run(["node", "-e", program])).output).toMatch(/^kvorum needs Deno 2\.9 or Bun 1\.5.*\n$/);
});

testOnNodes("the command loads scenarios that are programs, its own and the project's", async (node) => {
  const words = ["npx", "kvorum", "scenario", "check", "cart-merge", "play.ts"];
  expect(await project.run(words, node)).toEqual({
    exitCode: 0,
    output: "node_modules/kvorum/scenarios/cart-merge.ts: ok\nplay.ts: ok\n",
  });
});

testOnNodes("doctor names a host whose port hangs up", async (node) => {
  await using server = createServer((socket) => socket.destroy()).listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  const region = "us-east4";
  const topology = { name: "one", primaryRegion: region, regions: [{ region, datacenters: ["virginia"] }] };
  const datacenters = [{ datacenter: "virginia", region, host: "127.0.0.1", grpcPort: port, httpPort: port }];
  writeFileSync(join(project.directory, "one.json"), JSON.stringify(topology));
  writeFileSync(
    join(project.directory, "ours.json"),
    JSON.stringify({ id: "ours", topology: "one.json", datacenters }),
  );
  expect(await project.run(["npx", "kvorum", "doctor", "--cluster", "ours.json"], node)).toEqual({
    exitCode: 1,
    output: expect.stringContaining("virginia"),
  });
});

testOnNodes("values and errors pass between kvorum and @kvorum/sdk", async (node) => {
  await using server = await NodeProcess.create();
  server.start();
  await server.untilServing();
  expect(await project.run(["node", "both-packages.mjs", server.address], node)).toEqual({
    exitCode: 0,
    output: "ok\n",
  });
});

test("package: the replica is loaded for a local store, and not for a cluster", async () => {
  await using node = await NodeProcess.create();
  node.start();
  await node.untilServing();
  expect(await project.mustRun("node", "lazy-replica.mjs", node.address, ":memory:")).toBe("false\ntrue\n");
});

test("package: Deno has them too", async () => {
  const deno = join(REPOSITORY_DIRECTORY, "node_modules", ".bin", "deno");
  const { exitCode, output } = await project.run([deno, "run", "--allow-all", "emulated.mjs"]);
  expect({ exitCode, output }).toEqual({ exitCode: 0, output: "null 12\n" });
});

test.each(["nodenext", "bundler"])("package: a strict program has its types, resolved as by %s", async (resolution) => {
  const module = resolution === "nodenext" ? "nodenext" : "esnext";
  const checked = await project.run(
    ["npx", "tsc", "--noEmit", "--strict", "--exactOptionalPropertyTypes", "--noUncheckedIndexedAccess"].concat([
      "--target",
      "es2024",
      "--types",
      "node",
      "--module",
      module,
      "--moduleResolution",
      resolution,
      "typed.ts",
      "both-typed.ts",
    ]),
  );
  expect(checked).toEqual({ exitCode: 0, output: "" });
});

test("package: the TypeScript samples of the manual compile", async () => {
  expect(writeDocSamples(join(project.directory, "samples"))).toBeGreaterThan(0);
  expect(await project.run(["npx", "tsc", "-p", "samples"])).toEqual({ exitCode: 0, output: "" });
});

test("package: publint and are-the-types-wrong find nothing", async () => {
  const bin = join(REPOSITORY_DIRECTORY, "node_modules", ".bin");
  expect(await tools.run([join(bin, "publint"), "--strict", packed])).toMatchObject({ exitCode: 0 });
  expect(await tools.run([join(bin, "attw"), packed, "--ignore-rules", "cjs-resolves-to-esm"])).toMatchObject({
    exitCode: 0,
  });
});

test.for(NODES)(
  "package: on Node %s npx kvorum demo passes",
  { tags: ["full"], timeout: INSTALL_TIMEOUT_MS },
  async (version) => {
    const { exitCode, output } = await project.run(["npx", "kvorum", "demo"], await nodeOf(version));
    expect(output).toContain("asia-southeast1");
    expect(exitCode, output).toBe(0);
  },
);

test("package: a git URL gives the same files as the tarball", {
  tags: ["full"],
  timeout: INSTALL_TIMEOUT_MS,
}, async () => {
  using cloned = await InstalledProject.create(`git+file://${REPOSITORY_DIRECTORY}`);
  expect(await cloned.run(["node", "emulated.mjs"])).toEqual({ exitCode: 0, output: "null 12\n" });
  const files = (directory: string) =>
    cloned.mustRun("find", join(directory, "node_modules", "kvorum"), "-type", "f", "-printf", "%P\\n");
  const sorted = (list: string) => list.split("\n").sort();
  expect(sorted(await files(cloned.directory))).toEqual(sorted(await files(project.directory)));
});

test("package: kvorum dev serves the notes example in three regions and names the slow line", async () => {
  for (const file of ["main.ts", "routes.ts", "db.ts"]) {
    cpSync(join(REPOSITORY_DIRECTORY, "examples", "notes", file), join(project.directory, "notes", file));
  }
  const deno = join(REPOSITORY_DIRECTORY, "node_modules", ".bin", "deno");
  const words = ["node_modules/.bin/kvorum", "dev", "--json", "--", deno, "run", "-A", "notes/main.ts"];
  const dev = new DevSession(project.start(words));
  onTestFinished(async () => void (await dev.stop()));
  const { regions, console: consoleUrl } = await dev.ready();
  expect(regions).toHaveLength(3);
  for (const { region, url } of regions) {
    expect(await (await fetch(`${url}/notes`)).text()).toContain(`in ${region}`);
  }
  await dev.logged(/asia-southeast1 +GET \/notes .*\n +\d+ × get .* notes\/db.ts:\d+ < notes\/routes.ts:\d+/);
  expect((await fetch(consoleUrl)).status).toBe(200);
  expect(await dev.stop()).toBe(0);
});
