// Routing that the seeded runs leave open: what a replica without a path to the leader still serves, and unusual timeouts.
import { createCluster } from "@kvorum/testing";
import { expect, test } from "vitest";

const FRANKFURT = "europe-west3";
const SINGAPORE = "asia-southeast1";

test("routing: a replica that gets the log through another region keeps its reads while writes take a detour", async () => {
  await using cluster = await createCluster("deploy");
  const session = cluster.client(FRANKFURT).session();
  cluster.partition(FRANKFURT, "us-east4");
  await cluster.advance(15_000);
  for (let i = 0; i < 10; i++) {
    await session.set(["a"], i);
    const reads = [
      await session.get(["a"]),
      await session.get(["a"], { consistency: { level: "bounded", maxStalenessMs: 2_000 } }),
    ];
    expect(reads.map(({ provenance }) => provenance.region)).toEqual([FRANKFURT, FRANKFURT]);
    await cluster.advance(700);
  }
});

test("routing: a cut-off replica keeps eventual reads, eventual watches, and the sessions whose data it has", async () => {
  await using cluster = await createCluster("deploy");
  const kv = cluster.client(SINGAPORE);
  const [earlier, later] = [kv.session(), kv.session()];
  await earlier.set(["a"], "old");
  await cluster.caughtUp();
  const watched: unknown[] = [];
  const sink = new WritableStream({ write: ([entry]) => void watched.push(entry.value) });
  void kv.watch([["a"]], { consistency: "eventual" }).pipeTo(sink);
  cluster.disconnect(SINGAPORE);
  await later.set(["a"], "new");
  expect((await later.get(["a"])).value).toBe("new");
  await cluster.advance(25_000);
  const local = { value: "old", provenance: { region: SINGAPORE } };
  expect([await earlier.get(["a"]), await kv.get(["a"], { consistency: "eventual" })]).toMatchObject([local, local]);
  expect(watched).toEqual(["old"]);
});

test("routing: without a leader, a session read finds a replica that has its write", async () => {
  await using cluster = await createCluster("deploy");
  const session = cluster.client(SINGAPORE).session();
  cluster.disconnect(SINGAPORE);
  await session.set(["a"], 1);
  await cluster.advance(1_000);
  await cluster.kill("us-east4");
  expect(await session.get(["a"])).toMatchObject({ value: 1, provenance: { region: FRANKFURT } });
});

test.each([500, 60_000])("routing: with a timeout of %i ms, writes find a detour within 4 s", async (timeoutMs) => {
  await using cluster = await createCluster("deploy");
  const kv = cluster.client(FRANKFURT, { timeoutMs });
  await kv.set(["a"], 1);
  cluster.partition(FRANKFURT, "us-east4");
  const untilMs = cluster.nowMs + 4_000;
  let isWritten = false;
  while (!isWritten && cluster.nowMs < untilMs) {
    isWritten = await kv.set(["a"], 2).then(Boolean, () => false);
  }
  expect(cluster.nowMs).toBeLessThan(untilMs);
});

test("routing: a client that is idle between its calls pays only once for a cut-off replica", async () => {
  await using cluster = await createCluster("deploy");
  const kv = cluster.client(FRANKFURT, { timeoutMs: 400, consistency: { level: "bounded", maxStalenessMs: 1_000 } });
  cluster.disconnect(FRANKFURT);
  await cluster.advance(2_000);
  await kv.get(["a"]).catch(() => undefined);
  for (let i = 0; i < 2; i++) {
    await cluster.advance(45_000);
    expect((await kv.get(["a"])).provenance.region).toBe("us-east4");
  }
});

test.each([300, 1_500])(
  "routing: calls that a partition of %i ms drops are retried, and commit once",
  async (forMs) => {
    await using cluster = await createCluster("deploy");
    const kv = cluster.client(SINGAPORE);
    const calls: Promise<unknown>[] = [];
    const callFor = async (durationMs: number): Promise<void> => {
      for (let elapsedMs = 0; elapsedMs < durationMs; elapsedMs += 100) {
        calls.push(Promise.all([kv.get(["a"]), kv.atomic().sum(["a"], 1n).commit()]));
        await cluster.advance(100);
      }
    };
    await callFor(500);
    cluster.partition(SINGAPORE);
    await callFor(forMs);
    cluster.heal();
    await callFor(2_000);
    await Promise.all(calls);
    expect((await kv.get(["a"])).value).toMatchObject({ value: BigInt(calls.length) });
  },
);

test("routing: commits in an overloaded node's queue are not taken for lost when it rejects later ones", async () => {
  const machine = { writeCpuMs: 100, readCpuMs: 1, cpuBytesPerSecond: 1e9, flushMs: 1, diskBytesPerSecond: 1e9 };
  await using cluster = await createCluster({ extends: "deploy", machine });
  const kv = cluster.client("us-east4", { timeoutMs: 2_500 });
  await kv.set(["a"], 0);
  const commits = await Promise.allSettled(Array.from({ length: 40 }, (_, i) => kv.set(["a", i], i)));
  // The first 20 need 2 s of CPU time, which is within their timeout.
  expect(commits.slice(0, 20).filter(({ status }) => status === "rejected")).toEqual([]);
  expect(commits.at(-1)?.status).toBe("rejected");
});
