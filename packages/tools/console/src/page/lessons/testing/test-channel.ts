// A channel to an in-process cluster, for tests that need neither a browser nor rewinding.
import { mustExist } from "@kvorum/base";
import { createSimCluster } from "@kvorum/sim-cluster";
import { findPreset } from "@kvorum/wan";
import { ClusterController } from "../../../controller/cluster-controller.ts";
import { ownClusterRunner } from "../../../controller/own-cluster-runner.ts";
import type { Channel } from "../../../protocol/channel.ts";
import { roundTripsMsOf } from "../../../protocol/round-trips.ts";
import type { Update } from "../../../protocol/update.ts";

export interface TestChannel extends Channel, AsyncDisposable {
  /** Discards all updates, like a rewind to the start. */
  forget(): void;
}

/** Time runs as fast as the machine allows, and cannot be paused. */
export async function openTestChannel(preset: string): Promise<TestChannel> {
  const topology = mustExist(findPreset(preset), preset);
  const cluster = await createSimCluster({ topology, seed: 1, regionLeaseMs: null });
  const listeners = new Set<(updates: readonly Update[]) => void>();
  const tell = (updates: readonly Update[]): void => {
    for (const listen of listeners) {
      listen(updates);
    }
  };
  const controller = new ClusterController({
    cluster,
    scenarios: ownClusterRunner(cluster),
    onUpdates: (updates) => {
      const atMs = controller.nowMs;
      tell([...updates, { kind: "time", time: { atMs, endMs: atMs, speed: 1, isVirtual: false, traceHash: null } }]);
    },
  });
  const world: Update = {
    kind: "world",
    world: { mode: "sim", topology, roundTripsMs: roundTripsMsOf(topology), seed: 1 },
  };
  const stopController = new AbortController();
  const ran = controller.run(stopController.signal);
  return {
    send: (command) => {
      if (command.kind === "act") {
        controller.act(command.act);
      }
    },
    listen: (onUpdates) => {
      listeners.add(onUpdates);
      onUpdates([world]);
      return () => void listeners.delete(onUpdates);
    },
    forget: () => tell([world]),
    [Symbol.asyncDispose]: async () => {
      stopController.abort();
      await ran;
      await cluster.close();
    },
  };
}
