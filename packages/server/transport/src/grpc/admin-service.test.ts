// Tests the Admin service through an operator's connection: cluster changes and streaming reads.
import { createLogIndex, type Epoch, KvorumError, parseDatacenterId, parseRegion } from "@kvorum/base";
import { ADMIN_RPCS, connectAdmin, loadServices } from "@kvorum/protocol";
import { expect, test } from "vitest";
import { createFakeServices, FAKE_BRANCH, FAKE_POSITION, NO_WAN } from "../testing/fake-services.ts";
import { startGrpcServer } from "./grpc-server.ts";

const IDENTITY = { cluster: "test", datacenter: parseDatacenterId("dc-a"), region: parseRegion("here") };

async function run(services = createFakeServices()): Promise<{ readonly address: string } & AsyncDisposable> {
  const options = { host: "127.0.0.1", port: 0, identity: IDENTITY, emulatedWan: NO_WAN };
  const server = await startGrpcServer({ ...options, services });
  return { address: `127.0.0.1:${server.port}`, [Symbol.asyncDispose]: () => server.stop(0) };
}

test("Admin: failover steps reach the node, and rejections return with their details", async () => {
  await using node = await run();
  const admin = connectAdmin(node.address);
  const [a, b] = [parseDatacenterId("dc-a"), parseDatacenterId("dc-b")];
  expect(await admin.changeConfiguration({ from: null, voters: [a], learners: [b], regionLeaseMs: null })).toEqual({
    epoch: 2,
    index: 8,
  });
  expect(await admin.beginEpoch({ voters: [a], isPrimaryDown: true, isMajorityDown: true })).toEqual({
    epoch: 3,
    index: 8,
  });
  await expect(admin.transferLeadership(b)).rejects.toMatchObject({ code: "not_leader", details: { leader: "dc-b" } });
  const member = { datacenter: b, region: parseRegion("here"), grpc: "127.0.0.1:3", http: "http://127.0.0.1:4" };
  expect(await admin.addMember(member)).toEqual({ epoch: 2, index: 8 });
  await expect(admin.removeMember(a)).rejects.toMatchObject({ code: "invalid_argument" });
  admin.close();
});

test("Admin: a branch is listed, read and reapplied, each as a stream", async () => {
  await using node = await run();
  const admin = connectAdmin(node.address);
  expect(await admin.listBranches()).toEqual([FAKE_BRANCH]);
  const commands = (await Array.fromAsync(admin.readBranch(FAKE_BRANCH.id))).flat();
  expect(commands.map(({ command, leaderTimeMs }) => [...command, leaderTimeMs])).toEqual([
    [1, 5, 5],
    [1, 6, 6],
  ]);
  const progress = await Array.fromAsync(admin.applyBranch({ id: FAKE_BRANCH.id, sinceFork: null }));
  expect(progress.map(({ refused, refusal }) => ({ refused, refusal }))).toEqual([
    { refused: 0, refusal: null },
    { refused: 1, refusal: "sequence 3 was declared finished" },
  ]);
  admin.close();
});

test("Admin: an impossible epoch is a caller error", async () => {
  await using node = await run();
  const admin = connectAdmin(node.address);
  const tail = admin.readEpochTail({ epoch: 65_536 as Epoch, forkIndex: createLogIndex(1) });
  await expect(Array.fromAsync(tail)).rejects.toMatchObject({ code: "invalid_argument" });
  admin.close();
});

test("Admin: a state is read in chunks, and the first carries the position", async () => {
  await using node = await run();
  const admin = connectAdmin(node.address);
  const chunks = await Array.fromAsync(admin.readState());
  const row = { table: "records", key: new Uint8Array([1]), value: new Uint8Array([2, 3]) };
  expect(chunks).toEqual([
    { position: FAKE_POSITION, rows: [row], checksum: 4, chainedChecksum: 5, isLast: false },
    { position: null, rows: [], checksum: 6, chainedChecksum: 2 ** 32 - 1, isLast: true },
  ]);
  admin.close();
});

test("Admin: the table has a row of the right kind for every RPC of admin.proto", () => {
  const rpcs = Object.entries(loadServices().Admin.service).map(([name, { requestStream, responseStream }]) => [
    name,
    requestStream ? "duplex" : responseStream ? "stream" : "unary",
  ]);
  expect(
    Object.values(ADMIN_RPCS)
      .map(({ name, kind }) => [name, kind])
      .sort(),
  ).toEqual(rpcs.sort());
});

test("Admin: observations are answered in order, and continue after an error and a timeout", async () => {
  const services = createFakeServices();
  const observe: typeof services.admin.observe = (request) => {
    if (request.commitsFromIndex === 8) {
      throw new KvorumError("data_corrupt", "a damaged entry");
    }
    return request.commitsFromIndex === 9 ? new Promise(() => {}) : services.admin.observe(request);
  };
  await using node = await run({ ...services, admin: { ...services.admin, observe } });
  const admin = connectAdmin(node.address);
  const echo = async (commitsFromIndex: number, timeoutMs?: number) =>
    (await admin.observe({ cursor: null, commitsFromIndex, isMeasuring: false }, timeoutMs)).schedulingDelaysMs[0];
  expect(await Promise.all([echo(1), echo(2), echo(3)])).toEqual([1, 2, 3]);
  await expect(echo(8)).rejects.toMatchObject({ code: "data_corrupt" });
  await expect(echo(9, 20)).rejects.toMatchObject({ code: "deadline_exceeded" });
  expect(await echo(4)).toBe(4);
  admin.close();
  await expect(echo(5)).rejects.toMatchObject({ code: "closed" });
});
