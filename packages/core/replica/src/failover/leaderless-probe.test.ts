import { createEpoch, createLogIndex, createTerm, createWallMs, parseDatacenterId } from "@kvorum/base";
import { createEntry, encodeConfiguration } from "@kvorum/raft";
import { expect, test } from "vitest";
import type { ShippedEntries } from "../ports/peer-transport.ts";
import type { VoterRole } from "../roles/voter-role.ts";
import { LeaderlessProbe, type LeaderlessProbeOptions } from "./leaderless-probe.ts";

const SELF = parseDatacenterId("us-a");
const PEER = parseDatacenterId("us-b");
const REMOVAL = createEntry({
  kind: "configuration",
  epoch: createEpoch(0),
  term: createTerm(1),
  index: createLogIndex(5),
  leaderTimeMs: createWallMs(0),
  payload: encodeConfiguration({ voters: [PEER], outgoing: [], learners: [SELF] }),
});

/** Of a voter with this commit index, after the peer responds with the removal. */
function removalSourceAt(commitIndex: number) {
  const probe = new LeaderlessProbe({ self: SELF } as LeaderlessProbeOptions);
  const role = { epoch: 0, leader: null, commitIndex, lastIndex: commitIndex, entries: () => [REMOVAL] };
  probe.learn(PEER, { epoch: 0, entries: [REMOVAL] } as unknown as ShippedEntries, role as unknown as VoterRole);
  return probe.removalSource;
}

test("leaderless probe: a response reports a removal that the voter has missed", () => {
  expect(removalSourceAt(REMOVAL.index - 1)).toBe(PEER);
});

test("leaderless probe: a delayed response does not remove a voter that was added again", () => {
  expect(removalSourceAt(REMOVAL.index + 2)).toBeNull();
});
