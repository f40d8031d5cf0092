import { expect, test } from "vitest";
import { createHistory, decodeHistory, encodeHistory } from "./history.ts";

const HISTORY = createHistory("0123456789ab", "committed");
/** The epoch, an empty list of members, and no removal. */
const MEMBERSHIP_BYTES = 4;

test("history record: that of release 0.4.0, which ends before the members, is read", () => {
  expect(decodeHistory(encodeHistory(HISTORY).slice(0, -MEMBERSHIP_BYTES))).toEqual(HISTORY);
});

test("history record: a later version is refused", () => {
  expect(() => decodeHistory(encodeHistory(HISTORY).with(0, 2))).toThrow("version 2");
});
