// Which settings a scenario has, by dotted path: those in its file, and those that its schema allows beside them.
import { KvorumError, nearestName } from "@kvorum/base";
import { clientRegionsOf, datacentersOf, regionsCalled, type Topology, topologySchema } from "@kvorum/wan";
import { z } from "zod";
import { type SchemaOptions, scenarioJsonSchema } from "../schema/scenario-schema.ts";

/** A scenario as it was written, with its topology resolved. */
export interface ScenarioSource extends SchemaOptions {
  readonly input: unknown;
  readonly topology: Topology;
}

export interface Setting {
  /** Where the value goes: one place, or several for a path with `*`. */
  readonly targets: readonly (readonly string[])[];
  readonly isInteger: boolean;
}

interface JsonSchema {
  readonly type?: unknown;
  readonly const?: unknown;
  readonly properties?: Readonly<Record<string, JsonSchema>>;
  readonly required?: readonly string[];
  readonly items?: JsonSchema;
  readonly anyOf?: readonly JsonSchema[];
  readonly oneOf?: readonly JsonSchema[];
}

/** `topology.links.A:B.FIELD` addresses a link whether or not the topology lists it. */
export const LINK_PATH: RegExp = /^topology\.links\.([^.:]+):([^.:]+)\.(.+)$/;
const LINK_FIELDS = ["rttMs", "lossPercent", "lossModel", "bandwidthBytesPerSecond"];
/** They change no result; a sweep sets the seed itself. */
const NOT_SETTINGS = /^(name|title|description|seed|clocks|topology\.(name|clientRegions)|workloads\.\d+\.run)(\.|$)/;

/** Generated on first use: that takes longer than validating a point. */
let jsonSchemas: Readonly<Record<"scenario" | "topology", JsonSchema>> | undefined;

/** @throws KvorumError invalid_argument — no such setting; the message names the nearest one */
export function mustFindSetting({ input, topology }: ScenarioSource, path: string): Setting {
  if (isLagPath(path)) {
    return { targets: [], isInteger: false };
  }
  if (path === "duration" && fieldOf(input, "phases") !== undefined) {
    throw new KvorumError(
      "invalid_argument",
      `the scenario has phases instead of a duration; set phases.0.duration for the first, or phases.*.duration for each`,
    );
  }
  if (LINK_PATH.test(path)) {
    requireLink(topology, path);
    return { targets: [], isInteger: false };
  }
  jsonSchemas ??= {
    scenario: scenarioJsonSchema(),
    topology: z.toJSONSchema(topologySchema, { io: "input" }) as JsonSchema,
  };
  const known = new Map([
    ...settingsIn(input, [jsonSchemas.scenario], []).filter(([name]) => !name.startsWith("topology.")),
    ...settingsIn(topology, [jsonSchemas.topology], ["topology"]),
  ]);
  const paths = [...known.keys()].filter((name) => !NOT_SETTINGS.test(name));
  const steps = path.split(".");
  const matches = paths.filter((name) => {
    const own = name.split(".");
    return (
      own.length === steps.length &&
      own.every((step, i) => step === steps[i] || (steps[i] === "*" && /^\d+$/.test(step)))
    );
  });
  if (matches.length === 0) {
    const hint =
      path === "seed"
        ? "use --seeds"
        : (findItemHint(Object.assign({}, input, { topology }), steps) ??
          `did you mean ${nearestPath(path, [...paths, "lag", ...linkPathsOf(topology)])}?`);
    throw new KvorumError("invalid_argument", `the scenario has no setting ${path}; ${hint}`);
  }
  return { targets: matches.map((name) => name.split(".")), isInteger: matches.some((name) => known.get(name)) };
}

export function isTopologyPath(path: string): boolean {
  return path.split(".")[0] === "topology" || isLagPath(path);
}

/** `lag` is the delay of every region but the primary, and `lag.REGION` that of one. */
export function isLagPath(path: string): boolean {
  return /^lag(\..+)?$/.test(path);
}

