// Checkpoints and rewrites on a disk with a capacity, while transactions continue.
import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  statSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { setImmediate as nextIteration } from "node:timers/promises";
import { createPrng } from "@kvorum/base";
import type { StateInstall } from "@kvorum/replica";
import { expect, onTestFinished, test } from "vitest";
import { DirectoryCapacity } from "../disk/directory-capacity.ts";
import { STATE_SNAPSHOTS_MAX } from "../limits.ts";
import { createTemporaryDirectory } from "../testing/temporary-directory.ts";
import { BINARY, closeEnvironment, openEnvironment } from "./environment.ts";
import { isStateIntact } from "./scrub.ts";
import { type DirectoryEnd, markCorrupt, StateDirectories } from "./state-directories.ts";
import { LmdbStateStore } from "./state-store.ts";

const MB = 1024 * 1024;
const ALL = { start: Uint8Array.of(0), end: Uint8Array.of(255), limit: 1e6, reverse: false };

const keyOf = (number: number) => Uint8Array.of(1, number >> 8, number & 255);

function bytesIn(directory: string): number {
  const sizeOf = (name: string) => statSync(join(directory, name, "data.mdb"), { throwIfNoEntry: false })?.size ?? 0;
  const names = [...readdirSync(directory), ...damagedIn(directory).map((name) => join("damaged", name))];
  return names.reduce((sum, name) => sum + (name.includes("-") ? sizeOf(name) : 0), 0);
}

function damagedIn(directory: string): readonly string[] {
  return existsSync(join(directory, "damaged")) ? readdirSync(join(directory, "damaged")).toSorted() : [];
}

function pointerIn(directory: string) {
  return JSON.parse(readFileSync(join(directory, "state.json"), "utf8"));
}

function isFrozen(directory: string): boolean {
  const { state, checkpoint } = pointerIn(directory);
  return state === checkpoint;
}

async function newDirectory(): Promise<string> {
  const directory = await createTemporaryDirectory();
  onTestFinished(async () => await directory[Symbol.asyncDispose]());
  return directory.path;
}

async function open(directory: string, capacityBytes = 1e12, lastEnd: DirectoryEnd = "closed") {
  const disk = { capacityBytes };
  const capacity = new DirectoryCapacity({
    name: directory,
    space: () => ({ freeBytes: disk.capacityBytes - bytesIn(directory), marginBytes: MB }),
    fillBallast: () => true,
    releaseBallast: () => false,
  });
  const store = await LmdbStateStore.open(await StateDirectories.open(directory, lastEnd, isStateIntact), capacity);
  onTestFinished(() => store.close());
  const expected = new Map<number, number>();
  const put = (number: number, mark: number, sizeBytes = 60_000) => {
    store.transact((writer) => writer.put("records", keyOf(number), new Uint8Array(sizeBytes).fill(mark)));
    expected.set(number, mark);
  };
  const remove = (number: number) => {
    store.transact((writer) => writer.remove("records", keyOf(number)));
    expected.delete(number);
  };
  const rows = () =>
    new Map(
      store.read((reader) => reader.range("records", ALL)).map(([k, v]) => [Buffer.from(k).readUint16BE(1), v[0]]),
    );
  /** Changes random rows in every event loop iteration until the work ends. */
  const during = async (work: Promise<void>, onIteration = () => {}) => {
    const random = createPrng(1);
    let isDone = false;
    const done = work.finally(() => {
      isDone = true;
    });
    for (let i = 0; !isDone; i++) {
      const number = random.integer(0, 700);
      i % 3 === 0 ? remove(number) : put(number, i & 255, 100);
      onIteration();
      await nextIteration();
    }
    await done;
  };
  const isFull = () => {
    capacity.attend(() => {})();
    return capacity.isFull;
  };
  /** The store's own timer may start the rewrite, or postpone it by a step. */
  const untilRewritten = async () => {
    while (existsSync(join(directory, "state-0")) || readdirSync(directory).length !== 3 || isFrozen(directory)) {
      await store.maintain();
      await nextIteration();
    }
  };
  return { disk, store, expected, put, remove, rows, during, isFull, untilRewritten };
}

test("state space: a rewrite after large deletes reclaims the space, and keeps concurrent writes", async () => {
  const directory = await newDirectory();
  const { store, expected, put, remove, rows, during, untilRewritten } = await open(directory);
  for (let i = 0; i < 700; i++) {
    put(i, 1);
  }
  await store.checkpoint();
  [...expected.keys()].filter((number) => number % 7 !== 0).forEach(remove);
  await during(untilRewritten());
  expect(rows()).toEqual(expected);
  expect(store.usage.sizeBytes).toBeLessThan(10 * MB);
  await store.close();
  const reopened = await open(directory);
  expect(reopened.rows()).toEqual(expected);
  expect(bytesIn(directory)).toBeLessThan(25 * MB);
});

