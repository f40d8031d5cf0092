import { createEpoch, createInstantMs, createLogIndex, parseDatacenterId, parseRegion } from "@kvorum/base";
import { expect, test } from "vitest";
import type { VoterRole } from "../roles/voter-role.ts";
import { SentMessages } from "../testing/sent-messages.ts";
import { MemberCheck } from "./member-check.ts";

const NOW = createInstantMs(5);
const namesOf = (text = "") => text.split(" ").filter(Boolean).map(parseDatacenterId);
const regionOf = (name: string) => parseRegion(`region-${name.charAt(0)}`);

/** "a1 a2 / b1" is the voters and the learners. A name's letter is its region, and a1 leads epoch 1. */
function configurationOf(text: string) {
  const [voters, learners] = text.split("/");
  return { voters: namesOf(voters), outgoing: [], learners: namesOf(learners) };
}

/** Every datacenter answers the probe as a healthy one, except as given. */
function probe(present: string, next: string, states: Readonly<Record<string, string>>) {
  const names = [...new Set(namesOf(`${present} ${next}`.replaceAll("/", "")))];
  const transport = new SentMessages();
  const peers = names.map((datacenter) => ({ datacenter, region: regionOf(datacenter) }));
  const membership = { peers, findRegion: regionOf, regionLeaseMs: 10_000 };
  const check = new MemberCheck({ self: parseDatacenterId("a1"), membership, transport }, NOW);
  check.tick(NOW);
  for (const { to, message } of transport.take()) {
    if (message.kind === "epoch_claim" && states[to] !== "silent") {
      check.answered(to, {
        kind: "epoch_refused",
        epoch: message.epoch,
        claimId: message.claimId + (states[to] === "late" ? -1 : 0),
        promised: createEpoch(states[to] === "frozen" ? 2 : 1),
        lastIndex: createLogIndex(states[to] === "empty" ? 0 : 7),
      });
    }
  }
  const configuration = configurationOf(present);
  const progress = new Map(configuration.voters.map((id) => [id, { matchIndex: states[id] === "recovering" ? 0 : 7 }]));
  return { check, role: { epoch: 1, configuration, status: { progress } } as unknown as VoterRole };
}

test.for([
  ["a healthy learner may join", "a1 /", "a1 / b1", {}, null],
  ["an empty one too", "a1 /", "a1 / b1", { b1: "empty" }, null],
  ["a silent one may not", "a1 /", "a1 / b1", { b1: "silent" }, /does not hear b1$/],
  ["an answer to an earlier probe does not count", "a1 /", "a1 / b1", { b1: "late" }, /does not hear b1$/],
  ["a healthy learner may vote", "a1 a2 a3 / a4", "a1 a2 a3 a4 /", {}, null],
  [
    "a silent one may not, although the others are a majority",
    "a1 a2 a3 / a4",
    "a1 a2 a3 a4 /",
    { a4: "silent" },
    /hear a4$/,
  ],
  ["nor an empty one", "a1 a2 a3 / a4", "a1 a2 a3 a4 /", { a4: "empty" }, /hear a4$/],
  ["nor one that has promised a later epoch", "a1 a2 a3 / a4", "a1 a2 a3 a4 /", { a4: "frozen" }, /hear a4$/],
  ["a silent voter may be removed", "a1 a2 a3 /", "a1 a2 /", { a3: "silent" }, null],
  [
    "another voter may not",
    "a1 a2 a3 /",
    "a1 a3 /",
    { a3: "silent" },
    /hear a3, so the voters a1, a3 would have no majority/,
  ],
  ["a voter that is recovering its disk does not count", "a1 a2 a3 /", "a1 a3 /", { a3: "recovering" }, /no majority/],
  [
    "the present voters need a majority too",
    "a1 a2 /",
    "a1 /",
    { a2: "silent" },
    /voters a1, a2 would have no majority/,
  ],
  [
    "the last granter of the lease stays",
    "a1 / b1 c1 c2",
    "a1 / b1 c2",
    { b1: "silent", c2: "silent" },
    /region lease/,
  ],
  ["two regions need no lease", "a1 / b1 c1", "a1 / c1", { b1: "silent", c1: "silent" }, null],
] as const)("MemberCheck: %s", ([, present, next, states, expected]) => {
  const { check, role } = probe(present, next, states);
  for (const hasTimedOut of [false, true]) {
    expect(check.findObjection(role, configurationOf(next), hasTimedOut)).toEqual(
      expected && expect.stringMatching(expected),
    );
  }
});

test("MemberCheck: without a lease, a lost datacenter is removed only after the timeout", () => {
  const { check, role } = probe("a1 / b1 b2 c1", "a1 / b2 c1", { b1: "silent", b2: "silent", c1: "silent" });
  const next = configurationOf("a1 / b2 c1");
  expect(check.findObjection(role, next, false)).toMatch(/region lease/);
  expect(check.findObjection(role, next, true)).toBeNull();
});

test.for([
  [{}, null],
  [{ c1: "silent" }, /does not hear c1, and every member must learn/],
] as const)("MemberCheck: the region lease changes only with every member (%j)", ([states, expected]) => {
  const { check, role } = probe("a1 / b1 c1", "", states);
  expect(check.findLeaseObjection(role, role.configuration)).toEqual(expected && expect.stringMatching(expected));
});
