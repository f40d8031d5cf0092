// The coordinator in states that the scripts in testdata cannot set up, or in which another rule hides the one under test.
import { setImmediate } from "node:timers/promises";
import {
  createEpoch,
  createInstantMs,
  createLogIndex,
  type DatacenterId,
  parseDatacenterId,
  parseRegion,
} from "@kvorum/base";
import type { Configuration } from "@kvorum/raft";
import { expect, test, vi } from "vitest";
import type { Removal } from "../history/history.ts";
import { REGION_LEASE_ACQUIRE_MS_MAX } from "../limits.ts";
import { SerialLog } from "../log/serial-log.ts";
import { SILENT_OBSERVER } from "../observer.ts";
import type { RoleChange } from "../roles/roles.ts";
import { ScriptDisk } from "../testing/script-disk.ts";
import { SentMessages } from "../testing/sent-messages.ts";
import { PROBE_EPOCH } from "./epoch-claim.ts";
import { EpochCoordinator, type EpochCoordinatorOptions, type EpochView } from "./epoch-coordinator.ts";

type Message = Parameters<EpochCoordinator["receive"]>[1];
type Fake<Part> = { -readonly [Key in keyof Part]: Part[Key] };

const [SELF, SIBLING] = [parseDatacenterId("us-a"), parseDatacenterId("us-b")];
const [EU, ASIA] = [parseDatacenterId("eu-a"), parseDatacenterId("asia-a")];
const findRegion = (datacenter: DatacenterId) => parseRegion(datacenter.split("-")[0] ?? "");
const MEMBERS = [SELF, SIBLING, EU, ASIA].map((datacenter) => ({ datacenter, region: findRegion(datacenter) }));
const CONFIGURATION: Configuration = { voters: [SELF, SIBLING], outgoing: [], learners: [EU, ASIA] };
const REMOVAL: Removal = { datacenter: EU, epoch: 1, index: 10 };
const [EPOCH, NEXT_EPOCH] = [createEpoch(1), createEpoch(2)];
const LAST_INDEX = createLogIndex(10);
const LEASE_MS = 10_000;
const START = createInstantMs(0);
const FOLLOWER: EpochView = {
  isLeader: false,
  isLearner: false,
  leader: SIBLING,
  isLeaderless: false,
  isSound: true,
  isInItsEpoch: true,
  appliedIndex: LAST_INDEX,
  durableIndex: LAST_INDEX,
  durableEpoch: EPOCH,
  now: START,
};
const LEARNER: EpochView = { ...FOLLOWER, isLearner: true };
const LEADER: EpochView = { ...FOLLOWER, isLeader: true, leader: SELF };
const CLAIM = { kind: "epoch_claim", epoch: NEXT_EPOCH, claimId: 7 } satisfies Message;
const LEASE_REQUEST: Message = { kind: "lease_request", epoch: EPOCH, requestId: 1, durationMs: LEASE_MS };

/** The response to a probe at START, or to the query of a blank start. */
function probeResponse(promised: number, lastIndex: number): Message {
  const position = { promised: createEpoch(promised), lastIndex: createLogIndex(lastIndex) };
  return { kind: "epoch_refused", epoch: PROBE_EPOCH, claimId: 0, ...position };
}

