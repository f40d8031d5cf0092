// The fault primitives of a simulated cluster.

import type { Cluster } from "../cluster.ts";
import type { FaultControls, VirtualControls } from "../faults/fault-controls.ts";
import { failedOver } from "../steps/lost-writes-summary.ts";
import { DEFAULT_RUN, type Operator } from "../steps/operator.ts";
import { transferLeadershipTo } from "../steps/transfer-leadership.ts";
import type { EmulatedDatacenter } from "./emulated-datacenter.ts";
import type { EmulatedNetwork } from "./emulated-network.ts";

interface SimParts extends Pick<Cluster, "failOver">, VirtualControls {
  readonly network: EmulatedNetwork;
  readonly operator: Operator;
  readonly datacenters: readonly EmulatedDatacenter[];
  datacenter(id: string): EmulatedDatacenter;
  start(datacenters: readonly EmulatedDatacenter[]): Promise<void>;
}

export function faultControlsOf(cluster: SimParts): FaultControls {
  const each = async (ids: readonly string[], act: (datacenter: EmulatedDatacenter) => unknown): Promise<void> => {
    await Promise.all(ids.map(async (id) => await act(cluster.datacenter(id))));
  };
  return {
    datacenters: cluster.datacenters.map(({ id }) => id),
    changeLinks: async (change) => cluster.network.change(change),
    slowDisks: (ids, flushMs) => each(ids, (datacenter) => datacenter.slowDisk(flushMs)),
    kill: (ids) => each(ids, (datacenter) => datacenter.kill()),
    pause: (ids) => each(ids, (datacenter) => datacenter.pause()),
    resume: (ids) => each(ids, (datacenter) => datacenter.resume()),
    wipe: (ids) => each(ids, (datacenter) => datacenter.wipe().then(() => cluster.start([datacenter]))),
    restart: (ids, { stopFirst }) =>
      each(ids, async (datacenter) => {
        if (stopFirst) {
          await datacenter.stop();
        }
        await cluster.start([datacenter]);
      }),
    setWallOffset: (ids, offsetMs) => each(ids, (datacenter) => datacenter.clock.setWall(offsetMs)),
    fillDisks: (ids, freeBytes) => each(ids, (datacenter) => datacenter.setFreeBytes(freeBytes)),
    virtual: cluster,
    transferLeadership: async (to) => void (await transferLeadershipTo(cluster.operator, to, DEFAULT_RUN)),
    failOver: async (to, force) => failedOver(await cluster.failOver({ to, force })),
  };
}
