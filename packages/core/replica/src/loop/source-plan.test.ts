import { parseDatacenterId } from "@kvorum/base";
import { expect, test } from "vitest";
import { SourcePlan, type SourcePlanOptions } from "./source-plan.ts";

const [A, B] = [parseDatacenterId("a"), parseDatacenterId("b")];
const SIBLINGS = ["relay", "self", "later"];
const EPOCH_1 = { by: "far", epoch: 1, voters: ["later"] };

const peersOf = (...names: readonly string[]) => names.map((datacenter) => ({ datacenter }));

/** The second of three learners in a region. `a` and `b` are the voters, and `far` is a learner of a third region. */
function createPlan() {
  const options = {
    self: "self",
    membership: {
      siblings: SIBLINGS,
      peers: peersOf("a", "b", "far", ...SIBLINGS),
      configuration: { voters: ["a", "b"] },
      lineage: [{ epoch: 0 }],
    },
    epochs: { sourceBound: null },
    leaderless: { removalSource: null },
    announcements: { lastAnnounced: null, peerInLaterEpoch: null },
  };
  const plan = new SourcePlan(options as unknown as SourcePlanOptions);
  /** Changes one input at a time. The plan has cached a list before each change. */
  const listAfter = (changes: object) => {
    for (const [name, value] of Object.entries(changes)) {
      plan.list(A);
      const parts = [options.membership, options.epochs, options.leaderless, options.announcements];
      Object.assign(parts.find((part) => name in part) ?? {}, { [name]: value });
    }
    return plan.list(A);
  };
  return { plan, listAfter };
}

test("SourcePlan: a learner prefers its relay, then the leader, the other voters and anything else", () => {
  expect(createPlan().plan.list(B)).toEqual({
    byPreference: ["relay", "b", "a", "far", "later"],
    voters: ["a", "b"],
    siblings: SIBLINGS,
    relays: ["relay"],
    laterSiblings: ["later"],
  });
});

test("SourcePlan: the list is reused until the leader changes", () => {
  const { plan } = createPlan();
  expect(plan.list(A)).toBe(plan.list(A));
  expect([A, B, null].map((leader) => plan.list(leader).byPreference[1])).toEqual(["a", "b", "a"]);
});

test.for([
  ["a new peer", { peers: peersOf("a", "b", "new") }, "relay a b new"],
  ["new voters", { configuration: { voters: ["far"] } }, "relay far a b later"],
  ["the announcer of an epoch that the log lacks", { lastAnnounced: EPOCH_1 }, "far relay a later b"],
  ["the arrival of that epoch", { lastAnnounced: EPOCH_1, lineage: [{ epoch: 1 }] }, "relay a later b far"],
  [
    "a peer that reports a removal, before an announcer",
    { lastAnnounced: EPOCH_1, removalSource: "b" },
    "b relay a later far",
  ],
  ["a peer in a later epoch, before both", { removalSource: "b", peerInLaterEpoch: "far" }, "far relay a b later"],
  ["no announcement of its own", { lastAnnounced: { ...EPOCH_1, by: "self" } }, "relay a later b far"],
  ["a promise, before anything else", { peerInLaterEpoch: "b", sourceBound: { source: "far" } }, "far"],
] as const)("SourcePlan: the order follows %s", ([, changes, order]) => {
  expect(createPlan().listAfter(changes).byPreference.join(" ")).toBe(order);
});

test.for([
  ["sender", { by: "b" }, "b relay a later far"],
  ["voters", { voters: ["b"] }, "far relay a b later"],
  ["epoch", { epoch: 0 }, "relay a later b far"],
] as const)("SourcePlan: the order follows an announcement that differs only in its %s", ([, change, order]) => {
  const { listAfter } = createPlan();
  listAfter({ lastAnnounced: EPOCH_1 });
  expect(listAfter({ lastAnnounced: { ...EPOCH_1, ...change } }).byPreference.join(" ")).toBe(order);
});

test("SourcePlan: a promise may leave the learner without a source", () => {
  expect(createPlan().listAfter({ sourceBound: { source: null } }).byPreference).toEqual([]);
});

test.for([{ sourceBound: { source: "far" } }, { peerInLaterEpoch: "far" }])(
  "SourcePlan: with %j, that source counts as a voter, and the region's relay order is suspended",
  (changes) => {
    const expected = { voters: ["a", "b", "far"], siblings: SIBLINGS, relays: [], laterSiblings: [] };
    expect(createPlan().listAfter(changes)).toMatchObject(expected);
  },
);
