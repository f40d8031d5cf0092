// The README's cluster beside a running application, from the packed package: one address is enough while each container is killed in turn.
// @module-tag full
import { mustExist } from "@kvorum/base";
import { expect, test } from "vitest";
import { UNLIKE_ENVIRONMENTS } from "../environments/draw-environments.ts";
import { composeCommandsOf, sdkSampleOf } from "../environments/follow-readme.ts";
import { Toolbox } from "../environments/toolbox.ts";
import { UserProject } from "../environments/user-project.ts";

const DATACENTERS = ["us-east-1-a", "us-east-1-b", "us-east-1-c", "ap-south-1-a", "ap-south-1-b"];
const PORT_OFFSET = 11_300;
/** With an installation and an image build, on a busy machine. */
const TIMEOUT_MS = 1_800_000;

/** Copies of the program: on the host by a near address, a far one and a URL, and in the region's network. */
const CLIENTS = [
  `node client.mjs 127.0.0.1:${7420 + PORT_OFFSET}`,
  `node client.mjs 127.0.0.1:${7410 + PORT_OFFSET}`,
  `DENO_KV_ACCESS_TOKEN=development-only node client.mjs http://127.0.0.1:${8420 + PORT_OFFSET}/ap-south-1`,
  'docker run --rm -i --no-healthcheck --network "$KVORUM_VERSION"_ap-south-1 -v "$PWD:/shop:ro" --entrypoint node "kvorum:$KVORUM_VERSION" /shop/client.mjs ap-south-1-a:7400',
];

const DRIVER = `import { execSync, spawn } from "node:child_process";
import { createInterface } from "node:readline";
const clients = ${JSON.stringify(CLIENTS)}.map((command) => spawn(command, { shell: true, stdio: ["pipe", "pipe", "inherit"] }));
const outputs = clients.map(({ stdout }) => createInterface(stdout)[Symbol.asyncIterator]());
async function runAll(killed) {
  for (const [i, output] of outputs.entries()) {
    // Every run must succeed. On a busy machine a late response sends a read to another region, so one of several must be local.
    let lines = [];
    for (let run = 0; run < 20 && !lines[1]?.includes("ap-south-1"); run++) {
      clients[i].stdin.write("\\n");
      lines = [(await output.next()).value, (await output.next()).value];
      if (lines.includes(undefined)) throw new Error("client " + i + " failed; killed: " + killed);
    }
    console.log(killed, ...lines);
  }
}
await runAll("none");
for (const datacenter of ${JSON.stringify(DATACENTERS)}) {
  execSync("kvorum fault kill --cluster compose " + datacenter);
  await runAll(datacenter);
  execSync("docker compose -f compose.kvorum.yaml up -d --wait", { stdio: "pipe" });
}
for (const { stdin } of clients) stdin.end();`;

test("compose: the README's program survives the loss of each container, and the lag scenario then passes", {
  timeout: TIMEOUT_MS,
}, async () => {
  using toolbox = await Toolbox.create();
  const environment = { ...mustExist(UNLIKE_ENVIRONMENTS[0], "an environment"), node: "26", path: "plain" } as const;
  await using project = new UserProject(environment, toolbox, 0);
  await using cleanup = new AsyncDisposableStack();
  await project.install();
  const terminal = await project.open();
  terminal.save(
    "compose.yaml",
    `services: { app: { image: "\${BASE_IMAGE:-node:26-bookworm-slim}", command: [sleep, infinity] } }`,
  );
  const { start, compose } = composeCommandsOf(project, { way: "no-file", portOffset: PORT_OFFSET });
  cleanup.defer(async () => {
    await project.run(
      `${compose} down -v -t 0; docker compose down -t 0; docker image rm --no-prune kvorum:${project.name}`,
    );
  });
  await project.mustRun("docker compose up -d");
  expect(await project.mustRun(start.replace("regions.yaml", "us-east-1,ap-south-1"))).not.toContain("orphan");

  // The program repeats its calls for each line of input.
  const program = sdkSampleOf(project)
    .program.replace(/"127\.0\.0\.1:\d+"(.*)/, "process.argv[2]$1\nfor await (const _ of process.stdin) {")
    .replace("await kv.close()", "}\n$&");
  terminal.save("client.mjs", program);
  terminal.save("driver.mjs", DRIVER);
  expect((await project.mustRun("node driver.mjs")).trim().split("\n")).toEqual(
    ["none", ...DATACENTERS].flatMap((killed) =>
      CLIENTS.map(() =>
        expect.stringMatching(`^${killed} strong Ada (?!${killed})us-east-1-.* eventual Ada (?!${killed})ap-south-1-`),
      ),
    ),
  );
  expect(await project.mustRun(`${compose} run --rm scenario replication-lag`)).not.toContain("orphan");
});
