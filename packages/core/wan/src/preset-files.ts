// Named topologies. They use the topology file format, so a copy of one is a valid file.

import { z } from "zod";
import { topologySchema, type WholeTopologyInput } from "./topology-schema.ts";

/**
 * Deno KV as classic Deno Deploy ran it, in the regions of the published measurements: three voters in Northern
 * Virginia with a quorum of two, and read replicas in Frankfurt and Singapore. Hong Kong, the Netherlands and
 * California are client-only regions.
 */
const deploy = {
  name: "deploy",
  primaryRegion: "us-east4",
  regions: [
    { region: "us-east4", datacenters: ["us-east4-a", "us-east4-b", "us-east4-c"] },
    { region: "europe-west3", datacenters: ["europe-west3-a", "europe-west3-b"] },
    { region: "asia-southeast1", datacenters: ["asia-southeast1-a", "asia-southeast1-b"] },
  ],
} as const satisfies WholeTopologyInput;

/** Three co-located voters, for development and for measuring the software's cost without a WAN. */
const local = {
  name: "local",
  primaryRegion: "local",
  regions: [{ region: "local", datacenters: ["local-a", "local-b", "local-c"] }],
  intraRegionRttMs: 0.2,
} as const satisfies WholeTopologyInput;

/**
 * Three regions of three datacenters each. Unlike in `deploy`, every region can become the primary and still lose a
 * datacenter without losing a commit. The primary is Oregon, between the others: 98 ms to Tokyo, 160 ms to the Netherlands.
 */
const threeContinents = {
  name: "three-continents",
  primaryRegion: "us-west1",
  regions: [
    { region: "us-west1", datacenters: ["us-west1-a", "us-west1-b", "us-west1-c"] },
    { region: "europe-west4", datacenters: ["europe-west4-a", "europe-west4-b", "europe-west4-c"] },
    { region: "asia-northeast1", datacenters: ["asia-northeast1-a", "asia-northeast1-b", "asia-northeast1-c"] },
  ],
} as const satisfies WholeTopologyInput;

/** The preset topologies, by name. */
export const PRESET_FILES: ReadonlyMap<string, WholeTopologyInput> = new Map(
  [deploy, local, threeContinents].map((preset) => [preset.name, preset]),
);

/** The names that `findPreset` knows. */
export const PRESET_NAMES: readonly string[] = [...PRESET_FILES.keys()];

/** A topology file that extends a preset. Its fields replace the preset's; the profile is merged per setting. */
export const extendingTopologySchema = z.strictObject({
  extends: z.enum(PRESET_NAMES).describe("The preset that supplies all omitted fields."),
  ...topologySchema.partial().shape,
});

export type TopologyInput = WholeTopologyInput | z.input<typeof extendingTopologySchema>;
