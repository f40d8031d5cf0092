// The topology of these tests: one-way delays of 5, 45 and 95 ms from the leader.
import { parseRegion } from "@kvorum/base";
import { createTopology, type Topology } from "@kvorum/wan";

export const NEAR = parseRegion("near");
export const MIDDLE = parseRegion("middle");
export const FAR = parseRegion("far");

/** Low enough that the link limits a burst, and not the processes, which share the machine with other work. */
const BYTES_PER_SECOND = 4_000_000;

export const LINKS: Topology = createTopology(
  {
    name: "distance",
    primaryRegion: NEAR,
    regions: [
      { region: NEAR, datacenters: ["near-a", "near-b", "near-c"] },
      { region: MIDDLE, datacenters: ["middle-a"] },
      { region: FAR, datacenters: ["far-a"] },
    ],
    intraRegionRttMs: 10,
    links: [
      { a: NEAR, b: MIDDLE, rttMs: 90, bandwidthBytesPerSecond: BYTES_PER_SECOND },
      { a: NEAR, b: FAR, rttMs: 190, bandwidthBytesPerSecond: BYTES_PER_SECOND },
      { a: MIDDLE, b: FAR, rttMs: 190, bandwidthBytesPerSecond: BYTES_PER_SECOND },
    ],
    // The relays model none of these.
    profile: { jitterMs: 0, spikeProbability: 0, serviceTimeMs: 0 },
  },
  { source: "test/replication/distance" },
);
