import { expect, test } from "vitest";
import { FolderRoom } from "./folder-room.ts";

const MIB = 1024 * 1024;

test("FolderRoom: an entry that is in the log still counts until it is applied, however long that takes", () => {
  let freeBytes = 24 * MIB;
  let poll = () => {};
  const volume = {
    name: "test",
    space: () => ({ freeBytes, marginBytes: MIB }),
    fillBallast: () => true,
    releaseBallast: () => false,
  };
  const room = new FolderRoom(volume, (_delayMs, callback) => {
    poll = callback;
    return () => undefined;
  });
  room.attend(() => undefined);
  room.expect(4 * MIB);
  freeBytes -= 4 * MIB;
  room.wrote(4 * MIB);
  poll();
  expect(room.isFull).toBe(false);
  room.expect(7 * MIB);
  expect(room.isFull).toBe(true);
  room.expect(0);
  poll();
  expect(room.isFull).toBe(false);
});
