import { createEpoch, createInstantMs, parseDatacenterId } from "@kvorum/base";
import { expect, test, vi } from "vitest";
import { LEADERLESS_PROBE_AFTER_MS, REGION_LEASE_ACQUIRE_MS_MAX } from "../limits.ts";
import type { ControlMessage } from "../ports/peer-transport.ts";
import { EpochCoordinator, type EpochView } from "./epoch-coordinator.ts";

const [SELF, SIBLING] = [parseDatacenterId("us-a"), parseDatacenterId("us-b")];
const [EU, ASIA] = [parseDatacenterId("eu-a"), parseDatacenterId("asia-a")];
const findRegion = (datacenter: string) => datacenter.split("-")[0];
const MEMBERS = [SELF, SIBLING, EU, ASIA].map((datacenter) => ({ datacenter, region: findRegion(datacenter) }));
const LEASE_MS = 10_000;
const START = createInstantMs(0);
const FOLLOWER = {
  isLeader: false,
  isLearner: false,
  leader: SIBLING,
  isLeaderless: false,
  isSound: true,
  isInItsEpoch: true,
  now: START,
} as EpochView;
const LEARNER = { ...FOLLOWER, isLearner: true };
const LEADER = { ...FOLLOWER, isLeader: true, leader: SELF };
const CLAIM = { kind: "epoch_claim", epoch: 2, claimId: 7 };
const LEASE_REQUEST = { kind: "lease_request", epoch: 1, requestId: 1, durationMs: LEASE_MS };

/** A replica in epoch 1, or with an empty disk. Its writes become durable at `flush`. */
function start({ isBlank = false } = {}) {
  const sent: ControlMessage[] = [];
  const roleChanges: object[] = [];
  const disk = Promise.withResolvers<void>();
  const log = {
    lastIndex: isBlank ? 0 : 10,
    hardState: { term: 0 },
    lineage: { epoch: isBlank ? 0 : 1, promised: null },
  };
  const writes: Promise<void>[] = [];
  const options = {
    self: SELF,
    membership: {
      region: "us",
      members: MEMBERS,
      peers: MEMBERS,
      configuration: { voters: [SELF, SIBLING], outgoing: [] as string[] },
      knowsItsEpoch: true,
      regionLeaseMs: LEASE_MS,
      findRegion,
    },
    announcements: { laterAt: null, heard: () => {}, take: vi.fn(), announceToVoters: vi.fn() },
    histories: { id: "history", removal: null, blankStartEnded: () => {} },
    log,
    serialLog: {
      append: (write: () => typeof log) => {
        writes.push(
          disk.promise.then(() => {
            log.lineage = write().lineage;
          }),
        );
        return writes.at(-1);
      },
    },
    transport: { send: (_: string, message: ControlMessage) => sent.push(message) },
    observer: { event: () => {} },
    mayBootstrap: true,
    now: START,
    want: (change: object) => roleChanges.push(change) > 0,
    onPersisted: () => {},
  };
  const epochs = new EpochCoordinator(options as never);
  return {
    ...options,
    epochs,
    sent,
    roleChanges,
    flush: async () => {
      disk.resolve();
      await Promise.all(writes);
    },
    /** @returns the kinds of the responses */
    receive: (message: object, view: EpochView, from = EU) => {
      epochs.receive(from, message as never, view);
      return sent.splice(0).map(({ kind }) => kind);
    },
  };
}

function startLeader() {
  const node = start();
  node.epochs.tick(LEADER);
  node.receive({ ...node.sent[0], kind: "lease_grant" }, LEADER);
  return node;
}

test("epoch coordinator: operations wait for a new leader's first lease, for a limited time", () => {
  const { epochs } = start();
  expect([epochs.mayServe(true, START), epochs.isAcquiring(START)]).toEqual([false, true]);
  epochs.tick(LEADER);
  expect([epochs.mayServe(true, START), epochs.isAcquiring(START)]).toEqual([false, true]);
  const now = createInstantMs(REGION_LEASE_ACQUIRE_MS_MAX);
  epochs.tick({ ...LEADER, now });
  expect([epochs.isAcquiring(now), startLeader().epochs.isAcquiring(START)]).toEqual([false, false]);
});

