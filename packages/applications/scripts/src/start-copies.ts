// Starts the copies of a script's application: one after the other, the primary region's first, so that a seed repeats what they write.
import type { Region } from "@kvorum/base";
import type { Cluster } from "@kvorum/cluster";
import type { Route } from "@kvorum/host";
import { ApplicationCopy, BroadcastChannels, prepareProcess, type ScriptHost, type Task } from "@kvorum/script-host";

interface CopiesOptions {
  readonly application: () => Promise<unknown>;
  readonly importMetaMain: boolean | undefined;
  readonly cluster: Cluster;
  readonly hasRealDatabases: boolean;
  readonly host: ScriptHost;
  /** Owns what the modules start. */
  readonly task: Task;
  /** These get a copy even if the topology lacks them. */
  readonly functionRegions: readonly Region[];
  readonly openRoute: (region: Region) => Promise<Route>;
}

/** @param copies gets them by region. @throws KvorumError invalid_config — the application does not start */
export async function startCopies(copies: Map<string, ApplicationCopy>, options: CopiesOptions): Promise<void> {
  const { application, importMetaMain, cluster, hasRealDatabases, host, task, functionRegions, openRoute } = options;
  const { clock, topology } = cluster;
  const channels = new BroadcastChannels(cluster, host, task.ended);
  prepareProcess();
  host.modules.mainBlocks.configure(importMetaMain);
  const topologyRegions = topology.regions.map(({ region }) => region);
  for (const region of new Set([topology.primaryRegion, ...topologyRegions, ...functionRegions])) {
    if (!task.ended.aborted) {
      const route = await openRoute(region);
      const copy = new ApplicationCopy({ region, clock, host, route, channels, task, hasRealDatabases });
      copies.set(region, copy);
      await copy.start(application);
    }
  }
}
