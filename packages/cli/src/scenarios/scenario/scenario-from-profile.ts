// kvorum scenario new --from: the text of a scenario with the traffic of a profile.json.
import { resolve } from "node:path";
import { KvorumError } from "@kvorum/base";
import { loadTopology, TOPOLOGY_DEFAULT } from "@kvorum/cluster";
import { readTextFile } from "@kvorum/runtime/files";
import { findRegionProblems, loadScenario, trafficSchema, workloadsFromTraffic } from "@kvorum/scenario";
import { shownPath } from "@kvorum/scenario/loading";
import { findPreset, PRESET_NAMES, parseJson } from "@kvorum/wan";
import { z } from "zod";
import { PROFILE_BYTES_MAX } from "../../limits.ts";
import { fieldText, topologyReference } from "./scenario-templates.ts";

interface ProfileOptions {
  readonly directory: string;
  /** Absolute path of the scenario that is to be written. */
  readonly file: string;
  readonly name: string;
  readonly from: string;
  readonly topology?: string | undefined;
}

const profileSchema = z.object({
  version: z.literal(1),
  traffic: trafficSchema,
  requests: z.array(z.object({ primaryRegion: z.string() })),
});

/** Enough operations for a p99, within limits that keep a sweep quick. */
const OPERATIONS_WANTED = 1_000;
const DURATION_S = { min: 20, max: 300 };

/** @throws KvorumError invalid_argument, invalid_config — no profile, no calls in it, or a region that the topology lacks */
export function scenarioFromProfile({ directory, file, name, from, topology: given }: ProfileOptions): string {
  const source = resolve(directory, from);
  const { traffic, requests } = readProfile(source);
  const workloads = workloadsFromTraffic(traffic);
  if (workloads.length === 0) {
    const remedy = "send requests to the application while kvorum dev runs";
    throw new KvorumError("invalid_argument", `${shownPath(source)} has no KV calls to model; ${remedy}`);
  }
  const named =
    given ??
    PRESET_NAMES.find((preset) => findPreset(preset)?.primaryRegion === requests[0]?.primaryRegion) ??
    TOPOLOGY_DEFAULT;
  const topology = loadTopology(directory, named);
  const ratePerSecond = workloads.reduce((sum, workload) => sum + workload.ratePerSecond, 0);
  const durationS = Math.min(DURATION_S.max, Math.max(DURATION_S.min, Math.ceil(OPERATIONS_WANTED / ratePerSecond)));
  const text = `# yaml-language-server: $schema=SCHEMA
#
# The mix, rates, key skew and value sizes of a profile of kvorum dev, without its keys or values.
# The rates are those of the profiled run: set them to what you expect in production, or vary them:
#   kvorum sweep ${name} --vary 'workloads.*.ratePerSecond=10..200'
#   kvorum sweep ${name} --placement
name: ${name}
${fieldText("topology", topologyReference(named, { directory, file }))}warmup: 2s
duration: ${durationS}s
${fieldText("workloads", workloads)}expectations:
  - { metric: saturation.count, equals: 0 }
  - { metric: durability.lost, equals: 0 }
`;
  const [problem] = findRegionProblems(loadScenario(text, shownPath(file)), topology);
  if (problem !== undefined) {
    const remedy = "name the topology of the profiled run with --topology";
    throw new KvorumError("invalid_argument", `${shownPath(source)}: ${problem.message} (${remedy})`);
  }
  return text;
}

function readProfile(file: string): z.output<typeof profileSchema> {
  const refuse = (reason: string): never => {
    throw new KvorumError(
      "invalid_argument",
      `${shownPath(file)} is not a profile.json of kvorum dev --out: ${reason}`,
    );
  };
  return parseJson(readTextFile(file, shownPath(file), PROFILE_BYTES_MAX), profileSchema, refuse);
}
