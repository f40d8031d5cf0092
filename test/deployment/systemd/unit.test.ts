// The unit of deploy/systemd: what systemd says about it, and what its command line does.
import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { findFreePorts } from "@kvorum/launchers";
import { openKv } from "@kvorum/sdk";
import { expect, onTestFinished, test, vi } from "vitest";
import { REPOSITORY_DIRECTORY } from "../../repository/tidy/source-files.ts";
import { Workplace } from "../../support/kvorum.ts";

const SHIPPED = join(REPOSITORY_DIRECTORY, "deploy", "systemd");
const RUN_UNIT = join(REPOSITORY_DIRECTORY, "test", "support", "run-unit.ts");

test("systemd: systemd-analyze finds nothing wrong with the unit", ({ skip }) => {
  const { error, status, stderr } = spawnSync("systemd-analyze", ["verify", join(SHIPPED, "kvorum.service")]);
  skip(error !== undefined, "systemd-analyze is not installed");
  // It only warns of an unknown setting, and also of the machine's own units.
  const warnings = `${stderr}`.split("\n").filter((line) => line.includes("kvorum"));
  expect({ status, warnings }).toEqual({ status: 0, warnings: [] });
});

test("systemd: the unit's command serves with TLS and tokens, survives a kill, and stops gracefully", async () => {
  await using workplace = new Workplace();
  const root = workplace.directory;
  const settings = join(root, "etc/kvorum");
  const installed = join(root, "usr/local/lib/node_modules/kvorum");
  mkdirSync(dirname(installed), { recursive: true });
  symlinkSync(REPOSITORY_DIRECTORY, installed);
  cpSync(SHIPPED, settings, { recursive: true });
  await workplace.json("cert", "--topology", join(settings, "topology.yaml"), "--out", join(settings, "secrets"));
  const [grpcPort, httpPort] = await findFreePorts([0, 0], "127.0.0.1");
  const overrides = `KVORUM_HOST=127.0.0.1\nKVORUM_GRPC_PORT=${grpcPort}\nKVORUM_HTTP_PORT=${httpPort}\n`;
  writeFileSync(join(settings, "node.env"), overrides);
  const secret = (name: string): string => readFileSync(join(settings, "secrets", name), "utf8").trim();
  const open = (accessToken: string) =>
    openKv(`kvorums://127.0.0.1:${grpcPort}`, { accessToken, tls: { ca: secret("ca.crt") }, timeoutMs: 30_000 });

  const first = await start(root);
  await expect(open("wrong")).rejects.toMatchObject({ code: "unauthenticated" });
  await using kv = await open(secret("root.token"));
  await kv.set(["a"], 1);
  first.kill("SIGKILL");
  await once(first, "exit");

  const second = await start(root);
  expect((await kv.get(["a"])).value).toBe(1);
  second.kill("SIGTERM");
  expect(await once(second, "exit")).toEqual([0, null]);
});

async function start(root: string): Promise<ChildProcess> {
  const child = spawn(process.execPath, [RUN_UNIT, join(root, "etc/kvorum/kvorum.service"), root]);
  onTestFinished(() => void child.kill("SIGKILL"));
  let output = "";
  for (const stream of [child.stdout, child.stderr]) {
    stream.on("data", (text) => {
      output += text;
    });
  }
  await vi.waitFor(() => expect(output).toMatch(/leader_seen|serving_begun/), { timeout: 60_000 });
  return child;
}
