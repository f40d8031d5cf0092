import { createPrng } from "@kvorum/base";
import type { StateReader } from "@kvorum/kv";
import { expect, test, vi } from "vitest";
import { BufferedState } from "./buffered-state.ts";
import { DirectoryCapacity } from "./disk/directory-capacity.ts";
import { volumeOf } from "./disk/volume.ts";
import { BUFFERED_BYTES_MAX } from "./limits.ts";
import { isStateIntact } from "./lmdb/scrub.ts";
import { StateDirectories } from "./lmdb/state-directories.ts";
import { LmdbStateStore } from "./lmdb/state-store.ts";
import { createTemporaryDirectory } from "./testing/temporary-directory.ts";

const KEYS = 40;

async function openStored(directory: string): Promise<LmdbStateStore> {
  const directories = await StateDirectories.open(directory, "closed", isStateIntact);
  return await LmdbStateStore.open(directories, new DirectoryCapacity(volumeOf(directory)));
}

function rangeOf(reader: StateReader, { from = 0, to = KEYS, limit = KEYS, reverse = false }): number[][] {
  const bounds = { start: Uint8Array.of(from), end: Uint8Array.of(to), limit, reverse };
  return reader.range("records", bounds).map(([key, value]) => [...key, ...value]);
}

test("buffered state: it reads like a map through changes, rollbacks, snapshots and a close", async () => {
  await using directory = await createTemporaryDirectory();
  const state = new BufferedState(await openStored(directory.path));
  const random = createPrng(1);
  let model = new Map<number, number>();
  const sorted = (): [number, number][] => [...model].sort(([a], [b]) => a - b);
  for (let step = 0; step < 600; step++) {
    const [changed, isRolledBack] = [new Map(model), random.float() < 0.1];
    const transact = (): void =>
      state.transact((writer) => {
        for (let count = 0; count < 3; count++) {
          const [key, value] = [random.integer(0, KEYS - 1), random.integer(-255, 255)];
          void (value < 0 ? changed.delete(key) : changed.set(key, value));
          void (value < 0
            ? writer.remove("records", Uint8Array.of(key))
            : writer.put("records", Uint8Array.of(key), Uint8Array.of(value)));
          expect(writer.get("records", Uint8Array.of(key))?.[0]).toBe(changed.get(key));
        }
        if (isRolledBack) {
          throw new Error("rolled back");
        }
        model = changed;
      });
    void (isRolledBack ? expect(transact).toThrow("rolled back") : transact());
    const from = random.integer(0, KEYS - 1);
    const bounds = { from, to: random.integer(from + 1, KEYS), limit: random.integer(1, 6), reverse: step % 2 === 0 };
    const inside = sorted().filter(([key]) => key >= from && key < bounds.to);
    const expected = (bounds.reverse ? inside.reverse() : inside).slice(0, bounds.limit);
    expect(state.read((reader) => rangeOf(reader, bounds))).toEqual(expected);
    expect(state.read(() => state.countRows("records"))).toBe(model.size);
    if (step % 30 === 0) {
      const snapshot = state.openSnapshot();
      expect(snapshot.read((reader) => rangeOf(reader, {}))).toEqual(sorted());
      snapshot.close();
    }
  }
  state.closeNow();
  const reopened = await openStored(directory.path);
  expect(reopened.read((reader) => rangeOf(reader, {}))).toEqual(sorted());
  await reopened.close();
});

test("buffered state: LMDB gets a transaction only for a checkpoint, or once the changes are large", async () => {
  await using directory = await createTemporaryDirectory();
  const stored = await openStored(directory.path);
  const transact = vi.spyOn(stored, "transact");
  const state = new BufferedState(stored);
  const put = (bytes: number): number => {
    state.transact((writer) => writer.put("records", Uint8Array.of(1), new Uint8Array(bytes)));
    return transact.mock.calls.length;
  };
  expect([put(BUFFERED_BYTES_MAX / 2), put(BUFFERED_BYTES_MAX / 2), put(1)]).toEqual([0, 1, 1]);
  await state.checkpoint();
  expect(transact).toHaveBeenCalledTimes(2);
  await state.close();
});
