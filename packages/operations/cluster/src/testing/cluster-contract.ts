// Contract tests for every Cluster implementation. They run in sequence on one cluster, and each leaves it healthy.
import { type DatacenterId, mustExist, type Region } from "@kvorum/base";
import { datacentersOf } from "@kvorum/wan";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { Cluster, ClusterKv, ClusterStatus } from "../cluster.ts";
import { datacentersIn } from "../faults/targets.ts";
import { awaitCaughtUp } from "../operator/await-caught-up.ts";

export interface ContractOptions {
  /** Three voters in the primary region, and learners in others. The emulated WAN is on. */
  readonly open: () => Promise<Cluster>;
  /** Whether processes can be stopped and started from here. */
  readonly hasProcesses: boolean;
  /** Vitest tags of all its tests. */
  readonly tags?: readonly string[];
}

export function testCluster(name: string, { open, hasProcesses, tags = [] }: ContractOptions): void {
  // A describe block, so that the cluster runs only for its own tests.
  describe(name, { tags: [...tags] }, () => {
    let tested: TestedCluster;
    beforeAll(async () => {
      tested = new TestedCluster(await open());
    });
    afterAll(async () => {
      await tested?.cluster.close();
    });
    const cases = { ...EVERYWHERE, ...(hasProcesses ? WITH_PROCESSES : WITHOUT_PROCESSES) };
    test.each(Object.entries(cases))("%s", (_, run) => run(tested));
  });
}

type Cases = Readonly<Record<string, (its: TestedCluster) => Promise<void>>>;

