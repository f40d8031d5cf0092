// Run by Vitest, whose jsdom environment changes the globals of the main realm.
import { openKv } from "kvorum";
import { expect, test, vi } from "vitest";
import { exercise } from "./exercise.mjs";

vi.useFakeTimers();

const directory = `./vitest-${process.pid}`;

test.each([":memory:", directory, directory])("%s", async (target) => {
  expect(await exercise(await openKv(target))).toBe("ok");
});