/** A replica in epoch 1, or with an empty disk. Its writes become durable at `flush`. */
function start({ isBlank = false } = {}) {
  const log = new ScriptDisk();
  const joinEpoch = (epoch: number): void => {
    log.lineage = { ...log.lineage, epoch: createEpoch(epoch) };
  };
  joinEpoch(isBlank ? 0 : EPOCH);
  const serialLog = new SerialLog(log);
  const transport = new SentMessages();
  const roleChanges: RoleChange[] = [];
  const membership: Fake<EpochCoordinatorOptions["membership"]> = {
    region: findRegion(SELF),
    members: MEMBERS,
    peers: MEMBERS,
    configuration: CONFIGURATION,
    knowsItsEpoch: true,
    regionLeaseMs: LEASE_MS,
    findRegion,
  };
  const announcements: Fake<EpochCoordinatorOptions["announcements"]> = {
    peerInLaterEpoch: null,
    lastAnnounced: null,
    heard: () => {},
    take: vi.fn(),
    announceToVoters: vi.fn(),
  };
  const histories: Fake<NonNullable<EpochCoordinatorOptions["histories"]>> = {
    id: "history",
    removal: null,
    blankStartEnded: () => {},
  };
  const epochs = new EpochCoordinator({
    self: SELF,
    membership,
    announcements,
    histories,
    log,
    serialLog,
    transport,
    observer: SILENT_OBSERVER,
    mayBootstrap: true,
    now: START,
    want: (change) => roleChanges.push(change) > 0,
    onPersisted: () => {},
    onFatal: (error) => expect.unreachable(String(error)),
  });
  return {
    epochs,
    membership,
    announcements,
    histories,
    roleChanges,
    joinEpoch,
    flush: async () => {
      log.flush();
      await setImmediate();
    },
    /** @returns the kinds of the responses */
    receive: (message: Message, view: EpochView, from = EU) => {
      transport.take();
      epochs.receive(from, message, view);
      return transport.take().map((sent) => sent.message.kind);
    },
    acquireLease: () => {
      epochs.tick(LEADER);
      for (const { epoch, requestId } of transport.takeKind("lease_request")) {
        epochs.receive(EU, { kind: "lease_grant", epoch, requestId }, LEADER);
      }
    },
  };
}

type Node = ReturnType<typeof start>;

test("epoch coordinator: operations wait for a new leader's first lease, for a limited time", () => {
  const { epochs } = start();
  expect(epochs.isAcquiring(START)).toBe(true);
  expect(epochs.mayServe(true, START)).toBe(false);
  epochs.tick(LEADER);
  expect(epochs.isAcquiring(START)).toBe(true);
  const now = createInstantMs(REGION_LEASE_ACQUIRE_MS_MAX);
  epochs.tick({ ...LEADER, now });
  expect(epochs.isAcquiring(now)).toBe(false);
});

test("epoch coordinator: operations stop waiting once the lease is granted", () => {
  const { epochs, acquireLease } = start();
  acquireLease();
  expect(epochs.isAcquiring(START)).toBe(false);
});

test.for<[string, (node: Node) => unknown]>([
  ["begins to write a promise", ({ epochs }) => epochs.fence(EU)],
  ["hears of a later epoch", ({ announcements }) => (announcements.peerInLaterEpoch = EU)],
  ["hears of its removal", ({ histories }) => (histories.removal = REMOVAL)],
  ["applies a shorter lease", ({ membership }) => (membership.regionLeaseMs = 1000)],
  ["has been a follower", ({ epochs }) => epochs.tick(FOLLOWER)],
])("epoch coordinator: a leader with a valid lease stops serving when it %s", ([, change]) => {
  const node = start();
  node.acquireLease();
  expect(node.epochs.mayServe(true, START)).toBe(true);
  change(node);
  expect(node.epochs.mayServe(true, START)).toBe(false);
});

test.for<[string, Partial<Node["membership"]>]>([
  ["a third region is added", { members: MEMBERS.slice(0, 3) }],
  ["the lease is turned on", { regionLeaseMs: 0 }],
])("epoch coordinator: a leader needs a lease as soon as %s", ([, before]) => {
  const { epochs, membership, acquireLease } = start();
  Object.assign(membership, before);
  epochs.tick(LEADER);
  expect(epochs.mayServe(true, START)).toBe(true);
  expect(epochs.excludesLaterEpochs).toBe(false);
  membership.members = MEMBERS;
  membership.regionLeaseMs = LEASE_MS;
  expect(epochs.mayServe(true, START)).toBe(false);
  expect(epochs.excludesLaterEpochs).toBe(true);
  acquireLease();
  expect(epochs.mayServe(true, START)).toBe(true);
});

test.for<[string, boolean, EpochView]>([
  ["a learner", true, LEARNER],
  ["a voter that has long had no leader", true, { ...FOLLOWER, leader: null, isLeaderless: true }],
  ["a voter whose leader is in another region", true, { ...FOLLOWER, leader: ASIA }],
  ["a voter in its leader's region", false, FOLLOWER],
  ["a voter during an election", false, { ...FOLLOWER, leader: null }],
  ["a learner with damaged data", false, { ...LEARNER, isSound: false }],
])("epoch coordinator: %s promises an epoch: %s", ([, isPromised, view]) => {
  const { epochs, receive } = start();
  expect(receive({ ...CLAIM, epoch: PROBE_EPOCH }, view)).toEqual(view.isSound ? ["epoch_refused"] : []);
  receive(CLAIM, view);
  expect(epochs.isFrozen).toBe(isPromised);
});

