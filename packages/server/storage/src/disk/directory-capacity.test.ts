import { expect, test } from "vitest";
import { DirectoryCapacity } from "./directory-capacity.ts";

const MIB = 1024 * 1024;

test("DirectoryCapacity: an entry that is in the log still counts until it is applied, however long that takes", () => {
  let freeBytes = 24 * MIB;
  let poll = () => {};
  const volume = {
    name: "test",
    space: () => ({ freeBytes, marginBytes: MIB }),
    fillBallast: () => true,
    releaseBallast: () => false,
  };
  const capacity = new DirectoryCapacity(volume, (_delayMs, callback) => {
    poll = callback;
    return () => undefined;
  });
  capacity.attend(() => undefined);
  capacity.expect(4 * MIB);
  freeBytes -= 4 * MIB;
  capacity.wrote(4 * MIB);
  poll();
  expect(capacity.isFull).toBe(false);
  capacity.expect(7 * MIB);
  expect(capacity.isFull).toBe(true);
  capacity.expect(0);
  poll();
  expect(capacity.isFull).toBe(false);
});
