// `kvorum queue` and the queue length metric, against real nodes.
import { join } from "node:path";
import { openKv as openEmbedded } from "@kvorum/embedded";
import { inspectQueue, mustFindCluster } from "@kvorum/launchers";
import { openKv } from "@kvorum/sdk";
import { expect, test, vi } from "vitest";
import { Workplace } from "../../support/kvorum.ts";
import { ask, runInProcess } from "../../support/run-in-process.ts";
import { startSmallCluster } from "../../support/small-cluster.ts";

test("queue: the command and the metric follow the messages, and a replica answers when the leader is down", async () => {
  await using workplace = new Workplace();
  const { datacenters } = await startSmallCluster(workplace);
  const inspect = (): Promise<unknown> => ask(workplace, "queue", "--database", "shop");
  const scrape = async (): Promise<unknown> => {
    const response = await fetch(`${datacenters[1]?.http}/metrics`);
    return (await response.text()).match(/(?<=^kvorum_queue_messages).*/gm);
  };
  using kv = await openKv(datacenters[0]?.grpc, { database: "shop" });
  await kv.enqueue("later", { delay: 3_600_000, backoffSchedule: [1] });
  const { versionstamp } = await kv.enqueue({ ship: 7n });
  expect(await ask(workplace, "queue")).toMatchObject({ database: "", length: 0, messages: [] });
  expect(await inspect()).toMatchObject({
    length: 2,
    isLeader: true,
    messages: [
      { state: "ready", versionstamp, deliveries: 0, attemptsLeft: 6, message: { ship: { $bigint: "7" } } },
      { state: "delayed", attemptsLeft: 2, message: "later" },
    ],
  });
  const { stdout } = await runInProcess(workplace, "queue", "--database", "shop", "--limit", "1");
  expect(stdout).toMatch(
    /^2 messages: 1 ready, 1 delayed, 0 in flight\n.*\nready .*\n1 not listed; read at virginia\n$/,
  );

  const handler = Promise.withResolvers<void>();
  void kv.listenQueue(() => handler.promise); // ends when kv is closed
  await expect.poll(scrape, { timeout: 20_000 }).toEqual(['{state="waiting"} 1', '{state="in_flight"} 1']);
  expect(await inspect()).toMatchObject({
    ready: 0,
    inFlight: 1,
    messages: [{ state: "inFlight", deliveries: 1 }, {}],
  });
  handler.resolve();
  await expect.poll(scrape, { timeout: 20_000 }).toEqual(['{state="waiting"} 1', '{state="in_flight"} 0']);

  await ask(workplace, "fault", "kill", "virginia");
  expect(await inspect()).toMatchObject({ length: 1, datacenter: "frankfurt", isLeader: false });
});

test("queue: a message that is given up is counted once in the cluster, and its attempts are numbered", async () => {
  await using workplace = new Workplace();
  const { datacenters } = await startSmallCluster(workplace);
  using logged = vi.spyOn(console, "error").mockReturnValue();
  using kv = await openKv(datacenters[1]?.grpc);
  await kv.enqueue("mail", { backoffSchedule: [1] });
  void kv.listenQueue(() => Promise.reject("no"));
  const total = async (): Promise<number> => {
    const texts = await Promise.all(datacenters.map(async ({ http }) => (await fetch(`${http}/metrics`)).text()));
    return texts.reduce((sum, text) => sum + Number(/^kvorum_queue_given_up_total (\d+)$/m.exec(text)?.[1]), 0);
  };
  await expect.poll(total, { timeout: 20_000 }).toBeGreaterThan(0);
  // Every replica has applied the last attempt once it has this write.
  const session = kv.session();
  await session.set(["after"], 1);
  for (const { grpc, region } of datacenters) {
    using reader = await openKv(grpc, { region });
    await reader.session({ bookmark: session.bookmark }).get(["after"], { consistency: "session" });
  }
  expect(await total()).toBe(1);
  expect(logged.mock.calls.map(([text]) => text)).toEqual([
    "Exception in queue handler (attempt 1 of 2)",
    "Exception in queue handler (attempt 2 of 2, the last: the message is given up)",
  ]);
});

test("queue: shows a message's expired leases, and when it is due again", async () => {
  await using workplace = new Workplace();
  const { datacenters } = await startSmallCluster(workplace);
  const kv = await openKv(datacenters[0]?.grpc);
  await kv.enqueue("job", { backoffSchedule: [] });
  await kv.listenQueue(() => kv.close());
  await expect
    .poll(() => ask(workplace, "queue"), { timeout: 30_000 })
    .toMatchObject({ messages: [{ state: "ready", expiredLeases: 1, attemptsLeft: 1 }] });
  const { stdout } = await runInProcess(workplace, "queue");
  expect(stdout).toMatch(/due +deliveries +expired leases +attempts left .*\nready +\S+Z +1 +1 +1 +"job"/);
});

test("queue: the advice names --timeout if the nodes are too slow, and not if they are down", async () => {
  await using workplace = new Workplace();
  await startSmallCluster(workplace);
  const record = mustFindCluster(workplace.directory, undefined);
  for (const datacenter of ["virginia", "frankfurt"]) {
    await ask(workplace, "fault", "pause", datacenter);
  }
  expect((await runInProcess(workplace, "queue", "--timeout", "1s")).stderr).toMatch(/longer --timeout/);
  for (const datacenter of ["virginia", "frankfurt"]) {
    await ask(workplace, "fault", "kill", datacenter);
  }
  await expect(inspectQueue(record, { database: "", messagesMax: 1, timeoutMs: 60_000 })).rejects.toMatchObject({
    remedy: expect.stringContaining("at least one node must be running"),
  });
});

test("queue --embedded: shows a store's messages while a program has it open, and afterwards", async () => {
  await using workplace = new Workplace();
  const inspect = (...words: string[]) => workplace.json("queue", "--embedded", "data", ...words);
  const kv = await openEmbedded(join(workplace.directory, "data"), { database: "shop" });
  await kv
    .atomic()
    .set(["a"], 1)
    .enqueue("now")
    .enqueue("later", { delay: 3_600_000, backoffSchedule: [1] })
    .commit();
  const expected = {
    length: 2,
    ready: 1,
    messages: [
      { state: "ready", attemptsLeft: 6, message: "now" },
      { state: "delayed", attemptsLeft: 2, message: "later" },
    ],
  };
  expect(await inspect("--database", "shop")).toMatchObject(expected);
  kv.close();
  expect(await inspect("--database", "shop")).toMatchObject(expected);
  expect(await inspect()).toMatchObject({ length: 0 });
  expect(await workplace.run("queue", "--embedded", "missing")).toMatchObject({ exitCode: 2 });
});
