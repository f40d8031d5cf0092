// Derives events from two consecutive scenes, so that faults injected with `kvorum fault` appear too.
import { describeLinkChange } from "@kvorum/cluster/faults";
import { lagFaultsOf } from "../protocol/lag-faults.ts";
import { isStarting, type Scene, type SceneDatacenter } from "../protocol/scene.ts";
import type { Event } from "../protocol/update.ts";

/** A state that lasts for some time, identified by its id. */
interface Condition {
  readonly id: string;
  readonly says: string;
  readonly places: readonly string[];
}

const DATACENTER_SAYS: Readonly<Partial<Record<SceneDatacenter["state"], string>>> = {
  paused: "is paused",
  silent: "does not answer",
  gone: "is down",
  diverged: "has diverged",
};

/** @param before null: there is no earlier scene, so every current condition has just begun */
export function eventsBetween(before: Scene | null, now: Scene): readonly Event[] {
  const { atMs } = now;
  const old = before === null ? [] : conditionsOf(before);
  const current = conditionsOf(now);
  const isIn = (conditions: readonly Condition[], { id }: Condition): boolean =>
    conditions.some((other) => other.id === id);
  return [
    ...old.filter((one) => !isIn(current, one)).map(({ id }) => ({ kind: "healed", atMs, id }) as const),
    ...current.filter((one) => !isIn(old, one)).map((one) => ({ kind: "broken", atMs, ...one }) as const),
    ...leadershipEvents(before, now),
  ];
}

function leadershipEvents(before: Scene | null, { atMs, leader, term, epoch, primaryRegion }: Scene): readonly Event[] {
  // A leader that answers for the first time was not elected just now.
  if (before === null || (isStarting(before) && (before.term === 0 || before.term === term))) {
    return [];
  }
  const isElected = leader !== null && (leader !== before.leader || term !== before.term || epoch !== before.epoch);
  const isMoved = primaryRegion !== before.primaryRegion;
  return [
    ...(isMoved ? [{ kind: "new_primary", atMs, region: primaryRegion, epoch } as const] : []),
    ...(isElected ? [{ kind: "elected", atMs, leader, term } as const] : []),
  ];
}

function conditionsOf(scene: Scene): readonly Condition[] {
  return [
    ...scene.links.map((change) => ({
      id: `link ${JSON.stringify(change)}`,
      says: describeLinkChange(change),
      places: change.to === null ? [change.from] : [change.from, change.to],
    })),
    ...scene.datacenters.flatMap(conditionsAt),
    ...lagFaultsOf(scene).map((fault) => ({
      id: `lag ${fault.description}`,
      says: fault.description,
      places: fault.datacenters,
    })),
  ];
}

function conditionsAt({ datacenter, state, flushMs }: SceneDatacenter): readonly Condition[] {
  const places = [datacenter];
  const description = DATACENTER_SAYS[state];
  return [
    ...(description === undefined
      ? []
      : [{ id: `${state} ${datacenter}`, says: `${datacenter} ${description}`, places }]),
    ...(flushMs === null
      ? []
      : [{ id: `disk ${datacenter}`, says: `every flush at ${datacenter} takes ${flushMs} ms longer`, places }]),
  ];
}
