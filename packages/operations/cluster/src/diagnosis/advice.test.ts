// The advice that a user gets when the cluster cannot currently serve a request.
import { type DatacenterId, mustExist, parseDatacenterId, parseRegion } from "@kvorum/base";
import { findPreset, type LinkChange, learnersOf, votersOf } from "@kvorum/wan";
import { expect, test } from "vitest";
import type { ClusterStatus, DatacenterStatus } from "../cluster.ts";
import { nodeStatus } from "../testing/node-status.ts";
import { type Caller, clusterAdvice, obstacleError } from "./advice.ts";
import { obstacleTo } from "./obstacle.ts";
import { clusterFlagOf, type Situation } from "./situation.ts";

const TOPOLOGY = mustExist(findPreset("deploy"), "the preset");
const [VIRGINIA, SINGAPORE] = [parseRegion("us-east4"), parseRegion("asia-southeast1")];
const LEADER = parseDatacenterId("us-east4-c");

interface Setup {
  readonly killed?: readonly string[];
  readonly paused?: readonly string[];
  readonly cut?: readonly LinkChange[];
  /** The leader's lease has run out. */
  readonly isLeaseLost?: boolean;
  readonly cluster?: string;
  readonly isOnHosts?: boolean;
  readonly startCommand?: string | null;
}

function situationOf({
  killed = [],
  paused = [],
  cut = [],
  isLeaseLost = false,
  cluster,
  isOnHosts = false,
  startCommand = null,
}: Setup): Situation {
  const voters = votersOf(TOPOLOGY);
  const configuration = { voters, outgoing: [], learners: learnersOf(TOPOLOGY) };
  const members = TOPOLOGY.regions.flatMap(({ region, datacenters }) =>
    datacenters.map((datacenter) => ({ datacenter, region })),
  );
  const datacenters = TOPOLOGY.regions.flatMap(({ region, datacenters: names }) =>
    names.map((datacenter): DatacenterStatus => {
      const process = killed.includes(datacenter) ? "gone" : paused.includes(datacenter) ? "paused" : "running";
      const lease = datacenter === LEADER ? { held: !isLeaseLost, expiresInMs: 0 } : null;
      const role = datacenter === LEADER ? "leader" : "learner";
      const status = nodeStatus({ datacenter, region, lease, role, members, configuration, primaryRegion: VIRGINIA });
      const node = process === "running" ? status : null;
      return {
        datacenter,
        region,
        pid: 1,
        process: isOnHosts ? "running" : process,
        node,
        lagEntries: 0,
        learner: !voters.includes(datacenter),
      };
    }),
  );
  return {
    topology: TOPOLOGY,
    status: statusOf(datacenters, voters),
    changes: cut,
    needsPrimaryDown: false,
    isOnHosts,
    startCommand,
    clusterFlag: clusterFlagOf(cluster),
  };
}

function statusOf(datacenters: readonly DatacenterStatus[], voters: readonly DatacenterId[]): ClusterStatus {
  const isLed = datacenters.some(({ datacenter, node }) => datacenter === LEADER && node !== null);
  return {
    leader: isLed ? LEADER : null,
    term: 2,
    epoch: 0,
    primaryRegion: VIRGINIA,
    configuration: { voters, outgoing: [], learners: [] },
    rpoExposure: [],
    datacenters,
  };
}

function cutOff(place: string): LinkChange {
  return { from: place, to: null, bothWays: true, partitioned: true };
}

/** What the command prints; null if there is no obstacle. */
function answer(setup: Setup, { region, wants }: Caller): string | null {
  const situation = situationOf(setup);
  const obstacle = obstacleTo({ region, isForecast: true }, situation);
  if (obstacle === null) {
    return null;
  }
  const { message, remedy } = obstacleError(obstacle, { region, wants }, situation);
  return `${message}\n${remedy}`;
}

const OR_FAIL_OVER = "or fail over, and lose the writes that were not yet replicated: kvorum failover";
const VIRGINIA_DEAD = { killed: ["us-east4-a", "us-east4-b", "us-east4-c"] };

test("obstacle: none in a healthy cluster, or in one that has lost a voter or a learner", () => {
  for (const killed of [[], ["us-east4-a"], ["asia-southeast1-a", "asia-southeast1-b"]]) {
    expect(answer({ killed }, { region: SINGAPORE, wants: "write" })).toBeNull();
  }
});

