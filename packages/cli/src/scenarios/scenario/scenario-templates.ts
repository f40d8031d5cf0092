// The text of a new scenario, in the regions of its topology. The YAML templates and the built-in scenarios are written for `deploy`.
import { existsSync, readFileSync } from "node:fs";
import { dirname, relative, resolve, sep } from "node:path";
import { KvorumError } from "@kvorum/base";
import { TOPOLOGY_DEFAULT } from "@kvorum/cluster";
import { type LoadedScenario, lagScenarioOf, renameRegions, rolesOf, rttMsToPrimary } from "@kvorum/scenario/loading";
import { findNamedTopology, REGION_LIST_EXAMPLE, type Topology } from "@kvorum/wan";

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
  requireReplicaRegion(topology);
  const region = rolesOf(topology).farthest;
  const rttMs = rttMsToPrimary(topology, region);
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

export function isShortTemplate(template: string): boolean {
  return existsSync(new URL(`${template}.yaml`, TEMPLATES));
}

/** @throws KvorumError invalid_argument — the template needs two regions, and the topology has one */
export function templateText(template: string, { name, topology, reference }: NewScenario): string {
  const isDefault = reference === TOPOLOGY_DEFAULT;
  if (template === "lag" && !isDefault) {
    const fields = Object.entries({ name, topology: reference, ...lagScenarioOf(topology) });
    return `# yaml-language-server: $schema=SCHEMA\n${fields.map(([field, value]) => fieldText(field, value)).join("")}`;
  }
  const text = readFileSync(new URL(`${template}.yaml`, TEMPLATES), "utf8");
  if (text.includes("europe-west3")) {
    requireReplicaRegion(topology);
  }
  return renameRegions(text, rolesOf(topology))
    .replace("name: NAME", `name: ${name}`)
    .replace("topology: deploy", () => `topology: ${flowText(reference)}`);
}

/**
 * A built-in scenario as the user's own file.
 * @param loaded on the new scenario's topology
 * @param wanted.reference undefined if the scenario keeps its own topology
 */
export function builtInText(
  loaded: LoadedScenario,
  { name, file, reference }: { readonly name: string; readonly file: string; readonly reference: string | undefined },
): string {
  const text = reference === undefined ? loaded.text : mappedText(loaded, reference);
  const fromNewFile = (ramp: string): string =>
    relative(dirname(file), resolve(dirname(loaded.file), ramp)).replaceAll(sep, "/");
  return text
    .replace("$schema=./schema.json", "$schema=SCHEMA")
    .replace(new RegExp(`(?<=^ *name: "?)${loaded.scenario.name}(?="?,?$)`, "m"), name)
    .replace(/(?<=\{ file: )[\w.-]+/, (ramp) => flowText(fromNewFile(ramp)));
}

function mappedText({ text, play, input, topology, mapping }: LoadedScenario, reference: string): string {
  if (play !== null) {
    let position = 0;
    return renameRegions(text, rolesOf(topology))
      .replace('topology: "deploy"', () => `topology: ${JSON.stringify(reference)}`)
      .replace(/^ +\{ metric: .*\n/gm, (line) => (mapping?.omittedPositions.includes(position++) ? "" : line));
  }
  const written = input as { readonly expectations: readonly unknown[] };
  const fields = {
    ...written,
    // Only a whole topology can have links and a machine of its own.
    topology: /^topology: \w/m.test(text) ? reference : topology,
    expectations: [...written.expectations, ...(mapping?.linkChecks ?? [])],
  };
  const comments = ["yaml-language-server: $schema=SCHEMA", ...(mapping?.notes ?? [])].map((line) => `# ${line}\n`);
  return [...comments, ...Object.entries(fields).map(([field, value]) => fieldText(field, value))].join("");
}

/** A top-level field in YAML. A list of mappings has one line per field of each item, and a topology one line per field. */
export function fieldText(field: string, value: unknown): string {
  if (field === "topology" && typeof value === "object" && value !== null) {
    const inner = Object.entries(value).map(([name, it]) => fieldText(name, it).replace(/^(?=.)/gm, "  "));
    return `${field}:\n${inner.join("")}`;
  }
  if (!Array.isArray(value) || typeof value[0] !== "object") {
    return `${field}: ${flowText(value)}\n`;
  }
  const lines = value.flatMap((item) =>
    Object.entries(item).map(([name, inner], i) => `  ${i === 0 ? "-" : " "} ${name}: ${flowText(inner)}\n`),
  );
  return `${field}:\n${lines.join("")}`;
}

function flowText(value: unknown): string {
  if (Array.isArray(value)) {
    return `[${value.map(flowText).join(", ")}]`;
  }
  if (typeof value === "object" && value !== null) {
    const fields = Object.entries(value).map(([field, inner]) => `${flowText(field)}: ${flowText(inner)}`);
    return `{ ${fields.join(", ")} }`;
  }
  return /^\w[\w.-]*$/.test(String(value)) ? String(value) : JSON.stringify(value);
}

function requireReplicaRegion({ name, regions }: Topology): void {
  if (regions.length < 2) {
    throw new KvorumError("invalid_argument", `this scenario needs two regions, and topology ${name} has one`, {
      remedy: `name several: --topology ${REGION_LIST_EXAMPLE}`,
    });
  }
}