test.for<[string, (node: ReturnType<typeof start>) => unknown]>([
  ["begins to write a promise", ({ epochs }) => epochs.fence(EU)],
  ["hears of a later epoch", ({ announcements }) => Object.assign(announcements, { laterAt: EU })],
  ["hears of its removal", ({ histories }) => Object.assign(histories, { removal: { datacenter: EU } })],
  ["applies a shorter lease", ({ membership }) => Object.assign(membership, { regionLeaseMs: 1000 })],
  ["has been a follower", ({ epochs }) => epochs.tick(FOLLOWER)],
])("epoch coordinator: a leader with a valid lease stops serving when it %s", ([, change]) => {
  const node = startLeader();
  expect(node.epochs.mayServe(true, START)).toBe(true);
  change(node);
  expect(node.epochs.mayServe(true, START)).toBe(false);
});

test.for([
  ["a third region is added", { members: MEMBERS.slice(0, 3) }],
  ["the lease is turned on", { regionLeaseMs: 0 }],
] as const)("epoch coordinator: a leader needs a lease as soon as %s", ([, before]) => {
  const { epochs, membership, sent, receive } = start();
  Object.assign(membership, before);
  epochs.tick(LEADER);
  expect([epochs.mayServe(true, START), epochs.excludesLaterEpochs]).toEqual([true, false]);
  Object.assign(membership, { members: MEMBERS, regionLeaseMs: LEASE_MS });
  expect([epochs.mayServe(true, START), epochs.excludesLaterEpochs]).toEqual([false, true]);
  epochs.tick(LEADER);
  receive({ ...sent[0], kind: "lease_grant" }, LEADER);
  expect(epochs.mayServe(true, START)).toBe(true);
});

test("epoch coordinator: a leader is fenced for long only some time after it last had the lease", () => {
  const { epochs } = startLeader();
  const heldAtMs = LEASE_MS - 1000;
  const states = [heldAtMs, LEASE_MS, heldAtMs + LEADERLESS_PROBE_AFTER_MS].map(createInstantMs).map((now) => {
    epochs.tick({ ...LEADER, now });
    return [epochs.mayServe(true, now), epochs.isFencedForLong(now)];
  });
  expect(states).toEqual([
    [true, false],
    [false, false],
    [false, true],
  ]);
  expect(start().epochs.isFencedForLong(START)).toBe(false);
});

test.for([
  ["a learner", true, LEARNER],
  ["a voter that has long had no leader", true, { ...FOLLOWER, leader: null, isLeaderless: true }],
  ["a voter whose leader is in another region", true, { ...FOLLOWER, leader: ASIA }],
  ["a voter in its leader's region", false, FOLLOWER],
  ["a voter during an election", false, { ...FOLLOWER, leader: null }],
  ["a learner with damaged data", false, { ...LEARNER, isSound: false }],
] as const)("epoch coordinator: %s promises an epoch: %s", ([, isPromised, view]) => {
  const { epochs, receive } = start();
  expect(receive({ ...CLAIM, epoch: 0 }, view)).toEqual(view.isSound ? ["epoch_refused"] : []);
  receive(CLAIM, view);
  expect(epochs.isFrozen).toBe(isPromised);
});

test("epoch coordinator: a promise ends grants at once, and is sent once it is durable and the voter is a learner", async () => {
  const { receive, flush, roleChanges } = start();
  const voter = { ...FOLLOWER, leader: ASIA };
  expect(receive(LEASE_REQUEST, voter)).toEqual(["lease_grant"]);
  expect([CLAIM, CLAIM, LEASE_REQUEST].flatMap((message) => receive(message, voter))).toEqual([]);
  expect(receive(CLAIM, LEARNER, ASIA)).toEqual([]);
  await flush();
  expect([receive(CLAIM, voter), roleChanges]).toEqual([[], [{ kind: "learn" }]]);
  expect([receive(CLAIM, LEARNER), receive(CLAIM, LEARNER, ASIA)]).toEqual([["epoch_promise"], ["epoch_refused"]]);
});