const EVERYWHERE: Cases = {
  "error codes: a partition makes a sent write outcome_unknown and a read deadline_exceeded": async (its) => {
    await its.whole();
    using far = await its.clientIn(its.away);
    await far.set(["contract"], "connected");
    await its.cluster.inflict({ kind: "partition", a: its.away, b: null, oneWay: false });
    const codes = await errorCodesOf(far);
    await its.cluster.inflict({ kind: "heal", a: null, b: null });
    expect(codes).toEqual({ strong: "deadline_exceeded", eventual: null, write: "outcome_unknown" });
  },
  "error codes: closing a client makes a write in flight outcome_unknown": async (its) => {
    const far = await its.clientIn(its.away);
    const codes = errorCodesOf(far);
    far.close();
    expect(await codes).toEqual({ strong: "BadResource", eventual: "BadResource", write: "outcome_unknown" });
  },
  "reports the leader, the voters and every address": async (its) => {
    const { leader, primaryRegion, configuration, datacenters } = await its.whole();
    expect(datacenters.map(({ datacenter }) => datacenter)).toEqual(datacentersOf(its.cluster.topology));
    expect(configuration.voters).toContain(leader);
    expect(primaryRegion).toBe(its.home);
    expect(datacenters.filter(({ learner }) => !learner).map(({ region }) => region)).toEqual([
      its.home,
      its.home,
      its.home,
    ]);
  },
  "what is written in one region is read in another": async (its) => {
    using near = await its.clientIn(its.home);
    using far = await its.clientIn(its.away);
    await far.set(["contract"], "written");
    expect((await near.get(["contract"])).value).toBe("written");
    await its.whole();
    expect((await far.get(["contract"], { consistency: "eventual" })).value).toBe("written");
  },
  "a region that is cut off serves what it has; healed, it catches up": async (its) => {
    using near = await its.clientIn(its.home);
    using far = await its.clientIn(its.away);
    await near.set(["contract"], "before");
    await its.whole();
    await its.cluster.inflict({ kind: "partition", a: its.away, b: null, oneWay: false });
    expect((await its.cluster.links()).active).toMatchObject([{ from: its.away, to: null, partitioned: true }]);
    await near.set(["contract"], "after");
    expect((await far.get(["contract"], { consistency: "eventual" })).value).toBe("before");
    await its.cluster.inflict({ kind: "heal", a: null, b: null });
    expect((await its.cluster.links()).active).toEqual([]);
    await its.whole();
    expect((await far.get(["contract"], { consistency: "eventual" })).value).toBe("after");
  },
  "a paused region shows the writes before the pause, and the others after the heal": async (its) => {
    using near = await its.clientIn(its.home);
    using far = await its.clientIn(its.away);
    const keys = Array.from({ length: LAG_READS }, (_, i) => ["lag", i]);
    const setAll = (value: string) => Promise.all(keys.map((key) => near.set(key, value)));
    const readAll = () => Promise.all(keys.map(async (key) => (await far.get(key, { consistency: "eventual" })).value));
    await its.whole();
    await setAll("before");
    await its.cluster.inflict({
      kind: "lag",
      datacenters: datacentersIn(its.cluster.topology, its.away),
      lag: "pause",
    });
    await setAll("after");
    await its.statusWhen(({ datacenters }) => datacenters.every((it) => it.lagEntries === it.node?.heldEntries));
    const paused = await readAll();
    const strong = await far.get(["lag", 0]);
    await its.cluster.inflict({ kind: "heal", a: null, b: null });
    await awaitCaughtUp(its.cluster, { signal: NEVER });
    expect([paused, strong.value]).toEqual([keys.map(() => "before"), "after"]);
    expect(await readAll()).toEqual(keys.map(() => "after"));
  },
  "the wait for the replicas names those that lack a write": async (its) => {
    using near = await its.clientIn(its.home);
    await its.whole();
    await its.cluster.inflict({ kind: "partition", a: its.away, b: null, oneWay: false });
    await near.set(["contract"], "unreplicated");
    const error = await awaitCaughtUp(its.cluster, { withinMs: 3_000, signal: NEVER }).catch((it: unknown) => it);
    await its.cluster.inflict({ kind: "heal", a: null, b: null });
    const names = datacentersIn(its.cluster.topology, its.away).join(", ");
    expect(error).toMatchObject({ code: "deadline_exceeded", message: expect.stringContaining(names) });
  },
  "a link has its configured round-trip time": async (its) => {
    const a = its.lastIn(its.home);
    const b = its.lastIn(its.away);
    await its.cluster.inflict({ kind: "slow-link", a: its.home, b: its.away, rttMs: SLOW_RTT_MS });
    const node = mustExist(
      its.cluster.nodes.find(({ datacenter }) => datacenter === a),
      "a node",
    );
    const links = await node.measureLinks({ samples: 3, timeoutMs: OPERATION_TIMEOUT_MS });
    const measured = links.find(({ to }) => to === b);
    expect(measured?.measuredRttMs).toBeGreaterThanOrEqual(SLOW_RTT_MS * 0.9);
    await its.cluster.inflict({ kind: "heal", a: its.home, b: its.away });
  },
  "leadership is transferred, and the primary region moves": async (its) => {
    using near = await its.clientIn(its.home);
    await near.set(["contract"], "kept");
    const before = await its.whole();
    await its.cluster.inflict({ kind: "transfer-leadership", to: null });
    const after = await its.whole();
    expect(after.leader).not.toBe(before.leader);
    const moved = await its.cluster.failOver({ to: its.away });
    expect(moved).toMatchObject({ fromRegion: its.home, toRegion: its.away, forced: false, lost: null });
    expect(await its.whole()).toMatchObject({ primaryRegion: its.away });
    expect((await near.get(["contract"])).value).toBe("kept");
    await its.cluster.failOver({ to: its.home });
    expect(await its.whole()).toMatchObject({ primaryRegion: its.home });
  },
  "eventual reads are as old as they may be while the adversary is on": async (its) => {
    using near = await its.clientIn(its.home);
    await near.set(["contract"], "old");
    await its.whole();
    await its.cluster.setAdversary(ADVERSARY_MS);
    await near.set(["contract"], "new");
    expect((await near.get(["contract"], { consistency: "eventual" })).value).toBe("old");
    await its.cluster.setAdversary(null);
    expect((await near.get(["contract"], { consistency: "eventual" })).value).toBe("new");
  },
};

const WITHOUT_PROCESSES: Cases = {
  "processes that it did not start cannot be controlled": async (its) => {
    const action = { kind: "kill", datacenters: [its.lastIn(its.away)] } as const;
    await expect(its.cluster.inflict(action)).rejects.toMatchObject({ code: "invalid_argument" });
  },
};

