// Draws a test case for the SDK's routing from a seed: a topology, a client, its calls, and phases with up to two faults each.
import { createPrng, mustExist } from "@kvorum/base";
import { createTopology, mustFindPreset, type Topology } from "@kvorum/wan";

/** `a` and `b` are regions or datacenters; `b: null` is everything outside of `a`. */
export type Fault =
  | { readonly kind: "partition"; readonly a: string; readonly b: string | null; readonly oneWay: boolean }
  | { readonly kind: "slow"; readonly a: string; readonly b: string; readonly rttMs: number }
  | { readonly kind: "loss"; readonly a: string; readonly b: string; readonly percent: number }
  | { readonly kind: "disconnect" | "kill" | "pause"; readonly a: string };

const REQUESTS = ["write", "enqueue", "strong", "session", "bounded", "eventual", "sessionWatch"] as const;
/** Opened before the first fault. A call is a change that another client makes, and the wait for its delivery. */
export const SUBSCRIPTIONS = ["watch", "strongWatch", "listener"] as const;
export type CallKind = (typeof REQUESTS)[number] | (typeof SUBSCRIPTIONS)[number];

export interface Phase {
  /** They replace those of the phase before. */
  readonly faults: readonly Fault[];
  /** The pause before each round of calls. The first lets the cluster settle. */
  readonly pausesMs: readonly number[];
}

export interface RoutingCase {
  readonly topology: Topology;
  readonly clientRegion: string;
  /** The target of a planned failover after the client was opened, and before the first fault. */
  readonly failoverTo: string | null;
  readonly calls: readonly CallKind[];
  readonly phases: readonly Phase[];
}

/** Short, because a seed's CPU time is proportional to its virtual time. */
export const REGION_LEASE_MS = 4_000;
/** The lease, and an election. */
const SETTLE_MS = 8_000;
/** The manual: a client is idle after 30 s, and notices a changed round-trip time within 35 s. */
export const IDLE_MS = 30_000;
const LONG_PAUSE_MS = IDLE_MS + 1_000;
const REMEASURE_MS = 35_000;

const SMALL = createTopology(
  {
    name: "small",
    primaryRegion: "europe-west3",
    regions: [
      { region: "europe-west3", datacenters: ["europe-west3-a"] },
      { region: "us-east4", datacenters: ["us-east4-a"] },
      { region: "asia-southeast1", datacenters: ["asia-southeast1-a"] },
    ],
  },
  { source: "the routing test" },
);
const TOPOLOGIES = [SMALL, SMALL, ...["deploy", "deploy", "deploy", "three-continents", "local"].map(mustFindPreset)];

type Pick = <T>(choices: readonly T[]) => T;

export function drawCase(seed: number): RoutingCase {
  const random = createPrng(seed, "routing");
  const pick: Pick = (choices) => mustExist(choices[random.integer(0, choices.length - 1)], "a choice");
  const oneIn = (count: number): boolean => random.integer(1, count) === 1;
  const topology = pick(TOPOLOGIES);
  const regions = topology.regions.map(({ region }) => region);
  const clientRegion = pick(regions.length === 1 || oneIn(2) ? regions : topology.clientRegions);
  const calls = [...new Set([pick(REQUESTS), pick(REQUESTS), pick(oneIn(2) ? SUBSCRIPTIONS : REQUESTS)])];
  const draw = (): Fault => drawFault(pick, topology, clientRegion);
  const [first, second] = [draw(), draw()];
  // Which of two round-trip times applies to a link is not the subject here.
  const initial = oneIn(2) || (first.kind === "slow" && second.kind === "slow") ? [first] : [first, second];
  const faultsByPhase = oneIn(2) ? [initial] : [initial, pick([[], [], [second], [draw()]])];
  const phases = faultsByPhase.map((faults) => {
    const hasNewRtt = [...initial, ...faults].some(({ kind }) => kind === "slow");
    const gapMs = pick([0, 0, 0, 300, 300, 1_500]);
    const settleMs = hasNewRtt ? REMEASURE_MS : oneIn(10) ? LONG_PAUSE_MS : SETTLE_MS;
    return { faults, pausesMs: [settleMs, gapMs, gapMs, gapMs, oneIn(10) ? LONG_PAUSE_MS : gapMs] };
  });
  const failoverTo = regions.length > 1 && oneIn(10) ? pick(regions.slice(1)) : null;
  return { topology, clientRegion, failoverTo, calls, phases };
}

function drawFault(pick: Pick, { regions }: Topology, clientRegion: string): Fault {
  const drawPlace = (): string => {
    const { region, datacenters } = pick(regions);
    return regions.length > 1 && pick([true, true, false]) ? region : pick(datacenters);
  };
  const a = drawPlace();
  let b = a;
  while (a.startsWith(b) || b.startsWith(a)) {
    b = pick([clientRegion, drawPlace(), drawPlace()]);
  }
  return pick<Fault>([
    { kind: "partition", a, b, oneWay: false },
    { kind: "partition", a, b, oneWay: false },
    { kind: "partition", a, b, oneWay: true },
    { kind: "partition", a: b, b: a, oneWay: true },
    { kind: "partition", a, b: null, oneWay: false },
    { kind: "disconnect", a },
    { kind: "disconnect", a },
    { kind: "kill", a },
    { kind: "pause", a },
    { kind: "slow", a, b, rttMs: pick([500, 1_200]) },
    { kind: "loss", a, b, percent: pick([1, 5]) },
  ]);
}
