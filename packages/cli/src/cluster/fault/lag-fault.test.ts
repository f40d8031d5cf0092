import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { mustExist } from "@kvorum/base";
import { LiveCluster } from "@kvorum/launchers";
import { createSharedDirectory } from "@kvorum/runtime/testing";
import { expect, test, vi } from "vitest";
import { createTestContext } from "../../testing/test-context.ts";
import { createLagFaultCommands } from "./lag-fault.ts";

const SINGAPORE = ["asia-southeast1-a", "asia-southeast1-b"];

const directory = createSharedDirectory();
// No test connects, since `inflict` is replaced.
const datacenters = ["us-east4-a", ...SINGAPORE].map((datacenter) => ({
  datacenter,
  region: datacenter.slice(0, -2),
  host: "127.0.0.1",
  grpcPort: 0,
  httpPort: 0,
}));
writeFileSync(join(directory, "cluster.json"), JSON.stringify({ id: "lag-test", topology: "deploy", datacenters }));

async function faultLag(...words: string[]) {
  using inflict = vi.spyOn(LiveCluster.prototype, "inflict").mockResolvedValue({ kind: "done" });
  const { context, output } = createTestContext(directory);
  const command = mustExist(createLagFaultCommands(context)[0], "the command");
  command.exitOverride().configureOutput({ writeErr: () => {} });
  await command.parseAsync([...words, "--cluster", "cluster.json"], { from: "user" });
  return { ...output, actions: inflict.mock.calls.map(([action]) => action) };
}

test.for([
  ["Singapore", "pause", SINGAPORE, "pause"],
  ["asia-southeast1", "10m", SINGAPORE, 600_000],
  ["asia-southeast1-b", "250", ["asia-southeast1-b"], 250],
] as const)("fault lag %s %s: injects it, and reports it", async ([place, delay, datacenters, lag]) => {
  const { exitCode, stdout, actions } = await faultLag(place, delay, "--json");
  expect(actions).toEqual([{ kind: "lag", datacenters, lag }]);
  expect([exitCode, JSON.parse(stdout)]).toEqual([0, { ok: true, fault: "lag", datacenters, lag }]);
});

test("fault lag: its text has the delay and the datacenters", async () => {
  expect((await faultLag("Singapore", "2s")).stdout).toMatch(/2 s.*asia-southeast1-a, asia-southeast1-b\n$/);
});

test("fault lag: its help has the arguments in their order, and examples that run", async () => {
  const { context, output } = createTestContext(directory);
  createLagFaultCommands(context)[0]?.configureOutput({ writeOut: context.stdout.write }).outputHelp();
  expect(output.stdout).toContain("lag [options] <place> <delay>");
  const lags = [];
  for (const [, ...words] of output.stdout.matchAll(/kvorum fault lag (\S+) (\S+)$/gm)) {
    lags.push(JSON.parse((await faultLag(...words, "--json")).stdout).lag);
  }
  expect(lags).toEqual(["pause", 2_000]);
});

test.for(["601s", "off"])("fault lag: refuses the delay %s, and names the command that ends a lag", async (delay) => {
  await expect(faultLag("Singapore", delay)).rejects.toMatchObject({
    code: "commander.invalidArgument",
    message: expect.stringContaining("kvorum fault heal"),
  });
});