test("epoch coordinator: a promise ends grants, even if the view does not show it yet", () => {
  const { receive } = start();
  expect(receive(LEASE_REQUEST, LEARNER)).toEqual(["lease_grant"]);
  receive(CLAIM, LEARNER);
  expect(receive(LEASE_REQUEST, LEARNER)).toEqual([]);
});

test("epoch coordinator: a recovered promise ends grants, even if the view does not show it yet", () => {
  const { epochs, receive } = start({ isBlank: true });
  for (const from of [EU, ASIA]) {
    receive(probeResponse(NEXT_EPOCH, LAST_INDEX), FOLLOWER, from);
  }
  epochs.tick(FOLLOWER);
  expect(receive(LEASE_REQUEST, LEARNER)).toEqual([]);
});

test("epoch coordinator: no lease is granted outside the replica's epoch", () => {
  const { receive, joinEpoch } = start();
  expect(receive(LEASE_REQUEST, { ...LEARNER, isInItsEpoch: false })).toEqual([]);
  joinEpoch(NEXT_EPOCH);
  expect(receive(LEASE_REQUEST, LEARNER)).toEqual([]);
});

test("epoch coordinator: a fence is reported once it is durable, and binds the replica to the claimant until the next epoch", async () => {
  const { epochs, flush, joinEpoch } = start();
  const sourcesIn = (epoch: number) => [EU, ASIA].filter((source) => epochs.mayTakeFrom(source, createEpoch(epoch)));
  expect(sourcesIn(0)).toEqual([]);
  expect(sourcesIn(EPOCH)).toEqual([EU, ASIA]);
  expect(epochs.fence(EU)).toBe(false);
  await flush();
  expect(epochs.fence(EU)).toBe(true);
  expect(epochs.epochMin).toBe(NEXT_EPOCH);
  expect(sourcesIn(EPOCH)).toEqual([EU]);
  joinEpoch(NEXT_EPOCH);
  expect(sourcesIn(NEXT_EPOCH)).toEqual([EU, ASIA]);
});

test("epoch coordinator: an empty replica that has joined a history bootstraps no cluster, and takes no announcement", () => {
  const { epochs, receive, announcements } = start({ isBlank: true });
  for (const from of [SIBLING, EU, ASIA]) {
    receive(probeResponse(0, 0), FOLLOWER, from);
  }
  epochs.tick(FOLLOWER);
  receive({ kind: "epoch_notice", lineage: [{ epoch: EPOCH, startIndex: LAST_INDEX }], voters: [EU] }, FOLLOWER);
  expect(epochs.isStartingBlank).toBe(true);
  expect(announcements.take).not.toHaveBeenCalled();
});

test.for<[readonly DatacenterId[]]>([[[]], [[ASIA]]])(
  "epoch coordinator: a claim begins its epoch once, and reports the outgoing voters %j",
  async ([outgoing]) => {
    const { epochs, receive, roleChanges, joinEpoch, membership, announcements } = start();
    membership.configuration = { ...CONFIGURATION, outgoing };
    const begun = epochs.begin({ voters: [SELF], isPrimaryDown: false }, START);
    const promise: Message = {
      kind: "epoch_promise",
      epoch: NEXT_EPOCH,
      claimId: 0,
      logEpoch: EPOCH,
      lastIndex: LAST_INDEX,
      leaseRemainingMs: 0,
    };
    for (const response of [probeResponse(EPOCH, LAST_INDEX), promise]) {
      for (const { datacenter } of MEMBERS) {
        receive(response, LEARNER, datacenter);
      }
    }
    epochs.tick(LEARNER);
    epochs.roleChanged(START);
    epochs.tick(LEARNER);
    expect(roleChanges).toEqual([{ kind: "begin", epoch: NEXT_EPOCH, voters: [SELF] }]);
    expect(announcements.announceToVoters).not.toHaveBeenCalled();
    joinEpoch(NEXT_EPOCH);
    epochs.roleChanged(START);
    expect((await begun).ended).toEqual({
      epoch: EPOCH,
      voters: [SELF, SIBLING, ...outgoing],
      wereVotersChanging: outgoing.length > 0,
    });
  },
);