test("state space: a disk with space for two copies takes checkpoints, and a power failure meanwhile loses none", async () => {
  const [directory, crashed] = [await newDirectory(), await newDirectory()];
  const { store, expected, put, rows, during } = await open(directory, 34 * MB);
  for (let i = 0; i < 200; i++) {
    put(i, 1);
  }
  await store.checkpoint();
  put(999, 7, 100);
  let wasFrozen = false;
  await during(store.checkpoint(), () => {
    if (isFrozen(directory) && !wasFrozen) {
      wasFrozen = true;
      for (const name of ["state.json", join(pointerIn(directory).state, "data.mdb")]) {
        cpSync(join(directory, name), join(crashed, name));
      }
    }
  });
  expect([wasFrozen, rows()]).toEqual([true, expected]);
  expect((await open(crashed, 1e12, "unknown")).rows().get(999)).toBe(7);
  await store.close();
  expect((await open(directory)).rows()).toEqual(expected);
});

test("state space: the disk is full while a checkpoint still fits, until a third of the data is deleted", async () => {
  const { store, expected, put, remove, rows, during, isFull, untilRewritten } = await open(
    await newDirectory(),
    24 * MB,
  );
  while (!isFull()) {
    put(expected.size, 1);
  }
  expect(store.usage.sizeBytes).toBeLessThan(12 * MB);
  await store.checkpoint();
  expect(isFull()).toBe(true);
  [...expected.keys()].filter((number) => number % 3 === 0).forEach(remove);
  // As the store's timer would. The second step finds that the deletes have ended, and starts the rewrite.
  void store.maintain();
  void store.maintain();
  await during(untilRewritten());
  expect([isFull(), rows()]).toEqual([false, expected]);
});

test("state format: rows without checksums are read, and rewritten with them in the background", async () => {
  const directory = await newDirectory();
  const { stateDirectory } = await StateDirectories.open(directory, "closed", isStateIntact);
  const environment = openEnvironment({ directory: stateDirectory, noSync: true });
  for (const name of ["records", "meta"]) {
    await environment.openDB({ name, ...BINARY }).put(keyOf(800), Uint8Array.of(5));
  }
  await closeEnvironment(environment);
  const { store, expected, rows, during, untilRewritten } = await open(directory);
  expected.set(800, 5);
  expect(rows()).toEqual(expected);
  await during(untilRewritten());
  expect(rows()).toEqual(expected);
  await store.close();
  expect((await open(directory)).rows()).toEqual(expected);
  expect(readdirSync(directory).sort()).toEqual(["checkpoint-2", "state-1", "state.json"]);
});

test("state space: a disk with space for two copies installs a received state, and keeps its checkpoint if that is aborted", async () => {
  const directory = await newDirectory();
  const { store, put, rows } = await open(directory, 68 * MB);
  for (let i = 0; i < 400; i++) {
    put(i, 1);
  }
  await store.checkpoint();
  let peakBytes = 0;
  const receive = async () => {
    const install = await store.beginInstall();
    for (let i = 0; i < 400; i++) {
      install.put([{ table: "records", key: keyOf(i), value: new Uint8Array(60_000).fill(2) }]);
      peakBytes = Math.max(peakBytes, bytesIn(directory));
    }
    return install;
  };
  await (await receive()).abort();
  expect([rows().get(7), isFrozen(directory)]).toEqual([1, false]);
  await (await receive()).finish();
  expect([rows().get(7), rows().size, isFrozen(directory)]).toEqual([2, 400, false]);
  expect(Math.max(peakBytes, bytesIn(directory))).toBeLessThan(68 * MB);
});

