// Heals all faults and moves the primary region back to where it was.
import { parseDatacenterId, parseRegion } from "@kvorum/base";
import type { FaultAction } from "@kvorum/cluster";
import type { Scene, SceneDatacenter } from "../../protocol/scene.ts";
import { begin, found } from "../clients/await-action.ts";
import type { Model } from "../model.ts";

/** Empty for a healthy cluster. */
export function healingActions({ datacenters, links }: Pick<Scene, "datacenters" | "links">): readonly FaultAction[] {
  const those = (state: SceneDatacenter["state"]) =>
    datacenters.filter((one) => one.state === state).map(({ datacenter }) => parseDatacenterId(datacenter));
  const paused = those("paused");
  const gone = those("gone");
  const actions: FaultAction[] = [];
  const hasFault = datacenters.some(({ flushMs, lag }) => flushMs !== null || lag !== undefined);
  // A stopped process does not report its lag.
  if (links.length > 0 || hasFault || paused.length > 0 || gone.length > 0) {
    actions.push({ kind: "heal", a: null, b: null });
  }
  if (paused.length > 0) {
    actions.push({ kind: "resume", datacenters: paused });
  }
  if (gone.length > 0) {
    actions.push({ kind: "restart", datacenters: gone, stopFirst: false });
  }
  return actions;
}

export function isHealthy({ datacenters, links, leader }: Pick<Scene, "datacenters" | "links" | "leader">): boolean {
  return (
    leader !== null && links.length === 0 && datacenters.every(({ state, lag }) => state === "up" && lag === undefined)
  );
}

/** Starts healing the current faults; recovery takes some time. */
export function healCluster(model: Model): void {
  const scene = model.scene.peek();
  for (const action of scene === null ? [] : healingActions(scene)) {
    model.act({ kind: "fault", action });
  }
}

/** Moves leadership to `home` once the cluster is healthy, unless it is already there. */
export async function restorePrimary(model: Model, home: string): Promise<void> {
  const { signal } = new AbortController();
  const isMoving = (): boolean =>
    model.records.value.some(
      ({ act, ended }) => ended === null && act.kind === "fault" && act.action.kind === "failover",
    );
  const untilMoved = async (): Promise<void> => {
    await found(() => (isMoving() ? null : true), signal);
    // The scene at hand may be from before the move ended.
    const earlier = model.scene.peek();
    await found(() => (model.scene.value === earlier ? null : true), signal);
  };
  await untilMoved();
  if (model.scene.peek()?.primaryRegion === home) {
    return;
  }
  await found(() => (model.scene.value !== null && isHealthy(model.scene.value) ? true : null), signal);
  const action = { kind: "failover", to: parseRegion(home), force: false } as const;
  await begin(model, { kind: "fault", action }, signal);
  await untilMoved();
}