test("get while the primary region is down: says where eventual reads work, and how to restore writes", () => {
  expect(answer(VIRGINIA_DEAD, { region: VIRGINIA, wants: "read" })).toBe(
    "us-east4 is down\n" +
      "eventual reads work: --region europe-west3 --consistency eventual\n" +
      "to write again: kvorum fault restart us-east4\n" +
      `${OR_FAIL_OVER} --to europe-west3 --force`,
  );
});

test("set while the primary region is dead: nothing about reads, and the cluster that was named", () => {
  expect(answer({ ...VIRGINIA_DEAD, cluster: "my data" }, { region: SINGAPORE, wants: "write" })).toBe(
    "us-east4 is down\n" +
      "to write again: kvorum fault restart us-east4 --cluster 'my data'\n" +
      `${OR_FAIL_OVER} --to europe-west3 --force --cluster 'my data'`,
  );
});

test("get while no node runs: advises restarting the whole primary region", () => {
  const killed = TOPOLOGY.regions.flatMap(({ datacenters }) => datacenters);
  expect(answer({ killed }, { region: VIRGINIA, wants: "read" })).toBe(
    "us-east4 is down\nto write again: kvorum fault restart us-east4",
  );
});

test("get while no container runs: how to start them all", () => {
  const killed = TOPOLOGY.regions.flatMap(({ datacenters }) => datacenters);
  const startCommand = "docker compose up -d --wait";
  expect(answer({ killed, startCommand }, { region: VIRGINIA, wants: "read" })).toBe(
    "us-east4 is down\nto start the cluster: docker compose up -d --wait",
  );
  expect(answer({ ...VIRGINIA_DEAD, startCommand }, { region: VIRGINIA, wants: "write" })).toContain("kvorum failover");
});

test("two voters of three are killed or paused: names them, and the command that restores one", () => {
  const caller = { region: SINGAPORE, wants: "read" } as const;
  expect(answer({ killed: ["us-east4-a", "us-east4-b"] }, caller)).toBe(
    "us-east4 has no leader: us-east4-a, us-east4-b are down\n" +
      "to read the local replica: --consistency eventual\n" +
      "to write again: kvorum fault restart us-east4-a",
  );
  expect(answer({ paused: ["us-east4-a", "us-east4-b"] }, caller)).toContain("kvorum fault resume us-east4-a");
});

test("a strong read from a partitioned region: names the leader, the local replica, and the heal command", () => {
  expect(answer({ cut: [cutOff(SINGAPORE)] }, { region: SINGAPORE, wants: "read" })).toBe(
    "asia-southeast1 cannot reach the leader (us-east4-c)\n" +
      "to read the local replica: --consistency eventual\n" +
      "to heal the links: kvorum fault heal",
  );
  expect(answer({ cut: [cutOff(SINGAPORE)] }, { region: VIRGINIA, wants: "read" })).toBeNull();
});

test("obstacle: a region partitioned only from the primary writes through the third region", () => {
  const cut = [{ from: SINGAPORE, to: VIRGINIA, bothWays: true, partitioned: true }];
  expect(answer({ cut }, { region: SINGAPORE, wants: "write" })).toBeNull();
});

test("the primary region is cut off: it serves until its lease has run out, then another one may take over", () => {
  const cut = [cutOff(VIRGINIA)];
  const caller = { region: VIRGINIA, wants: "write" } as const;
  expect(answer({ cut }, caller)).toBeNull();
  expect(answer({ cut, isLeaseLost: true }, caller)).toBe(
    "us-east4 cannot reach a majority of regions, so us-east4-c rejects writes\n" +
      "to heal the links: kvorum fault heal\n" +
      `${OR_FAIL_OVER} --to europe-west3 --force`,
  );
});

test("status in a partition: names the partitioned region, the nodes that are down, and the command that fixes it", () => {
  expect(clusterAdvice(situationOf({}))).toEqual([]);
  expect(clusterAdvice(situationOf({ cut: [cutOff(SINGAPORE)] }))).toEqual([
    "asia-southeast1 is cut off (kvorum fault heal)",
  ]);
  expect(clusterAdvice(situationOf({ cut: [cutOff(VIRGINIA)] }))).toEqual(["us-east4 is cut off (kvorum fault heal)"]);
  expect(clusterAdvice(situationOf({ killed: ["us-east4-a"], paused: ["europe-west3-a"] }))).toEqual([
    "still down: us-east4-a (kvorum fault restart us-east4-a)",
    "still paused: europe-west3-a (kvorum fault resume europe-west3-a)",
  ]);
  expect(clusterAdvice(situationOf(VIRGINIA_DEAD))[0]).toBe("us-east4 is down");
});