/** For a path that names an item of a list otherwise than by its index. The most similar path would be that of another item. */
function findItemHint(document: unknown, steps: readonly string[]): string | undefined {
  const valueAt = (length: number): unknown => steps.slice(0, length).reduce(fieldOf, document);
  const at = steps.findIndex((step, i) => Array.isArray(valueAt(i)) && step !== "*" && valueAt(i + 1) === undefined);
  const items = valueAt(at);
  if (at === -1 || !Array.isArray(items)) {
    return undefined;
  }
  const step = steps[at] ?? "";
  const names = items.map((item) => String(fieldOf(item, "name") ?? fieldOf(item, "region") ?? ""));
  if (names.every((name) => name === "")) {
    return undefined;
  }
  const meant = [step, ...regionsCalled(step, names)];
  const [index, ...others] = names.flatMap((name, i) => (meant.includes(name) ? i : []));
  const listed = names.map((name, i) => (name === "" ? i : `${i} (${name})`));
  return index !== undefined && others.length === 0
    ? `did you mean ${steps.with(at, String(index)).join(".")}?`
    : `the items of ${steps.slice(0, at).join(".")} are ${listed.join(", ")}`;
}

function requireLink(topology: Topology, path: string): void {
  const [, a = "", b = "", field = ""] = LINK_PATH.exec(path) ?? [];
  const places = [...clientRegionsOf(topology), ...datacentersOf(topology)];
  const meant = `topology.links.${nearestPath(a, places)}:${nearestPath(b, places)}.${nearestPath(field, LINK_FIELDS)}`;
  if (meant !== path) {
    throw new KvorumError("invalid_argument", `the scenario has no setting ${path}; did you mean ${meant}?`);
  }
}

function linkPathsOf({ primaryRegion, regions }: Topology): readonly string[] {
  return regions
    .filter(({ region }) => region !== primaryRegion)
    .flatMap(({ region }) => LINK_FIELDS.map((field) => `topology.links.${primaryRegion}:${region}.${field}`));
}

/** Each scalar setting at or below `path`, and whether it takes integers only. */
function settingsIn(
  value: unknown,
  schemas: readonly JsonSchema[],
  path: readonly string[],
): readonly (readonly [path: string, isInteger: boolean])[] {
  const forms = schemas.flatMap(formsOf).filter((form) => fits(form, value));
  const scalars = forms.filter(({ type }) => type !== "object" && type !== "array");
  const fields = Map.groupBy(
    forms.flatMap(({ properties = {} }) => Object.entries(properties)),
    ([name]) => name,
  );
  const items = forms.flatMap(({ items }) => items ?? []);
  return [
    ...(scalars.length === 0 ? [] : [[path.join("."), scalars.every(({ type }) => type === "integer")] as const]),
    ...[...fields].flatMap(([name, own]) =>
      settingsIn(
        fieldOf(value, name),
        own.map(([, schema]) => schema),
        [...path, name],
      ),
    ),
    ...(Array.isArray(value) ? value.flatMap((item, i) => settingsIn(item, items, [...path, String(i)])) : []),
  ];
}

function formsOf(schema: JsonSchema): readonly JsonSchema[] {
  return (schema.anyOf ?? schema.oneOf)?.flatMap(formsOf) ?? [schema];
}

/** Of the forms of a union, a written object has the one with its `kind` and its required fields. */
function fits(form: JsonSchema, value: unknown): boolean {
  if (typeof value !== "object") {
    // A workload with a constant rate has no ramp whose multiplier `*` could set.
    return !isFileSchema(form);
  }
  const { properties = {}, required = [] } = form;
  const isOtherKind = ([name, schema]: readonly [string, JsonSchema]): boolean =>
    schema.const !== undefined && (fieldOf(value, name) ?? schema.const) !== schema.const;
  return required.every((name) => fieldOf(value, name) !== undefined) && !Object.entries(properties).some(isOtherKind);
}

/** The form of a ramp, or of a topology's latencies, that is read from a CSV file. */
function isFileSchema({ required = [] }: JsonSchema): boolean {
  return required.includes("file");
}

function fieldOf(value: unknown, name: string): unknown {
  return typeof value === "object" && value !== null ? Reflect.get(value, name) : undefined;
}

/** Prefers the paths that end as written, then those whose last step contains it or is a typo of it. */
function nearestPath(written: string, known: readonly string[]): string {
  const lastOf = (path: string): string => (path.split(".").at(-1) ?? "").toLowerCase();
  const last = lastOf(written);
  const typo = nearestName(last, known.map(lastOf));
  const groups = [
    known.filter((path) => lastOf(path) === last),
    known.filter((path) => path.startsWith(`${written}.`)),
    known.filter((path) => lastOf(path) === typo),
    known.filter((path) => lastOf(path).includes(last)),
  ];
  return nearestName(written, groups.find((group) => group.length > 0) ?? known, Number.POSITIVE_INFINITY) ?? "";
}
