// Commands that need the leader, when it is slow to answer and when it is gone.
import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { KVORUM, type UpDocument, Workplace } from "../../support/kvorum.ts";
import { runProcess } from "../../support/run-process.ts";

const TOPOLOGY = {
  name: "two",
  primaryRegion: "us-east4",
  regions: [
    { region: "us-east4", datacenters: ["us"] },
    { region: "europe-west3", datacenters: ["eu"] },
  ],
};
const workplace = new Workplace();
let cluster: UpDocument;

beforeAll(async () => {
  writeFileSync(join(workplace.directory, "two.json"), JSON.stringify(TOPOLOGY));
  cluster = await workplace.json("up", "--detach", "--topology", "two.json", "--no-wan", "--processes", "2");
});

afterAll(() => workplace[Symbol.asyncDispose]());

/** Runs a command while `us` is frozen for longer than the first status call waits, from the command's first connection on. */
function runWithSlowLeader(...words: readonly string[]): ReturnType<typeof runProcess> {
  const pid = cluster.datacenters.find(({ datacenter }) => datacenter === "us")?.pid;
  const preload = join(workplace.directory, "slow-leader.cjs");
  writeFileSync(
    preload,
    `const { Socket } = require("node:net");
    const { connect } = Socket.prototype;
    const resume = () => process.kill(${pid}, "SIGCONT");
    process.on("exit", resume);
    Socket.prototype.connect = function (...options) {
      Socket.prototype.connect = connect;
      process.kill(${pid}, "SIGSTOP");
      setTimeout(resume, 1500);
      return connect.apply(this, options);
    };`,
  );
  return runProcess([process.execPath, "--require", preload, KVORUM, ...words], { cwd: workplace.directory });
}

test.each(["fault slow-disk leader --flush-ms 0", "leader", "backup slow.backup", "failover --to europe-west3"])(
  "%s: finds a leader that is slow to answer",
  async (command) => {
    expect(await runWithSlowLeader(...command.split(" "))).toMatchObject({ exitCode: 0 });
  },
);

test("backup: refuses without a leader, and its advice rescues the replica's state", async () => {
  const { leader } = await workplace.json<{ leader: string }>("leader");
  await workplace.json("fault", "kill", leader);
  const { exitCode, stderr } = await workplace.run("backup", "night.backup");
  expect({ exitCode, stderr }).toEqual({ exitCode: 3, stderr: expect.stringContaining("no leader answers") });
  expect(existsSync(join(workplace.directory, "night.backup"))).toBe(false);
  const advice = /--datacenter \S+/.exec(stderr)?.[0].split(" ") ?? [];
  expect(await workplace.run("backup", "night.backup", ...advice)).toMatchObject({ exitCode: 0 });
});

test("fault … leader: fails if there is none", async () => {
  expect(await workplace.run("fault", "pause", "leader")).toMatchObject({
    exitCode: 3,
    stderr: expect.stringContaining("no reachable voter is the leader"),
  });
});
