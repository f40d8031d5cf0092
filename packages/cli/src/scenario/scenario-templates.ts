// The text of a new scenario, in the regions of its topology. The YAML templates are written for `deploy`.
import { readFileSync } from "node:fs";
import { dirname, relative, resolve } from "node:path";
import { KvorumError } from "@kvorum/base";
import { TOPOLOGY_DEFAULT } from "@kvorum/cluster";
import { createLatencyMatrix, findNamedTopology, placeOf, REGION_LIST_EXAMPLE, type Topology } from "@kvorum/wan";
import { lagScenarioOf } from "./lag-scenario.ts";

export interface NewScenario {
  readonly name: string;
  readonly topology: Topology;
  /** How the file names its topology. */
  readonly reference: string;
}

const TEMPLATES = new URL("./templates/", import.meta.url);
/** A script expects a write to be visible within a round trip, rounded up to a multiple of this, in ms. */
const BOUND_STEP_MS = 50;

/** A --topology as the scenario in `file` names it: a path becomes relative to that file. */
export function topologyReference(named: string, { directory, file }: Record<"directory" | "file", string>): string {
  return findNamedTopology(named) === undefined ? relative(dirname(file), resolve(directory, named)) : named;
}

/** @throws KvorumError invalid_argument — the topology has one region */
export function scriptText({ name, topology, reference }: NewScenario): string {
  const { region, rttMs } = mustFindFarthest(topology);
  const values: Readonly<Record<string, string>> = {
    $NAME: name,
    $TOPOLOGY: JSON.stringify(reference),
    $PRIMARY: topology.primaryRegion,
    $READERS: topology.regions
      .filter((it) => it.region !== topology.primaryRegion)
      .map(
        (it) => `    { kind: "function", name: "read", clientRegion: "${it.region}", ratePerSecond: 10, run: read },`,
      )
      .join("\n"),
    $REGION: region,
    $BOUND: String(BOUND_STEP_MS * (Math.floor(rttMs / BOUND_STEP_MS) + 1)),
  };
  return readFileSync(new URL("lag.ts.txt", TEMPLATES), "utf8").replace(/\$[A-Z]+/g, (word) => values[word] ?? word);
}

/** @throws KvorumError invalid_argument — the template needs two regions, and the topology has one */
export function templateText(template: string, { name, topology, reference }: NewScenario): string {
  const isDefault = reference === TOPOLOGY_DEFAULT;
  if (template === "lag" && !isDefault) {
    const fields = Object.entries({ name, topology: reference, ...lagScenarioOf(topology) });
    return `# yaml-language-server: $schema=SCHEMA\n${fields.map(([field, value]) => fieldText(field, value)).join("")}`;
  }
  const text = readFileSync(new URL(`${template}.yaml`, TEMPLATES), "utf8");
  return (isDefault ? text : withRegionsOf(topology, text))
    .replace("name: NAME", `name: ${name}`)
    .replace("topology: deploy", () => `topology: ${flowText(reference)}`);
}

/** A top-level field in YAML. A list has one line per field of each item. */
export function fieldText(field: string, value: unknown): string {
  if (!Array.isArray(value)) {
    return `${field}: ${flowText(value)}\n`;
  }
  const lines = value.flatMap((item) =>
    Object.entries(item).map(([name, inner], i) => `  ${i === 0 ? "-" : " "} ${name}: ${flowText(inner)}\n`),
  );
  return `${field}:\n${lines.join("")}`;
}

function flowText(value: unknown): string {
  if (typeof value === "object" && value !== null) {
    const fields = Object.entries(value).map(([field, inner]) => `${field}: ${flowText(inner)}`);
    return `{ ${fields.join(", ")} }`;
  }
  return /^\w[\w.-]*$/.test(String(value)) ? String(value) : JSON.stringify(value);
}

/** In the template, a capitalized place name is part of a sentence, and a lower-case one is part of a workload's name. */
function withRegionsOf(topology: Topology, text: string): string {
  return text.replace(/(us-east4|virginia)|europe-west3|frankfurt/gi, (word, primary) => {
    const region = primary === undefined ? mustFindFarthest(topology).region : topology.primaryRegion;
    return /^[A-Z]/.test(word) ? placeOf(region) : region;
  });
}

function mustFindFarthest(topology: Topology): { readonly region: string; readonly rttMs: number } {
  const { settings } = createLatencyMatrix(topology);
  const [farthest] = topology.regions
    .filter(({ region }) => region !== topology.primaryRegion)
    .map(({ region }) => ({ region, rttMs: settings(topology.primaryRegion, region).rttMs }))
    .sort((a, b) => b.rttMs - a.rttMs);
  if (farthest === undefined) {
    throw new KvorumError(
      "invalid_argument",
      `this scenario needs two regions, and topology ${topology.name} has one`,
      {
        remedy: `name several: --topology ${REGION_LIST_EXAMPLE}`,
      },
    );
  }
  return farthest;
}
