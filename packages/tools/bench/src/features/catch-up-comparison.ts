// A new replica joins one voter that holds data. Both processes are measured, from the start of the new one until it has caught up.
import { parseDatacenterId } from "@kvorum/base";
import { addDatacenter, removeCluster } from "@kvorum/launchers";
import { findEtcd, startEtcd } from "../etcd/start-etcd.ts";
import type { Comparison, Side } from "./compare.ts";
import type { FeatureTask } from "./feature-task.ts";
import { NO_ETCD, pidsOf, type Systems } from "./systems.ts";

const ROW_COUNTS = [10_000, 100_000];

/** One voter. */
interface Source {
  readonly pids: readonly number[];
  readonly client: Side<FeatureTask> | string;
  /** @returns the pids of both replicas */
  addReplica(): Promise<readonly number[]>;
}

export function catchUpComparison(systems: Systems): Comparison<number> {
  return {
    interfaces: [{ name: "a new replica", start: (stack) => startSide(stack, (own) => startKvorum(own, systems)) }],
    peer: {
      name: "etcd",
      start: async (stack) => (findEtcd() === null ? NO_ETCD : startSide(stack, (own) => startPeer(own, systems))),
    },
    features: ROW_COUNTS.map((rows) => ({
      name: `catch up with ${rows.toLocaleString("en-US")} rows of 1 kB`,
      task: rows,
      warmupWindows: 0,
      runsOnce: true,
    })),
  };
}

/** Each window gets a new voter. */
async function startSide(
  stack: AsyncDisposableStack,
  startSource: (stack: AsyncDisposableStack) => Promise<Source>,
): Promise<Side<number> | string> {
  let own = stack.use(new AsyncDisposableStack());
  let source = await startSource(own);
  let pids: readonly number[] = [];
  if (typeof source.client === "string") {
    return source.client;
  }
  return {
    pids: () => pids,
    prepare: async (size) => {
      if (pids.length > 0) {
        await own.disposeAsync();
        own = stack.use(new AsyncDisposableStack());
        source = await startSource(own);
      }
      pids = source.pids;
      if (typeof source.client !== "string") {
        await source.client.prepare({ operation: "list", inFlight: 1, value: "an object of 1 kB", size });
      }
    },
    run: async () => {
      pids = await source.addReplica();
      return 1;
    },
  };
}

async function startKvorum(stack: AsyncDisposableStack, systems: Systems): Promise<Source> {
  const { record, pids } = await systems.cluster(stack, 1);
  // The cluster's own disposal knows only the datacenters with which it started.
  stack.defer(async () => void (await removeCluster(record.site.reread(record), { keep: true })));
  const addReplica = async (): Promise<readonly number[]> => {
    const request = { datacenter: parseDatacenterId("new"), region: record.topology.primaryRegion, asVoter: false };
    await addDatacenter(record, request, { signal: systems.signal, onProgress: () => {} });
    return await pidsOf(record.site.reread(record));
  };
  return { pids, client: await systems.sdk(stack, { runtime: "node", voters: 1 }), addReplica };
}

async function startPeer(stack: AsyncDisposableStack, systems: Systems): Promise<Source> {
  const etcd = stack.use(await startEtcd(await systems.createDirectory(), 1, systems.signal));
  return {
    pids: etcd.pids,
    client: await systems.go(stack, ["etcd", etcd.url], []),
    addReplica: async () => [...etcd.pids, await etcd.addLearner()],
  };
}
