// One datacenter's view of who lives in which epoch, with the log and the transport faked.
import { createEpoch, createInstantMs, createLogIndex, parseDatacenterId } from "@kvorum/base";
import { expect, test } from "vitest";
import { ANNOUNCEMENT_DELAY_MS, NEWS_REPEAT_MS_MIN } from "../limits.ts";
import type { Lineage } from "../ports/peer-transport.ts";
import { SourceLine } from "../pulling/source-line.ts";
import type { RoleChange } from "../roles/roles.ts";
import { ClusterNews, type ClusterNewsOptions } from "./cluster-news.ts";

const [SELF, A, B] = [parseDatacenterId("self"), parseDatacenterId("dc-a"), parseDatacenterId("dc-b")];
const at = createInstantMs;

function lineageTo(epoch: number): Lineage {
  return Array.from({ length: epoch + 1 }, (_, i) => ({
    epoch: createEpoch(i),
    startIndex: createLogIndex(1 + 10 * i),
  }));
}

function startInEpoch(epoch: number, { knowsItsEpoch = true } = {}) {
  const line = new SourceLine();
  const told: string[] = [];
  const wanted: RoleChange[] = [];
  const lineage = lineageTo(epoch);
  const members = [SELF, A, B].map((datacenter) => ({ datacenter }));
  const standing = { knowsItsEpoch, lineage, members, configuration: { voters: [A] } };
  const news = new ClusterNews({
    self: SELF,
    standing: standing as unknown as ClusterNewsOptions["standing"],
    log: { lineage: { epoch: createEpoch(epoch), promised: null, resetting: false } },
    transport: { send: (to, message) => told.push(`${to} ${message.kind}`) },
    line,
    want: (change) => wanted.push(change) > 0,
  });
  return { news, told, wanted, line };
}

test("ClusterNews: news of a later epoch makes a replica join it, and names whom to follow there", () => {
  const { news, wanted } = startInEpoch(0);
  news.take(A, { lineage: lineageTo(1), voters: [B] }, at(0));
  expect(wanted).toEqual([{ kind: "rejoin", lineage: lineageTo(1) }]);
});

test("ClusterNews: who tells of an epoch is a source again, though it has just turned this replica away", () => {
  const { news, line } = startInEpoch(0);
  line.failed(A, at(0));
  news.take(A, { lineage: lineageTo(1), voters: [A] }, at(1));
  expect(line.first([A, B])).toBe(A);
});

test("ClusterNews: who speaks in a later epoch is asked, and makes nobody join anything", () => {
  const { news, wanted } = startInEpoch(1);
  news.heard(A, createEpoch(2), at(0));
  news.heard(B, createEpoch(2), at(0));
  expect([news.laterAt, wanted]).toEqual([A, []]);
  news.heard(B, createEpoch(3), at(0));
  expect(news.laterAt).toBe(B);
});

test("ClusterNews: who lives in an earlier epoch is told, whatever it says, though not at every word", () => {
  const { news, told, wanted } = startInEpoch(1);
  news.heard(A, createEpoch(0), at(0));
  news.take(B, { lineage: lineageTo(0), voters: [] }, at(0));
  news.heard(A, createEpoch(0), at(NEWS_REPEAT_MS_MIN - 1));
  expect([told, wanted]).toEqual([["dc-a epoch_notice", "dc-b epoch_notice"], []]);
  news.heard(A, createEpoch(0), at(NEWS_REPEAT_MS_MIN));
  expect(told).toHaveLength(3);
});

test("ClusterNews: a new epoch is announced to its voters first, and in heartbeats later", () => {
  const { news, told } = startInEpoch(0);
  news.tellVoters([A], at(0));
  expect(told).toEqual(["dc-a epoch_notice"]);
  expect(news.mayAnnounce(at(ANNOUNCEMENT_DELAY_MS - 1))).toBe(false);
  expect(news.mayAnnounce(at(ANNOUNCEMENT_DELAY_MS))).toBe(true);
});

test("ClusterNews: a replica that has yet to see where its epoch began tells nobody", () => {
  const { news, told } = startInEpoch(1, { knowsItsEpoch: false });
  news.heard(A, createEpoch(0), at(0));
  expect(told).toEqual([]);
});
