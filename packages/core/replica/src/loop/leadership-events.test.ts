import { createEpoch, createInstantMs, createTerm, type DatacenterId, parseDatacenterId } from "@kvorum/base";
import type { RaftStatus } from "@kvorum/raft";
import { expect, test } from "vitest";
import { LeadershipEvents } from "./leadership-events.ts";

const SELF = parseDatacenterId("us-east4-a");
const OTHER = parseDatacenterId("us-east4-b");
const NOW = createInstantMs(1);

interface LeadershipState {
  readonly role: RaftStatus["role"] | "learner";
  readonly term: number;
  readonly epoch: number;
  readonly leader: DatacenterId | null;
  readonly mayServe: boolean;
}

const FOLLOWER: LeadershipState = { role: "follower", term: 3, epoch: 1, leader: OTHER, mayServe: false };

/** The events emitted for this sequence of states; the first is the baseline. */
function told(...parts: readonly Partial<LeadershipState>[]): readonly string[] {
  const events: string[] = [];
  let mayServe = false;
  const watch = new LeadershipEvents({
    self: SELF,
    observer: { event: (name, details) => events.push(`${name} ${JSON.stringify(details)}`) },
    epochs: { mayServe: () => mayServe },
  });
  watch.reportChanges(roleOf(FOLLOWER), NOW);
  events.length = 0;
  for (const change of parts) {
    const state = { ...FOLLOWER, ...change };
    mayServe = state.mayServe;
    watch.reportChanges(roleOf(state), NOW);
  }
  return events;
}

function roleOf({ role, leader, ...state }: LeadershipState): Parameters<LeadershipEvents["reportChanges"]>[0] {
  const term = createTerm(state.term);
  const epoch = createEpoch(state.epoch);
  return role === "learner"
    ? { kind: "learner", term, epoch, leader }
    : { kind: "voter", term, epoch, leader, raftRole: role };
}

test("LeadershipEvents: emits nothing without a change", () => {
  expect(told({}, {})).toEqual([]);
});

test("LeadershipEvents: emits each step of a failover", () => {
  const term = 4;
  expect(
    told(
      { role: "pre_candidate", leader: null },
      { role: "candidate", leader: null, term },
      { role: "leader", leader: SELF, term },
      { role: "leader", leader: SELF, term, mayServe: true },
    ),
  ).toEqual([
    'campaign_begun {"role":"pre_candidate","term":3}',
    'leader_missed {"term":3}',
    'campaign_begun {"role":"candidate","term":4}',
    'leadership_won {"term":4}',
    'serving_begun {"term":4}',
  ]);
});

test("LeadershipEvents: a leader that learns of a later leader has lost leadership", () => {
  const leading = { role: "leader", leader: SELF, mayServe: true } as const;
  expect(told(leading, { role: "follower", leader: OTHER, term: 5 })).toEqual([
    'leadership_won {"term":3}',
    'serving_begun {"term":3}',
    'leadership_lost {"term":3}',
    'leader_seen {"leader":"us-east4-b","term":5}',
    'serving_ended {"term":5}',
  ]);
});

test("LeadershipEvents: a learner without a known leader reports no leader loss", () => {
  expect(told({ role: "learner", leader: null })).toEqual([]);
});

test("LeadershipEvents: a newly promoted voter reports no leader loss before it first learns of the leader", () => {
  expect(told({ role: "learner" }, { leader: null })).toEqual([]);
});

test("LeadershipEvents: a later epoch is reported with its leader", () => {
  expect(told({ epoch: 2 })).toEqual(['epoch_begun {"epoch":2,"leader":"us-east4-b"}']);
});
