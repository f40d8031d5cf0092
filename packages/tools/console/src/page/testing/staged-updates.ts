// Updates of a healthy cluster of seven datacenters.
import { mustFindPreset, type Topology } from "@kvorum/wan";
import { roundTripsMsOf } from "../../protocol/round-trips.ts";
import type { Role, Scene, SceneDatacenter } from "../../protocol/scene.ts";
import type { Flow, Update } from "../../protocol/update.ts";

export const TOPOLOGY: Topology = mustFindPreset("deploy");

export const WORLD: Update = {
  kind: "world",
  world: { mode: "sim", topology: TOPOLOGY, roundTripsMs: roundTripsMsOf(TOPOLOGY), seed: 1 },
};

const AGES_MS: Readonly<Record<string, number>> = { "us-east4": 0, "europe-west3": 47, "asia-southeast1": 118 };

export const SCENE: Scene = {
  atMs: 0,
  leader: "us-east4-a",
  isFenced: false,
  term: 1,
  epoch: 1,
  primaryRegion: TOPOLOGY.primaryRegion,
  datacenters: TOPOLOGY.regions.flatMap(({ region, datacenters }) =>
    datacenters.map((datacenter, i): SceneDatacenter => {
      const parts: readonly Role[] = region === TOPOLOGY.primaryRegion ? ["leader", "voter"] : ["relay", "learner"];
      const part = parts[Math.min(i, 1)] ?? "learner";
      return { datacenter, region, part, state: "up", lagEntries: 0, ageMs: AGES_MS[region] ?? null, flushMs: null };
    }),
  ),
  regions: TOPOLOGY.regions.map(({ region }) => ({ region, ageMs: AGES_MS[region] ?? null, lagEntries: 0 })),
  links: [],
  lost: [],
  watched: null,
  run: null,
};

/** The flows of one write: to the voters, to the relays, and from them to their siblings. */
export function flowsOfWrite(atMs: number): readonly Flow[] {
  const flow = (kind: Flow["kind"], from: string, to: string, sentAtMs: number, flightMs: number): Flow => ({
    kind,
    from,
    to,
    messages: 1,
    sentAtMs: atMs + sentAtMs,
    arrivesAtMs: atMs + sentAtMs + flightMs,
  });
  return [
    flow("request", "europe-west3", "us-east4-a", 0, 46),
    flow("append", "us-east4-a", "us-east4-b", 47, 0.5),
    flow("append", "us-east4-a", "us-east4-c", 47, 0.5),
    flow("append", "us-east4-b", "us-east4-a", 49, 0.5),
    flow("answer", "us-east4-a", "europe-west3", 50, 46),
    flow("ship", "us-east4-a", "europe-west3-a", 50, 46),
    flow("ship", "us-east4-a", "asia-southeast1-a", 50, 113),
    flow("ship", "europe-west3-a", "europe-west3-b", 97, 0.5),
    flow("ship", "asia-southeast1-a", "asia-southeast1-b", 164, 0.5),
  ];
}
