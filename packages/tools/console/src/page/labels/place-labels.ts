// Labels for regions and datacenters on the map and in its table.

import { formatCount, formatList, formatRoughMs } from "@kvorum/base";
import { describeLag } from "../../protocol/lag-faults.ts";
import { distinctNameOf } from "../../protocol/region-names.ts";
import {
  isStarting,
  type Role,
  type Scene,
  type SceneDatacenter,
  type SceneRegion,
  votersOf,
} from "../../protocol/scene.ts";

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

const AWAY_STATES: readonly SceneDatacenter["state"][] = ["gone", "paused", "silent"];

/** A region falls behind if its age exceeds its deliberate delay by this. An idle heartbeat and a round trip take far less. */
const BEHIND_MS_MUCH = 2_000;

/** The headline counts a larger group, so that it stays short. */
const NAMED_REGIONS_MAX = 3;

/** A region's state, from which the headline, the map and the tables take their words. */
export interface Behind {
  /** Its place in the headline; null: it has none there. */
  readonly group: keyof typeof GROUP_VERBS | "paused" | null;
  readonly description: string;
  readonly isMuch: boolean;
}

/** Singular and plural. */
const GROUP_VERBS = {
  following: ["follows", "follow"],
  behind: ["falls behind", "fall behind"],
  down: ["is down", "are down"],
  silent: ["does not answer", "do not answer"],
} as const;

export function behindOf(scene: Scene, region: string): Behind {
  const states = scene.datacenters.filter((one) => one.region === region).map(({ state }) => state);
  if (states.length === 0) {
    return { group: null, description: "clients only", isMuch: false };
  }
  if (states.every((state) => state === "gone")) {
    return { group: "down", description: STATE_LABELS.gone, isMuch: true };
  }
  const isAway = states.every((state) => AWAY_STATES.includes(state) || state === "starting");
  if (isStarting(scene) || (isAway && states.includes("starting"))) {
    return { group: null, description: STATE_LABELS.starting, isMuch: false };
  }
  if (region === scene.primaryRegion) {
    return scene.leader === null
      ? { group: null, description: hasSilentVoter(scene) ? "leader unknown" : "no leader", isMuch: true }
      : { group: null, description: scene.isFenced ? "refuses writes" : "takes the writes", isMuch: scene.isFenced };
  }
  return isAway
    ? { group: "silent", description: STATE_LABELS.silent, isMuch: true }
    : replicationOf(scene.regions.find((one) => one.region === region) ?? { region, ageMs: null, lagEntries: null });
}

function replicationOf({ ageMs, lagMs, delay, isInOldEpoch }: SceneRegion): Behind {
  const behind = (description: string): Behind => ({ group: "behind", description, isMuch: true });
  const following = (description: string): Behind => ({ group: "following", description, isMuch: false });
  if (isInOldEpoch) {
    return behind("missed the failover");
  }
  if (delay === "pause") {
    return { group: "paused", description: describeLag(delay), isMuch: false };
  }
  if (ageMs === null) {
    return behind("lag unknown");
  }
  // The age is only an upper bound, which also grows while a cut-off region misses nothing.
  const amount = lagMs === undefined ? `age ≤${formatRoughMs(ageMs)}` : `lag ${formatRoughMs(lagMs)}`;
  if (ageMs >= (delay ?? 0) + BEHIND_MS_MUCH) {
    return behind(amount);
  }
  if (delay !== undefined) {
    return following(`${formatRoughMs(delay)} late on purpose`);
  }
  // Not "up to date": a write that was committed after this poll can already have made a read stale.
  return following(lagMs === undefined && ageMs < 1 ? "no backlog" : amount);
}

/** A one-sentence summary of the cluster: the primary region and its followers. */
export function headlineOf(scene: Scene | null): string {
  if (scene === null) {
    return "No status of the cluster yet";
  }
  if (isStarting(scene)) {
    return "The cluster is starting…";
  }
  const primary = distinctNameOf(scene, scene.primaryRegion);
  if (scene.leader === null && hasSilentVoter(scene)) {
    return `No leader is known: a voter in ${primary} does not answer.`;
  }
  if (scene.leader === null) {
    return `Writes are unavailable: ${primary} has no leader${describeLostMajority(scene)}.`;
  }
  if (scene.isFenced) {
    return `Writes are unavailable: ${primary} does not reach a majority of the regions.`;
  }
  const groups = Object.groupBy(
    scene.regions.map(({ region }) => region),
    (region) => behindOf(scene, region).group ?? "none",
  );
  const namesOf = (regions: readonly string[]): string =>
    regions.length > NAMED_REGIONS_MAX
      ? formatCount(regions.length, "region")
      : formatList(regions.map((region) => distinctNameOf(scene, region)));
  const clausesOf = (group: keyof typeof GROUP_VERBS): readonly string[] => {
    const regions = groups[group];
    return regions === undefined ? [] : [`${namesOf(regions)} ${GROUP_VERBS[group][regions.length === 1 ? 0 : 1]}`];
  };
  const sentences = [
    [`${primary} takes the writes`, ...clausesOf("following")].join(", "),
    ...(["behind", "down", "silent"] as const).flatMap(clausesOf),
    ...(groups.paused === undefined ? [] : [`Replication is paused in ${namesOf(groups.paused)}`]),
  ];
  return `${sentences.join(". ")}.`;
}

/** Empty while a majority is up, as during an election. */
function describeLostMajority(scene: Scene): string {
  const voters = votersOf(scene);
  const up = voters.filter(({ state }) => !AWAY_STATES.includes(state)).length;
  return 2 * up > voters.length
    ? ""
    : `, because ${up} of ${formatCount(voters.length, "voter")} ${up === 1 ? "is" : "are"} up and it needs a majority`;
}

/** On a busy machine such a voter may be a leader that still serves its clients. */
function hasSilentVoter({ datacenters }: Scene): boolean {
  return datacenters.some(({ part, state }) => part === "voter" && state === "silent");
}
