// A cluster grows, shrinks and loses disks while it serves, on real processes.
// @module-tag full
import { once } from "node:events";
import { afterAll, beforeAll, expect, test } from "vitest";
import {
  isConverged,
  mustFindLeader,
  numbersUnder,
  type StatusDocument,
  statusWhen,
  upThreeRegions,
  Writer,
} from "../../support/failover.ts";
import { isAlive, type UpDocument, Workplace } from "../../support/kvorum.ts";

const workplace = new Workplace();
let cluster: UpDocument;

beforeAll(async () => {
  cluster = await upThreeRegions(workplace);
  await workplace.json("set", '["before"]', "1");
});

afterAll(async () => {
  await workplace[Symbol.asyncDispose]();
});

interface AddDocument {
  readonly datacenter: string;
  readonly voter: boolean;
  readonly pid: number;
}

test("datacenter add: a new voter catches up, votes, and survives a restart; writes continue meanwhile", async () => {
  const writer = new Writer(cluster, { prefix: "grow", region: "east", timeoutMs: 20_000 });
  const added = await workplace.json<AddDocument>("datacenter", "add", "east-d", "--region", "east", "--voter");
  await writer.untilAcknowledged(10);
  await writer.stop();
  expect(added).toMatchObject({ datacenter: "east-d", voter: true });
  expect(writer.unknown).toEqual([]);
  await workplace.json("fault", "restart", "east-d");
  const status = await statusWhen(workplace, isConverged);
  expect(status.configuration.voters).toContain("east-d");
  expect(status.datacenters.find(({ datacenter }) => datacenter === "east-d")).toMatchObject({ up: true, voter: true });
  expect(isConverged(status)).toBe(true);
  expect(await numbersUnder(workplace, "grow")).toEqual(writer.acknowledged.map(({ number }) => number));
});

test("datacenter add: a new datacenter does not inherit the slow disk of a removed one of its name", async () => {
  const add = ["datacenter", "add", "west-z", "--region", "west"];
  const slowDisk = "injected faults: a slow disk in west-z (kvorum fault heal)";
  await workplace.json(...add);
  await workplace.json("fault", "slow-disk", "west-z", "--flush-ms", "20");
  expect((await workplace.run("status")).stdout).toContain(slowDisk);
  await workplace.json("datacenter", "remove", "west-z");
  await workplace.json(...add);
  expect((await workplace.run("status")).stdout).not.toContain("injected faults");
  await workplace.json("datacenter", "remove", "west-z");
});

test("datacenter add: a datacenter that the leader does not hear is refused, and parallel commands both take effect", {
  tags: ["full"],
}, async () => {
  await workplace.json("fault", "partition", "west");
  expect((await workplace.run("datacenter", "add", "west-z", "--region", "west")).stderr).toContain(
    "does not hear west-z",
  );
  await workplace.json("fault", "heal");
  const names = ["west-y", "west-z"];
  await Promise.all(names.map((name) => workplace.json("datacenter", "add", name, "--region", "west")));
  expect(await workplace.json("status")).toMatchObject({ configuration: { learners: expect.arrayContaining(names) } });
  await Promise.all(names.map((name) => workplace.json("datacenter", "remove", name)));
  expect((await workplace.run("status")).stdout).not.toMatch(/west-[yz]/);
});

test("datacenter add: in a partition it says why it waits, and after Ctrl-C that the change may be incomplete", async () => {
  await workplace.json("fault", "partition", "west");
  const add = workplace.start("datacenter", "add", "west-z", "--region", "west");
  let stderr = "";
  add.stderr?.setEncoding("utf8").on("data", (text: string) => {
    stderr += text;
  });
  await expect.poll(() => stderr, { timeout: 60_000 }).toContain("asking");
  add.kill("SIGINT");
  expect(await once(add, "close")).toEqual([1, null]);
  expect(stderr).toMatch(/links have injected faults.*\(kvorum fault heal\).*the change may be incomplete/s);
  await workplace.json("fault", "heal");
  expect(isConverged(await statusWhen(workplace, isConverged))).toBe(true);
  // The leader has refused it, so the command has discarded the new process.
  expect((await workplace.run("status")).stdout).not.toContain("west-z");
});

test("fault slow-disk: a write that times out names the fault", async () => {
  for (const voter of (await workplace.json<StatusDocument>("status")).configuration.voters) {
    await workplace.json("fault", "slow-disk", voter, "--flush-ms", "1500");
  }
  const { exitCode, stderr } = await workplace.run("set", '["slow"]', "1", "--timeout", "1s");
  await workplace.json("fault", "heal");
  expect(exitCode).toBe(3);
  expect(stderr).toMatch(/injected faults: a slow disk in east-a, .* \(kvorum fault heal\)/);
  await statusWhen(workplace, isConverged);
});

test("datacenter remove: the leader can be removed, with its process, data and membership", async () => {
  const leader = await mustFindLeader(workplace);
  const pid = await pidOf(leader);
  await workplace.json("datacenter", "remove", leader);
  const status = await statusWhen(workplace, ({ leader: found }) => found !== null);
  expect(status.leader).not.toBe(leader);
  expect(status.datacenters.map(({ datacenter }) => datacenter)).not.toContain(leader);
  expect(status.configuration.voters).not.toContain(leader);
  expect(isAlive(pid)).toBe(false);
  await workplace.json("set", '["after"]', "1");
});

test("datacenter remove: what would leave too few voters, or a region without any, needs --force", async () => {
  expect((await workplace.run("datacenter", "remove", await mustFindLeader(workplace))).exitCode).toBe(2);
  expect((await workplace.run("datacenter", "remove", "north-a")).exitCode).toBe(2);
  await workplace.json("datacenter", "remove", "north-a", "--force");
  const { datacenters } = await workplace.json<StatusDocument>("status");
  expect(datacenters.map(({ region }) => region)).not.toContain("north");
});

test("fault wipe: a learner and then a voter recover all data after losing their disks", async () => {
  const before = await workplace.json<StatusDocument>("status");
  const voter = before.configuration.voters.find((datacenter) => datacenter !== before.leader) ?? "";
  for (const datacenter of ["west-a", voter]) {
    await workplace.json("fault", "wipe", datacenter);
    await workplace.json("set", '["wiped"]', JSON.stringify(datacenter));
    const status = await statusWhen(workplace, isConverged);
    expect({ datacenter, converged: isConverged(status) }).toEqual({ datacenter, converged: true });
  }
  const { leader } = await statusWhen(workplace, ({ leader: found }) => found !== null);
  expect(await workplace.json("leader", "--to", voter)).toMatchObject({ leader: voter, before: leader });
  expect(await workplace.json("get", '["before"]')).toMatchObject({ value: 1 });
});

async function pidOf(datacenter: string): Promise<number> {
  const { datacenters } = await workplace.json<{ datacenters: readonly { datacenter: string; pid: number }[] }>(
    "status",
  );
  return datacenters.find((found) => found.datacenter === datacenter)?.pid ?? 0;
}
