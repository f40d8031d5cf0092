// One datacenter's view of its peers' epochs, with a fake log and transport.
import { createEpoch, createInstantMs, createLogIndex, parseDatacenterId } from "@kvorum/base";
import { expect, test } from "vitest";
import { ANNOUNCEMENT_REPEAT_MS_MIN } from "../limits.ts";
import type { Lineage } from "../ports/peer-transport.ts";
import type { RoleChange } from "../roles/roles.ts";
import { SourceRanking } from "../shipping/source-ranking.ts";
import { Announcements, type AnnouncementsOptions } from "./announcements.ts";

const [SELF, A, B] = [parseDatacenterId("self"), parseDatacenterId("dc-a"), parseDatacenterId("dc-b")];
const at = createInstantMs;

function lineageTo(epoch: number): Lineage {
  return Array.from({ length: epoch + 1 }, (_, i) => ({
    epoch: createEpoch(i),
    startIndex: createLogIndex(1 + 10 * i),
  }));
}

function startInEpoch(epoch: number, { knowsItsEpoch = true } = {}) {
  const ranking = new SourceRanking();
  const told: string[] = [];
  const wanted: RoleChange[] = [];
  const lineage = lineageTo(epoch);
  const members = [SELF, A, B].map((datacenter) => ({ datacenter }));
  const membership = { knowsItsEpoch, lineage, members, configuration: { voters: [A] } };
  const announcements = new Announcements({
    self: SELF,
    membership: membership as unknown as AnnouncementsOptions["membership"],
    log: { lineage: { epoch: createEpoch(epoch), promised: null, resetting: false } },
    transport: { send: (to, message) => told.push(`${to} ${message.kind}`) },
    ranking,
    want: (change) => wanted.push(change) > 0,
  });
  return { announcements, told, wanted, ranking };
}

test("Announcements: an announcement of a later epoch makes a replica join it, and names its source", () => {
  const { announcements, wanted } = startInEpoch(0);
  announcements.take(A, { lineage: lineageTo(1), voters: [B] }, at(0));
  expect(wanted).toEqual([{ kind: "rejoin", lineage: lineageTo(1) }]);
});

test("Announcements: the announcer is a source again, even if it just rejected this replica", () => {
  const { announcements, ranking } = startInEpoch(0);
  ranking.failed(A, at(0));
  announcements.take(A, { lineage: lineageTo(1), voters: [A] }, at(1));
  expect(ranking.first([A, B])).toBe(A);
});

test("Announcements: a message from a later epoch triggers a query, not a join", () => {
  const { announcements, wanted } = startInEpoch(1);
  announcements.heard(A, createEpoch(2), at(0));
  announcements.heard(B, createEpoch(2), at(0));
  expect([announcements.peerInLaterEpoch, wanted]).toEqual([A, []]);
  announcements.heard(B, createEpoch(3), at(0));
  expect(announcements.peerInLaterEpoch).toBe(B);
});

test("Announcements: any message from an earlier epoch triggers an announcement, rate-limited", () => {
  const { announcements, told, wanted } = startInEpoch(1);
  announcements.heard(A, createEpoch(0), at(0));
  announcements.take(B, { lineage: lineageTo(0), voters: [] }, at(0));
  announcements.heard(A, createEpoch(0), at(ANNOUNCEMENT_REPEAT_MS_MIN - 1));
  expect([told, wanted]).toEqual([["dc-a epoch_notice", "dc-b epoch_notice"], []]);
  announcements.heard(A, createEpoch(0), at(ANNOUNCEMENT_REPEAT_MS_MIN));
  expect(told).toHaveLength(3);
});

test("Announcements: a new epoch is announced to its voters", () => {
  const { announcements, told } = startInEpoch(0);
  announcements.announceToVoters([A], at(0));
  expect(told).toEqual(["dc-a epoch_notice"]);
});

test("Announcements: a replica that does not know where its epoch began sends none", () => {
  const { announcements, told } = startInEpoch(1, { knowsItsEpoch: false });
  announcements.heard(A, createEpoch(0), at(0));
  expect(told).toEqual([]);
});
