import { KvorumError } from "@kvorum/base";
import { expect, test } from "vitest";
import { Membership } from "./membership.ts";

const APPLIED = [{ epoch: 0, startIndex: 1 }];

/** Its log has joined epoch 1, and fails when the unapplied entries are read. */
function membershipFailingWith(error: Error): Membership {
  const log = {
    lineage: { epoch: 1 },
    base: { index: 1 },
    firstIndex: 2,
    lastIndex: 3,
    termAt: () => 1,
    entryAt: () => {
      throw error;
    },
  };
  const placement = { members: [], configuration: { voters: [], outgoing: [], learners: [] } };
  return new Membership(placement as never, { configuration: null, lineage: APPLIED } as never, log as never, 0);
}

test.for(["data_corrupt", "disk_full", "disk_failed"] as const)(
  "membership: a status has the applied epochs if the log fails with %s",
  (code) => {
    const membership = membershipFailingWith(new KvorumError(code, "entry 2"));
    expect(() => membership.lineage).toThrow("entry 2");
    expect(membership.readableLineage).toEqual(APPLIED);
  },
);

test("membership: a status hides no other error of the log", () => {
  expect(() => membershipFailingWith(new Error("a bug")).readableLineage).toThrow("a bug");
});