test.for([
  { oldRows: 0, capacityMb: 18 },
  { oldRows: 150, capacityMb: 24 },
])(
  "state space: after a received state did not fit $capacityMb MiB beside $oldRows rows, the disk is full until it has grown",
  async ({ oldRows, capacityMb }) => {
    const { disk, store, put, rows, isFull } = await open(await newDirectory(), capacityMb * MB);
    for (let i = 0; i < oldRows; i++) {
      put(i, 1);
    }
    if (oldRows > 0) {
      await store.checkpoint();
    }
    const receive = (install: StateInstall): void => {
      const value = new Uint8Array(60_000).fill(2);
      // In chunks of a snapshot's size, which decides how much the file preallocates.
      for (let first = 0; first < 300; first += 5) {
        install.put(Array.from({ length: 5 }, (_, i) => ({ table: "records", key: keyOf(first + i), value })));
      }
    };
    expect(isFull()).toBe(false);
    const failing = await store.beginInstall();
    expect(() => receive(failing)).toThrow(expect.objectContaining({ code: "disk_full" }));
    // A learner fetches again as soon as one poll finds free space, even while the old checkpoint is being restored.
    let isAborted = false;
    const aborted = failing.abort().finally(() => {
      isAborted = true;
    });
    const seen = new Set<boolean>();
    while (!isAborted) {
      await nextIteration();
      seen.add(isFull());
    }
    await aborted;
    expect([...seen]).toEqual([true]);

    disk.capacityBytes = 48 * MB;
    expect(isFull()).toBe(false);
    const install = await store.beginInstall();
    receive(install);
    await install.finish();
    expect(rows().size).toBe(300);
  },
);

test("state space: an open snapshot is closed before it fills the disk, and only so many are open", async () => {
  const directory = await newDirectory();
  const { store, put, rows } = await open(directory, 20 * MB);
  const snapshots = Array.from({ length: STATE_SNAPSHOTS_MAX }, () => store.openSnapshot());
  expect(() => store.openSnapshot()).toThrow(expect.objectContaining({ code: "resource_exhausted" }));
  for (let i = 0; i < 1_000; i++) {
    put(0, i & 255, 100);
    rows();
    await nextIteration();
  }
  expect(snapshots.filter(({ isOpen }) => isOpen)).toEqual([]);
  expect(bytesIn(directory)).toBeLessThan(10 * MB);
});

const BOTH_COPIES = ["checkpoint-1", "state-0"];

/** A closed store whose state is marked as corrupt, and whose checkpoint has a flipped bit. */
async function damagedDirectory(rowCount: number): Promise<string> {
  const directory = await newDirectory();
  const { store, put } = await open(directory);
  for (let i = 0; i < rowCount; i++) {
    put(i, 1);
  }
  await store.checkpoint();
  await store.close();
  markCorrupt(join(directory, "state-0"));
  const path = join(directory, "checkpoint-1", "data.mdb");
  const bytes = readFileSync(path);
  bytes.writeUint8(0, bytes.indexOf(Buffer.alloc(100, 1)) + 50);
  writeFileSync(path, bytes);
  return directory;
}

test.for([
  { capacityMb: 68, isStateShort: false, kept: ["state-0"] },
  { capacityMb: 68, isStateShort: true, kept: ["checkpoint-1"] },
  { capacityMb: 200, isStateShort: false, kept: BOTH_COPIES },
])("state repair: a disk of $capacityMb MiB keeps $kept until the new state is installed", async (disk) => {
  const directory = await damagedDirectory(400);
  if (disk.isStateShort) {
    truncateSync(join(directory, "state-0", "data.mdb"), 20 * MB);
  }
  const { store, rows } = await open(directory, disk.capacityMb * MB);
  expect(damagedIn(directory)).toEqual(BOTH_COPIES);
  await (await store.beginInstall()).abort();
  const install = await store.beginInstall();
  for (let i = 0; i < 400; i++) {
    install.put([{ table: "records", key: keyOf(i), value: new Uint8Array(60_000).fill(2) }]);
  }
  expect(damagedIn(directory)).toEqual(disk.kept);
  expect(bytesIn(directory)).toBeLessThan(disk.capacityMb * MB);
  await install.finish();
  expect([rows().size, isFrozen(directory), damagedIn(directory)]).toEqual([400, false, []]);
});

test.for([0, 1, 2])("state repair: restarts keep both damaged copies, after a crash with %i moved", async (moved) => {
  const directory = await damagedDirectory(1);
  mkdirSync(join(directory, "damaged"));
  for (const name of BOTH_COPIES.slice(0, moved)) {
    renameSync(join(directory, name), join(directory, "damaged", name));
  }
  // Each start ends before its empty state has a file.
  for (const lastEnd of ["killed", "killed", "unknown"] as const) {
    const { origin } = await StateDirectories.open(directory, lastEnd, isStateIntact);
    expect([origin, damagedIn(directory)]).toEqual(["lost", BOTH_COPIES]);
  }
});

test("state repair: a start removes the damaged copies that a crash left after the install", async () => {
  const directory = await damagedDirectory(1);
  const { store } = await open(directory);
  cpSync(join(directory, "damaged"), join(directory, "saved"), { recursive: true });
  await (await store.beginInstall()).finish();
  await store.close();
  renameSync(join(directory, "saved"), join(directory, "damaged"));
  await open(directory);
  expect(damagedIn(directory)).toEqual([]);
});
