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
  expect(toVersion(6, stamped)).toEqual(stamped);
  expect(toVersion(5, stamped)).toEqual(plain);
  expect(toVersion1(stamped)).toEqual([plain]);
  const shippedWithAge = (completeAgeMs: number) => ({ kind: "ship_entries", completeAgeMs }) as PeerMessage;
  expect(toVersion(5, shippedWithAge(-3))).toEqual(shippedWithAge(0));
  expect(toVersion(5, shippedWithAge(3))).toEqual(shippedWithAge(3));
  expect(toVersion(5, shippedWithAge(Number.NaN))).toEqual(shippedWithAge(Number.NaN));
});

test("version 6: gets deliveries without their attempts", () => {
  const delivery = { versionstamp: new Uint8Array(10), position: 0, delivery: 1, payload: Uint8Array.of(1) };
  const attempt = { number: 1, numberMax: 6, expiries: 0, isIsolated: false };
  const responseWith = (it: object) =>
    ({
      kind: "forward_response",
      requestId: 1,
      outcome: { kind: "queue", deliveries: [it] },
    }) as unknown as PeerMessage;
  const current = responseWith({ ...delivery, attempt });
  expect(toVersion(7, current)).toEqual(current);
  expect(toVersion(6, current)).toEqual(responseWith(delivery));
  expect(toVersion1(current)).toEqual([responseWith(delivery)]);
});
