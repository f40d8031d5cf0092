import { createEpoch, createInstantMs, createTerm, parseDatacenterId } from "@kvorum/base";
import type { PeerMessage } from "@kvorum/replica";
import { expect, test } from "vitest";
import { toVersion, toVersion1 } from "./older-versions.ts";

test("version 5: gets neither a voter's timestamps nor a negative age", () => {
  const ends = { from: parseDatacenterId("a"), to: parseDatacenterId("b") };
  const message = { kind: "timeout_now", ...ends, term: createTerm(1) } as const;
  const plain: PeerMessage = { kind: "raft", epoch: createEpoch(0), message };
  const echoMs = createInstantMs(7);
  const stamped = { ...plain, askedAtMs: echoMs, age: { echoMs, completeAgeMs: -3 } };
  expect([toVersion(6, stamped), toVersion(5, stamped), ...toVersion1(stamped)]).toEqual([stamped, plain, plain]);
  const agesMs = [-3, 3, Number.NaN].map((completeAgeMs) =>
    toVersion(5, { kind: "ship_entries", completeAgeMs } as PeerMessage),
  );
  expect(agesMs).toMatchObject([{ completeAgeMs: 0 }, { completeAgeMs: 3 }, { completeAgeMs: Number.NaN }]);
});
