// The SDK's guarantees against real processes while datacenters crash.
// @module-tag full
import { mustExist } from "@kvorum/base";
import { openKv } from "@kvorum/sdk";
import { afterAll, beforeAll, expect, test } from "vitest";
import { statusWhen } from "../../support/failover.ts";
import { type UpDocument, Workplace } from "../../support/kvorum.ts";

const MESSAGES = 120;
const WORKERS = 8;
const COMMITS_BEFORE_KILL = 200;
const COMMITS_AFTER_KILL = 200;

const workplace = new Workplace();
let cluster: UpDocument;

beforeAll(async () => {
  cluster = await workplace.json<UpDocument>("up", "--topology", "local", "--no-wan", "--detach");
});

afterAll(async () => {
  await workplace[Symbol.asyncDispose]();
});

/** Returns the leader and a synchronous kill: a CLI command would take longer than the operations it must interrupt. */
async function findLeader(): Promise<{ readonly leader: string; readonly kill: () => void }> {
  const status = await statusWhen(workplace, ({ leader }) => leader !== null);
  const found = status.datacenters.find(({ datacenter }) => datacenter === status.leader);
  const { datacenter, pid } = mustExist(found, "the leader");
  if (pid === null) {
    throw new Error(`${datacenter} leads and has no process`);
  }
  return { leader: datacenter, kill: () => void process.kill(pid, "SIGKILL") };
}

// Commits go straight to the leader from any region, so all those in flight lose their responses.
test("openKv: while the leader is killed every commit is applied exactly once and nothing acknowledged is lost", async () => {
  const { leader, kill } = await findLeader();
  const address = cluster.datacenters.find(({ datacenter }) => datacenter === leader)?.grpc ?? "";
  await using kv = await openKv(address, { timeoutMs: 20_000 });

  let acknowledged = 0;
  let started = 0;
  // A commit applied twice would fail its own check the second time.
  const work = async (): Promise<void> => {
    while (acknowledged < COMMITS_BEFORE_KILL + COMMITS_AFTER_KILL) {
      const key = ["once", started++];
      const result = await kv.atomic().check({ key, versionstamp: null }).set(key, kv.clientId).commit();
      expect(result).toMatchObject({ ok: true, datacentersDurable: expect.any(Number) });
      if (++acknowledged === COMMITS_BEFORE_KILL) {
        kill();
      }
    }
  };
  await Promise.all(Array.from({ length: WORKERS }, work));

  expect(kv.connectedDatacenter).not.toBe(leader);
  const entries = await Array.fromAsync(kv.list({ prefix: ["once"] }));
  expect(entries).toHaveLength(acknowledged);
  expect(new Set(entries.map(({ key }) => key[1])).size).toBe(acknowledged);
  await workplace.json("fault", "restart", leader);
});

// When the leader dies, the listener's and the watcher's polls are pending there, and the listener is handling
// messages.
test("openKv: while the leader is killed every message is delivered, and a watch ends with the last value and never goes back", async () => {
  const { kill } = await findLeader();
  const address = cluster.datacenters.map(({ grpc }) => grpc).join(",");
  await using writer = await openKv(address, { timeoutMs: 20_000 });
  await using listener = await openKv(address, { timeoutMs: 20_000 });
  const delivered = new Set<number>();
  const allDelivered = Promise.withResolvers<void>();
  const listening = listener.listenQueue((message: number) => {
    delivered.add(message);
    if (delivered.size === MESSAGES) {
      allDelivered.resolve();
    }
  });
  const seen: number[] = [];
  const watching = (async (): Promise<void> => {
    for await (const [{ value }] of listener.watch<[number]>([["last"]], { consistency: "strong" })) {
      seen.push(value ?? 0);
      if (value === MESSAGES - 1) {
        return;
      }
    }
  })();

  for (let message = 0; message < MESSAGES; message++) {
    if (message === MESSAGES / 2) {
      kill();
    }
    expect(await writer.atomic().enqueue(message).set(["last"], message).commit()).toMatchObject({ ok: true });
  }

  await Promise.all([allDelivered.promise, watching]);
  expect(seen).toEqual(seen.toSorted((a, b) => a - b));
  listener.close();
  await listening;
});
