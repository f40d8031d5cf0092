// A flipped bit in the state is never returned, and the next open repairs it.
import { cpSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parseDatacenterId } from "@kvorum/base";
import { expect, onTestFinished, test } from "vitest";
import { ownProcessIdentity } from "./disk/process-identity.ts";
import type { LmdbStateStore } from "./lmdb/state-store.ts";
import { type LmdbStores, openLmdbStores } from "./open-stores.ts";
import { createTemporaryFolder } from "./testing/temporary-folder.ts";

const IDENTITY = { cluster: "test", datacenter: parseDatacenterId("us-east4-a") };
const KEY = Buffer.from("the account");
const VALUE = Buffer.from("balance=1000");
const CORRUPT = expect.objectContaining({ code: "data_corrupt" });

const open = (directory: string) => openLmdbStores({ directory, identity: IDENTITY });
const read = ({ state }: LmdbStores) => state.read((reader) => reader.get("records", KEY));

async function checkpointedDirectory(): Promise<string> {
  const folder = await createTemporaryFolder();
  onTestFinished(async () => await folder[Symbol.asyncDispose]());
  const directory = join(folder.path, "data");
  await using stores = await open(directory);
  stores.state.transact((writer) => writer.put("records", KEY, VALUE));
  await stores.state.checkpoint();
  return directory;
}

function flipBit(directory: string, copy: "state" | "checkpoint", text: Buffer): void {
  const path = join(directory, JSON.parse(readFileSync(join(directory, "state.json"), "utf8"))[copy], "data.mdb");
  const bytes = readFileSync(path);
  const offset = bytes.indexOf(text) + 8;
  bytes.writeUint8(bytes.readUint8(offset) ^ 8, offset);
  writeFileSync(path, bytes);
}

test.each([
  ["a read", VALUE, async (stores: LmdbStores) => read(stores)],
  ["a snapshot", VALUE, async ({ state }: LmdbStores) => state.openSnapshot().rows(null, 1e6)],
  ["a checkpoint", VALUE, ({ state }: LmdbStores) => state.checkpoint()],
  ["the scrub", KEY, ({ state }: LmdbStores) => (state as LmdbStateStore).maintain().then(() => state.usage)],
])("corrupt state: %s finds it, and the next open restores the checkpoint", async (_, text, use) => {
  const directory = await checkpointedDirectory();
  flipBit(directory, "state", text);
  const damaged = await open(directory);
  await expect(use(damaged)).rejects.toEqual(CORRUPT);
  await expect(damaged.close()).rejects.toHaveProperty("remedy", expect.stringContaining("keep the directory"));
  await expect(damaged.close()).rejects.toEqual(CORRUPT);
  await using repaired = await open(directory);
  expect([repaired.stateOrigin, Buffer.from(read(repaired) ?? [])]).toEqual(["restored", VALUE]);
});

test("corrupt state: with a corrupt checkpoint both are set aside until another state is installed", async () => {
  const directory = await checkpointedDirectory();
  flipBit(directory, "state", VALUE);
  flipBit(directory, "checkpoint", VALUE);
  const damaged = await open(directory);
  expect(() => read(damaged)).toThrow(CORRUPT);
  await expect(damaged.close()).rejects.toEqual(CORRUPT);
  await using stores = await open(directory);
  expect([stores.stateOrigin, read(stores)]).toEqual(["lost", undefined]);
  expect(readdirSync(join(directory, "damaged")).sort()).toEqual(["checkpoint-1", "state-0"]);
  await (await stores.state.beginInstall()).finish();
  expect(readdirSync(directory)).not.toContain("damaged");
});

test("unflushed state: after a kill it is trusted in place, and not in a copy of the volume", async () => {
  const directory = await checkpointedDirectory();
  writeFileSync(join(directory, "lock"), JSON.stringify({ ...ownProcessIdentity(), pid: 0 }));
  cpSync(directory, `${directory}-copy`, { recursive: true });
  await using inPlace = await open(directory);
  await using copy = await open(`${directory}-copy`);
  expect([inPlace.stateOrigin, copy.stateOrigin]).toEqual(["kept", "restored"]);
});