test("status and errors name injected faults that are not the obstacle, and may outlast its remedy", () => {
  const loss = { from: VIRGINIA, to: SINGAPORE, bothWays: true, lossPercent: 100 };
  expect(clusterAdvice(situationOf({ cut: [loss] }))).toEqual([
    "injected faults: the links between us-east4 and asia-southeast1 (kvorum fault heal)",
  ]);
  const situation = situationOf({ ...VIRGINIA_DEAD, cut: [cutOff(VIRGINIA)] });
  const obstacle = mustExist(obstacleTo({ region: VIRGINIA, isForecast: true }, situation) ?? undefined, "an obstacle");
  const line = "injected faults: the links between us-east4 and everyone else (kvorum fault heal)";
  expect(obstacleError(obstacle, { region: VIRGINIA, wants: "write" }, situation).remedy).toContain(line);
  expect(clusterAdvice(situation).at(-1)).toBe(line);
});

test("status without a leader: does not call a paused voter down", () => {
  expect(clusterAdvice(situationOf({ killed: ["us-east4-a"], paused: ["us-east4-b"] }))[0]).toBe(
    "us-east4 has no leader: us-east4-a, us-east4-b are down or paused",
  );
});

test("status with an isolated datacenter: names it, unless its whole region is cut off", () => {
  expect(clusterAdvice(situationOf({ cut: ["us-east4-a", "asia-southeast1-b", SINGAPORE].map(cutOff) }))).toEqual([
    "asia-southeast1 is cut off (kvorum fault heal)",
    "us-east4-a is cut off (kvorum fault heal)",
  ]);
});

test("status with two regions of three lost: advises what will be accepted, and on which condition", () => {
  const [virginia = [], europe = [], singapore = []] = TOPOLOGY.regions.map(({ datacenters }) => datacenters);
  const adviceFor = (setup: Setup) => clusterAdvice(situationOf(setup)).at(-1);
  const remove = (lost: readonly string[]) => `kvorum datacenter remove NAME --force for each of ${lost.join(", ")}`;

  const learners = [...europe, ...singapore];
  expect(adviceFor({ killed: learners, isLeaseLost: true, isOnHosts: true })).toContain(
    `if they are certainly down and stay down, run ${remove(learners)}`,
  );
  const killed = [...virginia, ...singapore];
  expect(adviceFor({ killed, isOnHosts: true })).toContain(
    `Then run kvorum failover --to europe-west3 --force --primary-down, and then run ${remove(killed)}`,
  );
  expect(adviceFor({ killed })).toBe("to write again: kvorum fault restart us-east4");
});

test("advice: local processes that run but are slow to respond are not down, and need no failover", () => {
  const silent = situationOf({ paused: votersOf(TOPOLOGY), isOnHosts: true });
  expect(clusterAdvice({ ...silent, isOnHosts: false })).toEqual([
    "us-east4 is not responding",
    "the processes run, and the machine may be overloaded: try again, or run kvorum doctor",
  ]);
});

test("advice: hosts of most voters may not return, so there is a remedy without them", () => {
  const [, , rebuild, failover] = clusterAdvice(situationOf({ killed: ["us-east4-b", LEADER], isOnHosts: true }));
  expect(rebuild).toContain("start them on empty ones");
  expect(failover).toMatch(/kvorum failover --to europe-west3 --force$/);
});

test("advice: without two complete regions, a failover needs --primary-down, and says what to verify and what is lost", () => {
  const killed = [...votersOf(TOPOLOGY), "europe-west3-b"];
  expect(clusterAdvice(situationOf({ killed })).at(-1)).toBe(
    `or, if they are lost: first verify that ${killed.join(", ")} are down and stay down, or two leaders may acknowledge writes. ` +
      `Writes that only ${killed.join(", ")} received are lost. Then run kvorum failover --to asia-southeast1 --force --primary-down`,
  );
});

test("advice: without a majority of any region, only hosts get the advice to restore a backup", () => {
  const killed = [...votersOf(TOPOLOGY), "europe-west3-b", "asia-southeast1-b"];
  expect(clusterAdvice(situationOf({ killed, isOnHosts: true, cluster: "ours.json" })).at(-1)).toMatch(
    /kvorum backup last-copy.backup --datacenter europe-west3-a --cluster ours.json.*kvorum restore last-copy.backup --data restored --cluster ours.json/,
  );
  expect(clusterAdvice(situationOf({ killed })).at(-1)).toBe("to write again: kvorum fault restart us-east4");
});
