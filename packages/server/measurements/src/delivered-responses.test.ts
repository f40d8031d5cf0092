import { createEpoch, createInstantMs, createLogIndex } from "@kvorum/base";
import { createVersionstamp, type Versionstamp } from "@kvorum/keyspace";
import type { AuditResponse } from "@kvorum/protocol";
import { expect, test } from "vitest";
import { DeliveredResponses, findViolations } from "./delivered-responses.ts";
import { AUDIT_RESPONSES_MAX } from "./limits.ts";

const at = createInstantMs;

function stamp(index: number, epoch = 0): Versionstamp {
  return createVersionstamp({ epoch: createEpoch(epoch), index: createLogIndex(index), position: 0 });
}

function told(kind: AuditResponse["kind"], versionstamp: Versionstamp, atMs: number, client = "shop"): AuditResponse {
  return { client, kind, versionstamp, atMs: at(atMs) };
}

test("DeliveredResponses: only the client's own commits count, from their acknowledgement", () => {
  const node = new DeliveredResponses([told("acknowledged", stamp(5), 100)]);
  const had = (client: string, index: number, byMs: number) =>
    node.hadAcknowledged(client, { versionstamp: stamp(index) }, at(byMs));
  expect([had("shop", 5, 100), had("shop", 5, 99), had("shop", 4, 100), had("till", 5, 100)]).toEqual([
    true,
    false,
    false,
    false,
  ]);
});

test("DeliveredResponses: a seen state covers its versions from then on, within its epoch", () => {
  const node = new DeliveredResponses([
    told("saw", stamp(5), 100),
    told("saw", stamp(4), 150),
    told("saw", stamp(9), 200),
    told("saw", stamp(2, 1), 300),
  ]);
  const had = (versionstamp: Versionstamp, byMs: number) => node.hadShown("shop", { versionstamp }, at(byMs));
  expect([had(stamp(5), 99), had(stamp(5), 160), had(stamp(6), 199), had(stamp(6), 200)]).toEqual([
    false,
    true,
    false,
    true,
  ]);
  // The later epoch may have forked before this version.
  expect([had(stamp(6), 300), had(stamp(2, 1), 300)]).toEqual([false, true]);
});

test("DeliveredResponses: the oldest responses are evicted first, and cause no violation", () => {
  const node = new DeliveredResponses();
  for (let index = 1; index <= 2 * AUDIT_RESPONSES_MAX; index++) {
    node.add(told("acknowledged", stamp(index), index));
  }
  const had = (index: number) =>
    node.hadAcknowledged("shop", { versionstamp: stamp(index) }, at(3 * AUDIT_RESPONSES_MAX));
  expect([had(AUDIT_RESPONSES_MAX), had(AUDIT_RESPONSES_MAX + 1), node.told.length]).toEqual([
    false,
    true,
    AUDIT_RESPONSES_MAX,
  ]);
});

test("findViolations: any node's responses count, and the first version is reported per guarantee", () => {
  const nodes = [
    new DeliveredResponses([told("acknowledged", stamp(7), 10)]),
    new DeliveredResponses([told("saw", stamp(6), 20)]),
  ];
  const missed = [5, 6, 7].map((index) => ({ versionstamp: stamp(index) }));
  const broken = (knownUntilMs: number) =>
    findViolations({ client: "shop", knownUntilMs: at(knownUntilMs), missed }, nodes);
  expect(broken(20)).toEqual({ readYourWrites: missed[2], monotonicReads: missed[0] });
  expect(broken(19)).toEqual({ readYourWrites: missed[2], monotonicReads: null });
  expect(broken(9)).toEqual({ readYourWrites: null, monotonicReads: null });
});