test("epoch coordinator: no lease is granted outside the replica's epoch", () => {
  const { receive, log } = start();
  expect(receive(LEASE_REQUEST, { ...LEARNER, isInItsEpoch: false })).toEqual([]);
  log.lineage.epoch = 2;
  expect(receive(LEASE_REQUEST, LEARNER)).toEqual([]);
});

test.for([
  ["the claimant alone", EU, [EU]],
  ["no peer, after its own claim has failed", SELF, []],
] as const)(
  "epoch coordinator: until a promised epoch begins, entries come from %s",
  async ([, claimant, expected]) => {
    const { epochs, flush, log } = start();
    const sourcesIn = (epoch: number) => [EU, ASIA].filter((source) => epochs.mayTakeFrom(source, createEpoch(epoch)));
    expect([sourcesIn(0), sourcesIn(1), epochs.fence(claimant)]).toEqual([[], [EU, ASIA], false]);
    await flush();
    expect([sourcesIn(1), epochs.fence(claimant)]).toEqual([expected, true]);
    log.lineage.epoch = 2;
    expect(sourcesIn(2)).toEqual([EU, ASIA]);
  },
);

test("epoch coordinator: a claimant takes no entries while it waits for promises, and refuses a second claim", async () => {
  const { epochs } = start();
  const request = { voters: [SELF], isPrimaryDown: false };
  void epochs.begin(request, START);
  expect(epochs.mayTakeFrom(EU, createEpoch(1))).toBe(false);
  await expect(epochs.begin(request, START)).rejects.toMatchObject({ code: "change_in_flight" });
});

test("epoch coordinator: a wiped voter promises nothing, recovers its promise, and becomes a learner", async () => {
  const { epochs, receive, flush, roleChanges } = start({ isBlank: true });
  receive(CLAIM, LEARNER);
  expect(epochs.isFrozen).toBe(false);
  for (const from of [EU, ASIA]) {
    receive({ kind: "epoch_refused", epoch: 0, claimId: 0, promised: 2, lastIndex: 10 }, FOLLOWER, from);
  }
  epochs.tick(FOLLOWER);
  expect(receive(LEASE_REQUEST, LEARNER)).not.toContain("lease_grant");
  await flush();
  expect([epochs.epochMin, roleChanges]).toEqual([2, [{ kind: "learn" }]]);
});

test("epoch coordinator: an empty replica that has joined a history bootstraps no cluster, and takes no announcement", () => {
  const { epochs, receive, announcements } = start({ isBlank: true });
  for (const from of [SIBLING, EU, ASIA]) {
    receive({ kind: "epoch_refused", epoch: 0, claimId: 0, promised: 0, lastIndex: 0 }, FOLLOWER, from);
  }
  epochs.tick(FOLLOWER);
  receive({ kind: "epoch_notice" }, FOLLOWER);
  expect([epochs.isStartingBlank, announcements.take.mock.calls]).toEqual([true, []]);
});

test.for([[[]], [[ASIA]]] as const)(
  "epoch coordinator: a claim begins its epoch once, and reports the outgoing voters %j",
  async ([outgoing]) => {
    const { epochs, receive, roleChanges, log, membership, announcements } = start();
    membership.configuration.outgoing = [...outgoing];
    const begun = epochs.begin({ voters: [SELF], isPrimaryDown: false }, START);
    for (const response of [
      { kind: "epoch_refused", promised: 1 },
      { kind: "epoch_promise", epoch: 2, leaseRemainingMs: 0 },
    ]) {
      for (const { datacenter } of MEMBERS) {
        receive({ ...response, claimId: 0 }, LEARNER, datacenter);
      }
    }
    epochs.tick(LEARNER);
    epochs.roleChanged(START);
    epochs.tick(LEARNER);
    expect([roleChanges, announcements.announceToVoters.mock.calls]).toEqual([
      [{ kind: "begin", epoch: 2, voters: [SELF] }],
      [],
    ]);
    log.lineage.epoch = 2;
    epochs.roleChanged(START);
    expect((await begun).ended).toEqual({
      epoch: 1,
      voters: [SELF, SIBLING, ...outgoing],
      wereVotersChanging: outgoing.length > 0,
    });
  },
);
