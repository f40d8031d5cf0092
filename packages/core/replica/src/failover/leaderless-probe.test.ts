import {
  createEpoch,
  createInstantMs,
  createLogIndex,
  createTerm,
  createWallMs,
  parseDatacenterId,
} from "@kvorum/base";
import { createEntry, type Entry, encodeConfiguration } from "@kvorum/raft";
import { expect, test } from "vitest";
import { LEADERLESS_PROBE_AFTER_MS, LEADERLESS_PROBE_INTERVAL_MS } from "../limits.ts";
import { LeaderlessProbe } from "./leaderless-probe.ts";

const [SELF, PEER, FAR] = [parseDatacenterId("us-a"), parseDatacenterId("us-b"), parseDatacenterId("eu-a")];
const AS_VOTER = { voters: [SELF, PEER], outgoing: [], learners: [] };
const AS_LEARNER = { voters: [PEER], outgoing: [], learners: [SELF] };

function entryAt(index: number, { term = 1, payload = new Uint8Array(0) as Uint8Array } = {}): Entry {
  const position = { epoch: createEpoch(0), term: createTerm(term), index: createLogIndex(index) };
  return createEntry({
    ...position,
    kind: payload.length > 0 ? "configuration" : "noop",
    leaderTimeMs: createWallMs(0),
    payload,
  });
}

const REMOVAL = entryAt(5, { payload: encodeConfiguration(AS_LEARNER) });
const VOTER = {
  kind: "voter",
  epoch: 0,
  leader: null,
  commitIndex: 4,
  lastIndex: 7,
  entries: (index: number) => [entryAt(index)],
};

/** @param configuration the last one that the voter has applied */
function start({ configuration = AS_VOTER as object, peerInLaterEpoch = null as string | null } = {}) {
  const pulls: string[] = [];
  const peers = [SELF, PEER, FAR].map((datacenter) => ({ datacenter }));
  const probe = new LeaderlessProbe({
    self: SELF,
    membership: { configuration, peers, lineage: [{ epoch: 0, startIndex: 1 }] },
    transport: { send: (to: string, pull: { fromIndex: number }) => pulls.push(`${to} from ${pull.fromIndex}`) },
    announcements: { peerInLaterEpoch },
    pendingRequests: { ask: () => 1, close: () => {} },
    now: 0,
  } as never);
  return {
    probe,
    respond: (entries: readonly Entry[], role = {}) =>
      probe.learn(PEER, { epoch: 0, entries } as never, { ...VOTER, ...role } as never),
    /** @returns the pulls that were sent */
    tick: (nowMs: number, role = {}) => {
      probe.tick({ ...VOTER, ...role } as never, createInstantMs(nowMs));
      return pulls.splice(0);
    },
  };
}

test.for([
  ["a removal that the voter has missed", [REMOVAL, entryAt(6)], {}, PEER],
  ["a removal that the voter has committed", [REMOVAL], { commitIndex: 5 }, null],
  ["a removal after which the voter was added again", [REMOVAL], { commitIndex: 7 }, null],
  ["a removal and an addition", [REMOVAL, entryAt(6, { payload: encodeConfiguration(AS_VOTER) })], {}, null],
  ["a removal after a gap", [REMOVAL], { commitIndex: 3 }, null],
  ["a removal in another epoch", [REMOVAL], { epoch: 1 }, null],
  ["a removal, for a voter with a leader", [REMOVAL], { leader: PEER }, null],
  ["an entry of another term", [entryAt(5, { term: 2 })], {}, null],
  ["no entries", [], {}, null],
] as const)("leaderless probe: a response with %s", ([, entries, role, source]) => {
  const { probe, respond } = start();
  respond(entries, role);
  expect(probe.removalSource).toBe(source);
});

test("leaderless probe: a voter by an uncommitted configuration is removed if the committed log differs, and does not add it", () => {
  const { probe, respond } = start({ configuration: AS_LEARNER });
  respond([entryAt(5), entryAt(6)]);
  respond([entryAt(7, { term: 2, payload: encodeConfiguration(AS_VOTER) })]);
  expect(probe.isRemoved).toBe(false);
  respond([entryAt(7, { term: 2 })]);
  expect(probe.isRemoved).toBe(true);
});

test.for([{ commitIndex: 5 }, { kind: "learner" }])(
  "leaderless probe: a removal is pending until the log has committed it: %j",
  (role) => {
    const { probe, respond, tick } = start();
    respond([REMOVAL]);
    tick(0);
    expect(probe.isRemoved).toBe(true);
    tick(0, role);
    expect(probe.isRemoved).toBe(false);
  },
);

test("leaderless probe: a voter without a leader asks one peer after another, and continues after the entries that it got", () => {
  const { respond, tick } = start();
  const dueAtMs = 1000 + LEADERLESS_PROBE_AFTER_MS;
  expect([tick(1000, { leader: PEER }), tick(dueAtMs - 1), tick(dueAtMs)]).toEqual([[], [], ["us-b from 5"]]);
  respond([entryAt(5), entryAt(6)]);
  respond([entryAt(5)]);
  expect([tick(dueAtMs + 1), tick(dueAtMs + LEADERLESS_PROBE_INTERVAL_MS)]).toEqual([[], ["eu-a from 7"]]);
});

test("leaderless probe: a voter asks a peer in a later epoch at once, even if it has a leader", () => {
  const { tick } = start({ peerInLaterEpoch: FAR });
  expect(tick(0, { kind: "learner" })).toEqual([]);
  const pulls = [0, 1, LEADERLESS_PROBE_INTERVAL_MS].map((nowMs) => tick(nowMs, { leader: PEER }));
  expect(pulls).toEqual([["eu-a from 5"], [], ["eu-a from 5"]]);
});
