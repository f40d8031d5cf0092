import { expect, test, vi } from "vitest";
import { BACKGROUND_FLUSH_BYTES } from "../limits.ts";
import { BackgroundFlush } from "./background-flush.ts";

test("background flush: runs one flush at a time, once enough is written", async () => {
  const flush = vi.fn(() => Promise.resolve());
  const background = new BackgroundFlush(flush);
  background.wrote(BACKGROUND_FLUSH_BYTES - 1);
  expect(flush).toHaveBeenCalledTimes(0);
  background.wrote(1);
  background.wrote(BACKGROUND_FLUSH_BYTES);
  expect(flush).toHaveBeenCalledTimes(1);
  await background.settle();
  background.wrote(1);
  expect(flush).toHaveBeenCalledTimes(2);
});

test("background flush: a failure is kept, since a later flush would hide it", async () => {
  const flush = vi.fn(() => Promise.resolve()).mockRejectedValueOnce(new Error("EIO"));
  const background = new BackgroundFlush(flush);
  for (let i = 0; i < 2; i++) {
    background.wrote(BACKGROUND_FLUSH_BYTES);
    await background.settle();
    expect(() => background.throwIfFailed()).toThrow("EIO");
  }
});
