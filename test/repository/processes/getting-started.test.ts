// A new user's first hour: what commands print when a cluster is broken on purpose, and what they suggest next. Nothing
// waits for a timeout: the answers come from the cluster's record and processes.
import { afterEach, beforeEach, expect, test } from "vitest";
import { statusWhen, upThreeRegions } from "../../support/failover.ts";
import { Workplace } from "../../support/kvorum.ts";

let workplace: Workplace;

// Each test has its own cluster, whose replicas all have the key ["a"].
beforeEach(async () => {
  workplace = new Workplace();
  await upThreeRegions(workplace);
  await workplace.json("set", '["a"]', "1");
  await statusWhen(workplace, ({ datacenters }) => new Set(datacenters.map((it) => it.appliedIndex)).size === 1);
});

afterEach(() => workplace[Symbol.asyncDispose]());

/** The exit code and message of a failing command, without colours and indentation. */
async function refusal(...words: readonly string[]): Promise<readonly [number | null, string]> {
  const { exitCode, stderr } = await workplace.run(...words);
  return [exitCode, stderr.replace(/^ +/gm, "").trimEnd()];
}

test("get and set: print their duration", async () => {
  expect((await workplace.run("set", '["a"]', "2")).stdout).toMatch(/ in [\d.]+ ms, durable in /);
  expect((await workplace.run("get", '["a"]', "--region", "west")).stdout).toMatch(/served by east-\w in [\d.]+ ms/);
  expect(await workplace.json("get", '["a"]')).toMatchObject({ value: 2, tookMs: expect.any(Number) });
});

test("a partitioned region: a strong read names the leader, the local replica answers, and status shows the partition", async () => {
  await workplace.run("fault", "partition", "west");
  expect(await refusal("get", '["a"]', "--region", "west")).toEqual([
    3,
    expect.stringMatching(
      /^kvorum: west cannot reach the leader \(east-\w\)\nto read the local replica: --consistency eventual\nto heal the links: kvorum fault heal$/,
    ),
  ]);
  const copy = await workplace.json("get", '["a"]', "--region", "west", "--consistency", "eventual");
  expect(copy).toMatchObject({ value: 1 });
  expect((await workplace.run("status")).stdout).toContain("west is cut off (kvorum fault heal)\n");
  await workplace.run("fault", "heal");
  expect(await workplace.json("get", '["a"]', "--region", "west")).toMatchObject({ value: 1 });
});

test("a dead primary region: get says where reads work and how to restore writes, heal lists the nodes still down", {
  tags: ["full"],
}, async () => {
  expect((await workplace.run("fault", "kill", "east")).stdout).toBe("east-a, east-b, east-c are killed\n");
  expect(await refusal("get", '["a"]')).toEqual([
    3,
    "kvorum: east is down\n" +
      "eventual reads work: --region west --consistency eventual\n" +
      "to write again: kvorum fault restart east\n" +
      "or fail over, and lose the writes that were not yet replicated: kvorum failover --to west --force",
  ]);
  expect((await workplace.run("fault", "heal")).stdout).toBe(
    "all links, disks and lags are healed\nstill down: east-a, east-b, east-c (kvorum fault restart NAME)\n",
  );
  const { stdout } = await workplace.run("failover", "--to", "west", "--force");
  expect(stdout).toMatch(
    /\nno leader in east had been heard for [\d.]+ m?s; [\d.]+ m?s from the command to the next acknowledged write\n/,
  );
  const { leader } = await statusWhen(workplace, (status) => status.leader !== null);
  expect(leader).toMatch(/^west-/);
  expect(await workplace.json("set", '["a"]', "2")).toMatchObject({ ok: true });
  const back = await workplace.json<{ datacenters: readonly object[] }>("fault", "restart", "east");
  expect(back.datacenters).toMatchObject(Array(3).fill({ process: "running" }));
  await workplace.json("fault", "kill", "east-b");
  expect((await workplace.run("fault", "restart", "east")).stdout).toBe("east-b is restarted\n");
});

test("a second up --new-ports: names the running cluster and how to address it", {
  tags: ["full"],
}, async () => {
  const { exitCode, stderr } = await workplace.run("up", "--topology", "local", "--detach", "--new-ports");
  expect(exitCode).toBe(0);
  const [, other = ""] = /a cluster is already running here: .*\n.* kvorum status --cluster (\S+),/.exec(stderr) ?? [];
  expect(await workplace.json("status", "--cluster", other)).toMatchObject({ primaryRegion: "east" });
  const { stdout } = await workplace.run("down");
  expect(stdout).toMatch(/^stopped 3 datacenters; .*\nstill running here: /);
});
