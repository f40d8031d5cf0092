import { readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import { credentials, loadPackageDefinition, type ServiceError, status } from "@grpc/grpc-js";
import { loadSync } from "@grpc/proto-loader";
import { ERROR_CODES } from "@kvorum/base";
import { connectAdmin } from "@kvorum/protocol";
import { openKv } from "@kvorum/sdk";
import { expect, test } from "vitest";
import { NodeProcess } from "../../support/node-process.ts";
import { waitUntil } from "../../support/wait-until.ts";

/** A graceful shutdown waits for a flush this slow, up to its timeout. */
const SLOW_FLUSH_MS = 4_000;
/** Longer than the window in which duplicate signals count as one (SIGNAL_REPEAT_MS of the node). */
const SIGNAL_INTERVAL_MS = 600;

test("node: SIGTERM ends it with 0, and what was written is there after a restart", async () => {
  await using node = await NodeProcess.create();
  node.start();
  await node.untilServing();
  const kv = await openKv(node.address);
  await kv.set(["user", 1], { name: "Ada" });
  kv.close();
  node.signal("SIGTERM");
  expect(await node.exit()).toEqual({ exitCode: 0, stderr: "" });
  node.start();
  await node.untilServing();
  using again = await openKv(node.address);
  expect((await again.get(["user", 1])).value).toEqual({ name: "Ada" });
});

test("node: a second signal does not wait for operations in flight", async () => {
  await using node = await NodeProcess.create();
  node.start();
  await node.untilServing();
  using kv = await openKv(node.address);
  await kv.set(["before"], 1);
  const admin = connectAdmin(node.address);
  await admin.configureDisk({ flushDelayMs: SLOW_FLUSH_MS });
  admin.close();
  const waiting = kv.set(["under way"], 1).catch(() => "not told");
  await kv.get(["before"], { consistency: "eventual" }); // on the same stream: what came before it has arrived
  node.signal("SIGTERM");
  const repeating = setInterval(() => node.signal("SIGTERM"), SIGNAL_INTERVAL_MS);
  const { exitCode } = await node.exit();
  clearInterval(repeating);
  // A graceful shutdown, after the write or at its timeout, would exit with 0.
  expect(exitCode).toBe(ERROR_CODES.internal.exitCode);
  kv.close();
  await waiting;
  node.start();
  await node.untilServing();
  using again = await openKv(node.address);
  expect((await again.get(["before"])).value).toBe(1);
});

test("node: killed at any moment, it has every commit that it acknowledged", async () => {
  await using node = await NodeProcess.create();
  node.start();
  for (let round = 0; round < 2; round++) {
    await node.untilServing();
    const kv = await openKv(node.address, { timeoutMs: 10_000 });
    const acknowledged: number[] = [];
    const writer = (async () => {
      for (let i = 0; i < 400; i++) {
        await kv.set(["round", round, i], i);
        acknowledged.push(i);
        if (i === 25 + 40 * round) {
          node.signal("SIGKILL");
        }
      }
    })().catch(() => undefined);
    await node.exit();
    kv.close();
    await writer;
    expect(acknowledged.length).toBeGreaterThan(25);
    node.start();
    await node.untilServing();
    using reader = await openKv(node.address, { timeoutMs: 10_000 });
    for (const i of acknowledged) {
      expect((await reader.get(["round", round, i])).value).toBe(i);
    }
  }
});

test("node: a flipped bit in its state is repaired without a restart, and counted", async () => {
  await using node = await NodeProcess.create();
  node.start();
  await node.untilServing();
  using kv = await openKv(node.address);
  await kv.set(["account"], "balance=1000");
  node.signal("SIGTERM");
  await node.exit();
  const data = String(node.settings.dataDirectory);
  const file = join(data, JSON.parse(readFileSync(join(data, "state.json"), "utf8")).state, "data.mdb");
  writeFileSync(file, readFileSync(file, "latin1").replaceAll("balance=1000", "balance=9000"), "latin1");

  node.start();
  const metrics = () =>
    fetch(`http://127.0.0.1:${node.settings.httpPort}/metrics`).then(
      (page) => page.text(),
      () => "",
    );
  await waitUntil({
    what: "the node counts a repair",
    timeoutMs: 25_000,
    look: async () => /^kvorum_state_repairs\S* 1$/m.exec(await metrics()) ?? undefined,
  });
  using again = await openKv(node.address);
  expect((await again.get(["account"])).value).toBe("balance=1000");
  expect(await metrics()).toMatch(/^kvorum_state_size_bytes\S* [1-9]/m);
  expect(readFileSync(String(node.settings.logFile), "utf8")).toContain("state_corrupt");
});

test("node: a port in use is reported, and nothing is started", async () => {
  await using node = await NodeProcess.create();
  const taken = createServer().listen(Number(node.settings.grpcPort), "127.0.0.1");
  node.start();
  const { exitCode, stderr } = await node.exit();
  taken.close();
  expect(exitCode).toBe(3);
  expect(stderr).toContain("port_busy");
  expect(stderr).toContain(String(node.settings.grpcPort));
});

test("node: the data directory of another datacenter, or of a running one, is rejected", async () => {
  await using node = await NodeProcess.create();
  node.start();
  await node.untilServing();
  await using second = await NodeProcess.create();
  second.start({ dataDirectory: node.settings.dataDirectory });
  const locked = await second.exit();
  expect(locked.stderr).toContain("data_locked");
  expect(locked.exitCode).toBe(3);
  node.signal("SIGTERM");
  await node.exit();
  second.start({ dataDirectory: node.settings.dataDirectory, cluster: "another" });
  const foreign = await second.exit();
  expect(foreign.stderr).toContain("data_mismatch");
  expect(foreign.exitCode).toBe(2);
});

test("node: an unreadable topology is one clear line, exit code 2", async () => {
  await using node = await NodeProcess.create();
  node.start({ topology: "absent.yaml" });
  expect(await node.exit()).toMatchObject({ exitCode: 2, stderr: expect.stringContaining("absent.yaml") });
});

test("node: a client built only from proto/ reads its writes, and gets errors for invalid requests", async () => {
  await using node = await NodeProcess.create();
  node.start();
  await node.untilServing();
  const proto = join(import.meta.dirname, "../../../proto");
  const definition = loadSync(["kvorum/v1/kv.proto"], {
    includeDirs: [proto],
    keepCase: true,
    defaults: true,
    enums: String,
  });
  const { kvorum } = loadPackageDefinition(definition) as unknown as { kvorum: { v1: { Kv: ForeignConstructor } } };
  const client = new kvorum.v1.Kv(node.address, credentials.createInsecure());
  const key = { parts: { parts: [{ string: "user" }, { number: 1 }] } };
  const written = await call(client, "AtomicWrite", {
    mutations: [{ set: { key, value: { encoding: "VALUE_ENCODING_BYTES", data: Buffer.from("Ada") } } }],
  });
  expect(written).toMatchObject({ ok: true, datacenters_durable: 1 });
  const read = await call(client, "SnapshotRead", { keys: [key] });
  expect(read).toMatchObject({
    keys: [{ entry: { value: { data: Buffer.from("Ada") } } }],
    provenance: { strong: true },
  });
  const emptyKey = { mutations: [{ delete: { key: { parts: { parts: [] } } } }] };
  const refusal = await call(client, "AtomicWrite", emptyKey).catch((error: ServiceError) => error);
  expect(refusal).toMatchObject({ code: status.INVALID_ARGUMENT, details: expect.stringContaining("key") });
  client.close();
});

type ForeignMethod = (request: object, callback: (error: ServiceError | null, answer: object) => void) => void;
interface ForeignClient {
  close(): void;
  AtomicWrite: ForeignMethod;
  SnapshotRead: ForeignMethod;
}
type ForeignConstructor = new (
  address: string,
  channel: ReturnType<typeof credentials.createInsecure>,
) => ForeignClient;

function call(client: ForeignClient, method: "AtomicWrite" | "SnapshotRead", request: object): Promise<object> {
  return new Promise((resolve, reject) => {
    client[method](request, (error, answer) => (error === null ? resolve(answer) : reject(error)));
  });
}
