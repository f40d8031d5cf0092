// The reference of the public API: everything that an entry point exports, and every type that those exports refer to.
import { join } from "node:path";
import { z } from "zod";
import { mustExist } from "../../packages/core/base/src/index.ts";
import * as faultKinds from "../../packages/operations/cluster/src/faults/kinds/index.ts";
import { DeclarationReader, type Declared } from "./declarations.ts";
import { anchorOf, code, page, table } from "./markdown.ts";
import { type Schema, typeText } from "./schema-tables.ts";

/** Each entry point, with the exports that a reader looks for first. The others follow by name. */
const ENTRY_POINTS = [
  { entryPoint: "kvorum", file: "index.ts", first: ["openKv", "OpenKvOptions", "Kv", "AtomicOperation"] },
  { entryPoint: "kvorum/testing", file: "testing.ts", first: ["createCluster", "EmulatedCluster", "explore", "World"] },
  { entryPoint: "kvorum/testcontainers", file: "testcontainers.ts", first: ["KvorumCluster", "StartedKvorumCluster"] },
  { entryPoint: "kvorum/scenario", file: "scenario.ts", first: ["defineScenario", "Stage"] },
];

/** Text in place of a declaration that is derived from a schema, or that would lead into kvorum's internals. */
const DESCRIPTIONS: Readonly<Record<string, string>> = {
  ERROR_CODES: "An object with an [`ErrorCodeInfo`](#errorcodeinfo) for every [error code](errors.md#error-codes).",
  FaultAction: faultActionText(),
  FaultInput: "The `fault` of a step in the timeline of a [scenario file](scenario-file.md).",
  ScenarioInput: "An object with the fields of a [scenario file](scenario-file.md).",
  Scenario:
    "A `ScenarioInput` after validation. Defaults are filled in, durations are in ms, and there is at least one phase.",
  TopologyInput: "An object with the fields of a [topology file](topology-file.md).",
  Topology: "The fields of a [topology file](topology-file.md) after validation, with their defaults filled in.",
  ScriptInput:
    "The fields of a [scenario file](scenario-file.md). `setup` and `teardown` are [ScriptHooks](#scripthook), and a workload's `run` is a [WorkloadFunction](#workloadfunction).",
  ScriptApp:
    "What the script's `application` imports. Unless that exports `fetch`, it also has [`fetch`](application-code.md#servers), which calls its server.",
  Machine: "A [machine profile](topology-file.md#machine), with its defaults filled in.",
  NodeStatus: "A node's response to the `Status` call of [admin.proto](../../proto/kvorum/v1/admin.proto).",
  ObservedDatacenter:
    "A read-only view of a simulated datacenter, for tests of kvorum itself. Prefer `EmulatedCluster.status`.",
};

interface Entry {
  readonly heading: string;
  readonly declared: Declared;
}

export function apiPage(): string {
  const reader = new DeclarationReader();
  const sections = ENTRY_POINTS.map(({ entryPoint, file, first }) => {
    const path = join(import.meta.dirname, "../../packages/kvorum/src", file);
    const names = [...new Set([...first, ...reader.exportedNames(path).toSorted()])];
    const entries = names.map((name) => ({ heading: name, declared: mustExist(reader.findExport(path, name), name) }));
    return { title: code(entryPoint), entries };
  });
  const exported = sections.flatMap(({ entries }) => entries);
  const referenced = referencedEntries(reader, exported);
  const all = [...exported, ...referenced];
  const blocksOf = (entry: Entry): readonly string[] => entryBlocks(entry, usedBy(reader, entry.declared), all);
  return page("API", [
    "The exports of each entry point. `kvorum/register` and `kvorum/testing/register` export nothing: importing one " +
      "[replaces `Deno.openKv`](runtimes.md#replace-denoopenkv). For an introduction see [Use the SDK](../guides/use-the-sdk.md).",
    "Properties and arrays are `readonly`, and most optional properties also accept `undefined`. The declarations below omit both.",
    table(
      ["Import", "Exports"],
      sections.map(({ title, entries }) => [title, entries.map((entry) => linkTo(entry, all)).join(", ")]),
    ),
    ...sections.flatMap(({ title, entries }) => [`## ${title}`, ...entries.flatMap(blocksOf)]),
    "## Referenced types",
    "The declarations above use these types, but no entry point exports them.",
    ...referenced.flatMap(blocksOf),
  ]);
}

