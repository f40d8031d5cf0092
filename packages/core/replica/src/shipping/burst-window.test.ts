// Which new subscriptions get a burst at once. What a source has sent cannot be recalled when its learner moves to another.
import { createEpoch, createInstantMs, createLogIndex, createTerm, parseDatacenterId, parseRegion } from "@kvorum/base";
import type { Entry } from "@kvorum/raft";
import { expect, test } from "vitest";
import { CommitTimes } from "../log/commit-times.ts";
import { SentMessages } from "../testing/sent-messages.ts";
import { ShipSource, type SourceState } from "./ship-source.ts";

const BURST_ENTRIES = 30;
const EPOCH = createEpoch(0);
const MEMBERS = ["near-a", "near-b", "far-a", "far-b"].map((name) => ({
  datacenter: parseDatacenterId(name),
  region: parseRegion(name.slice(0, -2)),
}));

type Role = "leader" | "follower" | "learner";

function stateOf(role: Role, { entries, atMs }: { entries: number; atMs: number }): SourceState {
  const index = createLogIndex(entries);
  const now = createInstantMs(atMs);
  return {
    log: {
      kind: role === "learner" ? "learner" : "voter",
      isLeader: role === "leader",
      shippableIndex: index,
      applicableIndex: index,
      dueIndex: index,
      commitIndex: index,
      lastIndex: index,
      asOfMs: () => now,
      leader: null,
      term: createTerm(1),
      entries: (from) => [{ index: from, frame: new Uint8Array(10_000) } as Entry],
    },
    firstIndex: createLogIndex(1),
    epoch: EPOCH,
    provenAsOfMs: now,
    digest: null,
    isStalled: false,
    now,
  };
}

test.for([
  ["leader", "far-a", 0, true],
  ["follower", "far-a", 0, true],
  ["learner", "far-a", 0, false],
  ["learner", "far-a", 3_000, true],
  ["leader", "far-b", 0, true],
  ["follower", "far-b", 0, false],
  ["learner", "near-b", 0, true],
] as const)("burst window: a %s in near that %s has pulled from for %i ms sends a whole burst: %s", (row) => {
  const [role, learner, sinceMs, isWhole] = row;
  const transport = new SentMessages();
  const source = new ShipSource({
    transport,
    commitTimes: new CommitTimes(),
    membership: {
      region: parseRegion("near"),
      members: MEMBERS,
      findRegion: (id) => MEMBERS.find(({ datacenter }) => datacenter === id)?.region,
    },
    verify: () => ({ kind: "serve" }),
    offerSnapshot: () => undefined,
  });
  const empty = stateOf(role, { entries: 0, atMs: 0 });
  const start = { fromIndex: createLogIndex(1), lastEpoch: EPOCH, epoch: EPOCH, askedAtMs: empty.now };
  source.receive(parseDatacenterId(learner), { kind: "ship_pull", subscription: 1, windowBytes: 1e6, ...start }, empty);
  source.pump(empty);
  source.pump(stateOf(role, { entries: 0, atMs: sinceMs }));
  source.pump(stateOf(role, { entries: BURST_ENTRIES, atMs: sinceMs }));
  const sent = transport.takeKind("ship_entries").flatMap(({ entries }) => entries);
  expect(sent.length === BURST_ENTRIES).toBe(isWhole);
});