const WITH_PROCESSES: Cases = {
  "error codes: once a client has found every node down, everything is unreachable": async (its) => {
    using near = await its.clientIn(its.home);
    const datacenters = datacentersOf(its.cluster.topology);
    await its.cluster.inflict({ kind: "kill", datacenters });
    await expect(near.get(["contract"], { timeoutMs: 3_000 })).rejects.toMatchObject({
      name: "KvorumError",
      retryable: true,
    });
    const codes = await errorCodesOf(near);
    await its.cluster.inflict({ kind: "restart", datacenters, stopFirst: false });
    expect(codes).toEqual({ strong: "unreachable", eventual: "unreachable", write: "unreachable" });
    await near.set(["contract"], "reconnected");
    await its.whole();
  },
  "when the leader dies another leads; started again it catches up": async (its) => {
    using near = await its.clientIn(its.home);
    const { leader } = await its.whole();
    const datacenters = [mustExist(leader ?? undefined, "a leader")];
    await its.cluster.inflict({ kind: "kill", datacenters });
    await near.set(["contract"], "without it");
    const after = await its.statusWhen((status) => status.leader !== null && status.leader !== leader);
    const dead = after.datacenters.find(({ datacenter }) => datacenter === leader);
    expect(dead).toMatchObject({ process: "gone", node: null });
    // Killing a dead node is not an error.
    await its.cluster.inflict({ kind: "kill", datacenters });
    await its.cluster.inflict({ kind: "restart", datacenters, stopFirst: false });
    await its.whole();
  },
  "a frozen datacenter is silent, and resumes where it was": async (its) => {
    const datacenters = [its.lastIn(its.away)];
    await its.cluster.inflict({ kind: "pause", datacenters });
    const { datacenters: found } = await its.cluster.status();
    expect(found.find(({ datacenter }) => datacenter === datacenters[0])).toMatchObject({
      process: "paused",
      node: null,
    });
    await its.cluster.inflict({ kind: "resume", datacenters });
    await its.whole();
  },
  "a datacenter that lost its disk catches up": async (its) => {
    await its.cluster.inflict({ kind: "wipe", datacenters: [its.lastIn(its.away)] });
    const { datacenters } = await its.whole();
    expect(new Set(datacenters.map(({ node }) => node?.stateDigest)).size).toBe(1);
  },
};

/** Of three concurrent calls; null: it succeeded. */
async function errorCodesOf(kv: ClusterKv): Promise<Record<string, string | null | undefined>> {
  // Shorter than the SDK takes to give up on a silent node.
  const timeoutMs = 1_500;
  const calls = [
    kv.get(["contract"], { timeoutMs }),
    kv.get(["contract"], { timeoutMs, consistency: "eventual" }),
    kv.set(["uncertain"], 1, { timeoutMs }),
  ];
  const [strong, eventual, write] = await Promise.all(
    calls.map((call) =>
      call.then(
        () => null,
        ({ code, name }) => code ?? name,
      ),
    ),
  );
  return { strong, eventual, write };
}

const POLL_MS = 50;
const OPERATION_TIMEOUT_MS = 20_000;
const SLOW_RTT_MS = 300;
const LAG_READS = 50;
/** Longer than a write and a read take on a busy machine. */
const ADVERSARY_MS = 10_000;
const NEVER = new AbortController().signal;

class TestedCluster {
  readonly cluster: Cluster;
  readonly home: Region;
  /** A region without voters. */
  readonly away: Region;
  #clients = 0;

  constructor(cluster: Cluster) {
    const { primaryRegion, regions } = cluster.topology;
    this.cluster = cluster;
    this.home = primaryRegion;
    this.away = mustExist(regions.find(({ region }) => region !== primaryRegion)?.region, "a region that learns");
  }

  clientIn(region: Region): Promise<ClusterKv> {
    this.#clients += 1;
    const name = `contract-${this.#clients}`;
    return this.cluster.openClient({ region, name, timeoutMs: OPERATION_TIMEOUT_MS });
  }

  /** The last datacenter of a region: at first it neither leads nor pulls for its siblings. */
  lastIn(region: Region): DatacenterId {
    const placement = this.cluster.topology.regions.find((candidate) => candidate.region === region);
    return mustExist(placement?.datacenters.at(-1), `a datacenter of ${region}`);
  }

  /** On real time, the test's timeout bounds the wait. */
  async statusWhen(isWanted: (status: ClusterStatus) => boolean): Promise<ClusterStatus> {
    const { clock } = this.cluster;
    for (;;) {
      const status = await this.cluster.status();
      if (isWanted(status)) {
        return status;
      }
      await clock.sleepUntil(clock.nowMs() + POLL_MS, NEVER);
    }
  }

  /** Waits until every node responds and has caught up. */
  whole(): Promise<ClusterStatus> {
    return this.statusWhen(
      ({ leader, datacenters }) =>
        leader !== null && datacenters.every(({ node, lagEntries }) => node !== null && lagEntries === 0),
    );
  }
}