function referencedEntries(reader: DeclarationReader, exported: readonly Entry[]): readonly Entry[] {
  const entries = [...exported];
  // The iteration also reaches the entries that it appends.
  for (const entry of entries) {
    const added = usedBy(reader, entry.declared).filter((used) => findEntry(entries, used) === undefined);
    entries.push(...added.map((declared) => ({ heading: declared.name, declared })));
  }
  return entries.slice(exported.length).sort((a, b) => a.heading.localeCompare(b.heading, "en"));
}

function usedBy(reader: DeclarationReader, { name, path, text }: Declared): readonly Declared[] {
  const source = name in DESCRIPTIONS ? "" : text.replace(/\/\*.*?\*\/|"[^"]*"/gs, "");
  if (/\bz\./.test(source)) {
    throw new Error(`${name} in ${path} is derived from a schema: add it to DESCRIPTIONS`);
  }
  const names = [...new Set(source.match(/\b[A-Z]\w+/g))].filter((used) => used !== name);
  return names.flatMap((used) => reader.find(path, used) ?? []);
}

function entryBlocks(
  { heading, declared }: Entry,
  used: readonly Declared[],
  all: readonly Entry[],
): readonly string[] {
  const usedEntries = used.map((type) => mustExist(findEntry(all, type), type.name));
  // A declaration is shown with the names under which it and its types are exported.
  const text = [{ heading, declared }, ...usedEntries].reduce(
    (renamed, entry) => renamed.replace(new RegExp(`\\b${entry.declared.name}\\b`, "g"), entry.heading),
    declared.text,
  );
  return [`### ${heading}`, DESCRIPTIONS[declared.name] ?? `\`\`\`\`ts\n${withoutModifiers(text)}\n\`\`\`\``];
}

/** The page says once what is true of nearly every property. */
function withoutModifiers(text: string): string {
  return text.replace(/readonly |(?<=^ *(?:override )?)async /gm, "").replace(/(\?: [^;\n]*?) \| undefined/g, "$1");
}

function findEntry(entries: readonly Entry[], { name, path }: Declared): Entry | undefined {
  return entries.find(({ declared }) => declared.name === name && declared.path === path);
}

/** GitHub numbers the anchors of repeated headings. */
function linkTo(entry: Entry, all: readonly Entry[]): string {
  const anchor = anchorOf(entry.heading);
  const repetition = all.filter(({ heading }) => anchorOf(heading) === anchor).indexOf(entry);
  return `[${entry.heading}](#${anchor}${repetition === 0 ? "" : `-${repetition}`})`;
}

function faultActionText(): string {
  const rows = Object.values(faultKinds)
    .filter(({ step }) => step !== undefined)
    .map(({ action }) => {
      const { properties: { kind, ...fields } = {}, required = [] } = z.toJSONSchema(action, { io: "input" }) as Schema;
      const texts = Object.entries(fields).map(
        ([name, field]) =>
          `${code(required.includes(name) || "default" in field ? name : `${name}?`)}: ${typeText(field)}`,
      );
      return [code(kind?.const), texts.join("; ")];
    });
  return (
    "`Stage.inflict()` takes a [fault as in a timeline](scenario-file.md#timelinefault), or a `FaultAction`, such as " +
    '`{ kind: "slow-link", a: "us-east4", b: null, rttMs: 400 }`. A `FaultAction` names datacenters or regions, never roles such as `leader`. ' +
    "`b: null` means every region or datacenter other than `a`." +
    `\n\n${table(["`kind`", "Other fields"], rows.sort())}`
  );
}
