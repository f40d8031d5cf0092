// Labels for regions and datacenters on the map and in its table.

import { formatList, formatRoughMs } from "@kvorum/base";
import { placeOf, type Topology } from "@kvorum/wan";
import { describeLag } from "../../protocol/lag-faults.ts";
import { isStarting, type Role, type Scene, type SceneDatacenter } from "../../protocol/scene.ts";

export const ROLE_LABELS: Readonly<Record<Role, string>> = {
  leader: "leader",
  voter: "voter",
  relay: "relay",
  learner: "learner",
};

/** Explains each role to new users. */
export const ROLE_HINTS: Readonly<Record<Role, string>> = {
  leader: "takes the writes",
  voter: "votes on commits and elections",
  relay: "pulls the log for its region",
  learner: "replicates without voting",
};

export const STATE_LABELS: Readonly<Record<SceneDatacenter["state"], string>> = {
  starting: "starting",
  up: "up",
  catching_up: "catching up",
  paused: "paused",
  silent: "unresponsive",
  gone: "down",
  diverged: "diverged",
};

/** Lag above which a region is highlighted. */
const BEHIND_MS_MUCH = 2_000;
/** The age of a delayed region may exceed its delay by an idle heartbeat and a round trip, which is well below this. */
const DELAY_EXCESS_MS_MUCH = 2_000;

export interface Behind {
  readonly description: string;
  readonly isMuch: boolean;
}

export function behindOf(scene: Scene, region: string): Behind {
  const found = scene.regions.find((one) => one.region === region);
  const own = scene.datacenters.filter((one) => one.region === region);
  if (own.length === 0) {
    return { description: "clients only", isMuch: false };
  }
  if (own.every(({ state }) => state === "gone")) {
    return { description: "down", isMuch: true };
  }
  if (isStarting(scene) || own.every(({ state }) => state === "starting")) {
    return { description: STATE_LABELS.starting, isMuch: false };
  }
  if (region === scene.primaryRegion) {
    return scene.leader === null
      ? { description: hasSilentVoter(scene) ? "leader unknown" : "no leader", isMuch: true }
      : { description: scene.isFenced ? "refuses writes" : "takes the writes", isMuch: scene.isFenced };
  }
  if (found?.delay === "pause") {
    return { description: describeLag(found.delay), isMuch: false };
  }
  if (found === undefined || found.ageMs === null) {
    return { description: "lag unknown", isMuch: true };
  }
  if (found.delay !== undefined && found.ageMs < found.delay + DELAY_EXCESS_MS_MUCH) {
    return { description: `${formatRoughMs(found.delay)} late on purpose`, isMuch: false };
  }
  if (found.ageMs >= 1) {
    return { description: `age ≤${formatRoughMs(found.ageMs)}`, isMuch: found.ageMs >= BEHIND_MS_MUCH };
  }
  // Not "up to date": a write that was committed after this poll can already have made a read stale.
  return { description: found.lagMs ? `lag ${formatRoughMs(found.lagMs)}` : "no backlog", isMuch: false };
}

/** Whether a client-only region is another cloud's region in a city that has datacenters. */
export function isSecondInPlace({ regions }: Topology, region: string): boolean {
  return regions.some((one) => one.region !== region && placeOf(one.region) === placeOf(region));
}

/** A one-sentence summary of the cluster: the primary region and its followers. */
export function headlineOf(scene: Scene | null): string {
  if (scene === null) {
    return "No status of the cluster yet";
  }
  if (isStarting(scene)) {
    return "The cluster is starting…";
  }
  const primary = placeOf(scene.primaryRegion);
  if (scene.leader === null && hasSilentVoter(scene)) {
    return `No leader is known: a voter in ${primary} does not answer.`;
  }
  if (scene.leader === null) {
    return `Writes are unavailable: ${primary} has no leader.`;
  }
  if (scene.isFenced) {
    return `Writes are unavailable: ${primary} does not reach a majority of the regions.`;
  }
  const others = scene.regions.map(({ region }) => region).filter((region) => region !== scene.primaryRegion);
  const served = others.filter((region) =>
    scene.datacenters.some((one) => one.region === region && one.state !== "starting"),
  );
  const paused = served.filter((region) => scene.regions.some((one) => one.region === region && one.delay === "pause"));
  const following = served.filter((region) => !paused.includes(region) && !behindOf(scene, region).isMuch).map(placeOf);
  const lost = served.filter((region) => behindOf(scene, region).isMuch).map(placeOf);
  const sentences = [
    `${primary} takes the writes${following.length === 0 ? "" : `, ${formatList(following)} follow${following.length === 1 ? "s" : ""}`}.`,
    ...(lost.length === 0 ? [] : [`${formatList(lost)} ${lost.length === 1 ? "falls" : "fall"} behind.`]),
    ...(paused.length === 0 ? [] : [`Replication is paused in ${formatList(paused.map(placeOf))}.`]),
  ];
  return sentences.join(" ");
}

/** On a busy machine such a voter may be a leader that still serves its clients. */
function hasSilentVoter({ datacenters }: Scene): boolean {
  return datacenters.some(({ part, state }) => part === "voter" && state === "silent");
}
