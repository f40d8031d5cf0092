// The committed file against which a search fails a build: what is accepted, what was searched, and what each route costs.
// Lines are identified by their statements, so that moving code within a file does not change it.
import { existsSync } from "node:fs";
import { counted, KvorumError } from "@kvorum/base";
import {
  comparable,
  placeOf,
  type RaceReport,
  type RouteRoundTrips,
  type SearchRequest,
  type WriteLine,
} from "@kvorum/explore/reports";
import { readTextFile } from "@kvorum/runtime/files";
import { z } from "zod";
import { fileOf, SourceFiles } from "../application/source-files.ts";
import { findUnsearched } from "./write-lines.ts";

export interface Baseline {
  readonly version: 1;
  /** The budget of the search. Absent: the defaults of --runs and --seed. */
  readonly schedulesPerPair?: number | undefined;
  readonly seed?: number | undefined;
  /** The ids of races. */
  readonly accepted: readonly string[];
  /** The lines that write. */
  readonly searched: readonly BaselineLine[];
  readonly notSearched: readonly BaselineLine[];
  readonly routes: Readonly<Record<string, BaselineRoute>>;
}

interface BaselineLine {
  /** `file: statement`, or `file:line` if the file cannot be read. */
  readonly line: string;
  /** In the same form. It tells apart the uses of a shared helper. */
  readonly caller?: string | undefined;
  readonly routes: readonly string[];
}

interface BaselineRoute {
  readonly roundTrips: number;
  /** How often each line calls the primary region. It tells which line has made a route slower. */
  readonly calls: Readonly<Record<string, number>>;
}

const SEPARATOR = ": ";

const linesSchema = z.array(
  z.strictObject({ line: z.string(), caller: z.string().optional(), routes: z.array(z.string()) }),
);
const baselineSchema: z.ZodType<Baseline> = z.strictObject({
  version: z.literal(1),
  schedulesPerPair: z.int().positive().optional(),
  seed: z.int().nonnegative().optional(),
  accepted: z.array(z.string()),
  searched: linesSchema,
  notSearched: linesSchema,
  routes: z.record(
    z.string(),
    z.strictObject({ roundTrips: z.int().nonnegative(), calls: z.record(z.string(), z.int()) }),
  ),
});

/** @throws KvorumError invalid_argument — it is missing, or not a baseline */
export function readBaseline(path: string): Baseline {
  const refusal = (found: string, remedy: string): KvorumError =>
    new KvorumError("invalid_argument", `races: cannot read the baseline ${path}: ${found}`, { remedy });
  const repair = "correct it, or remove it and write a new one with --update-baseline";
  if (!existsSync(path)) {
    throw refusal("there is no such file", "to write it, add --update-baseline");
  }
  const text = readTextFile(path, path);
  let json: unknown;
  try {
    json = JSON.parse(text);
  } catch {
    throw refusal("it is not JSON", repair);
  }
  const { data, error } = baselineSchema.safeParse(json);
  if (data === undefined) {
    throw refusal([error.issues[0]?.path.join("."), error.issues[0]?.message].filter(Boolean).join(": "), repair);
  }
  return data;
}

/** Accepts everything that the report has. @param directory in which the application runs */
export function baselineOf(report: RaceReport, { runs, seed }: SearchRequest, directory: string): Baseline {
  const source = new SourceFiles(directory);
  const { findings, writeLines = [], routes = [] } = report;
  const linesOf = (isSearched: boolean): readonly BaselineLine[] =>
    writeLines
      .filter((it) => it.isSearched === isSearched)
      .map((it) => ({ ...statementsOf(it, source), routes: it.routes.map(comparable) }))
      .sort((a, b) => (`${a.line} ${a.caller} ${a.routes}` < `${b.line} ${b.caller} ${b.routes}` ? -1 : 1));
  return {
    version: 1,
    schedulesPerPair: runs,
    seed,
    accepted: [...new Set(findings.flatMap(({ kind, ids }) => (kind === "race" ? ids : [])))].sort(),
    searched: linesOf(true),
    notSearched: linesOf(false),
    routes: Object.fromEntries(
      routes.map((it) => [comparable(it.route), { roundTrips: it.roundTrips, calls: callsOf(it, source) }]),
    ),
  };
}

export function formatBaseline(baseline: Baseline): string {
  return `${JSON.stringify(baseline, null, 2)}\n`;
}

/** Precondition: the search was given the baseline's accepted ids. */
export function compareWithBaseline(report: RaceReport, baseline: Baseline, directory: string): RaceReport {
  const source = new SourceFiles(directory);
  const { writeLines = [], routes = [] } = report;
  const regressions = [
    ...findLostLines(baseline, writeLines, source),
    ...Object.entries(baseline.routes).flatMap(([route, old]) => {
      const now = routes.find((it) => comparable(it.route) === route) ?? findRenamed(old, routes, baseline, source);
      return now === undefined ? findUnmeasured(route, old, routes, source) : findSlowdown(now, old, source);
    }),
  ];
  const added = routes.map(({ route }) => comparable(route)).filter((route) => !Object.hasOwn(baseline.routes, route));
  const note = `the baseline lacks ${added.join(", ")}: add --update-baseline to limit the round trips there`;
  const warnings = [...report.warnings, ...(added.length > 0 ? [note] : [])];
  return { ...report, ok: report.ok && regressions.length === 0, regressions, warnings };
}

/** Those that were searched and are still in the source, and new ones that the recording shows. */
function findLostLines({ searched, notSearched }: Baseline, now: readonly WriteLine[], source: SourceFiles): string[] {
  const known = searched.map(({ line, caller, routes }) => ({
    ...parseLine(line),
    caller: caller === undefined ? undefined : parseLine(caller),
    routes,
  }));
  const lost = findUnsearched(known, now, source);
  const isListed = (write: WriteLine): boolean => {
    const { line, caller } = statementsOf(write, source);
    return (
      lost.some((it) => placeOf(it) === placeOf(write)) ||
      notSearched.some((it) => it.line === line && it.caller === caller)
    );
  };
  const added = now.filter((it) => !it.isSearched && !isListed(it));
  return [
    ...lost.map((it) => `${placeOf(it)} was searched in ${it.routes.join(", ")}, and is no longer searched`),
    ...added.map((it) => `${placeOf(it)} writes in ${it.routes.join(", ")}, and is not searched`),
  ];
}

/** A route that the baseline lacks, and that runs all the lines of one that is gone. */
function findRenamed(
  old: BaselineRoute,
  routes: readonly RouteRoundTrips[],
  baseline: Baseline,
  source: SourceFiles,
): RouteRoundTrips | undefined {
  const lines = Object.keys(old.calls);
  const added = routes.filter(({ route }) => lines.length > 0 && !Object.hasOwn(baseline.routes, comparable(route)));
  return added
    .toSorted((a, b) => a.roundTrips - b.roundTrips)
    .find((it) => lines.every((line) => line in callsOf(it, source)));
}

function findSlowdown(now: RouteRoundTrips, old: BaselineRoute, source: SourceFiles): readonly string[] {
  const calls = callsOf(now, source);
  const grown = now.sites.filter((site) => (calls[lineAt(site, source)] ?? 0) > (old.calls[lineAt(site, source)] ?? 0));
  const sites = [...new Set(grown.length > 0 ? grown : now.sites)].join(", ");
  const cause = grown.length > 0 ? `it makes more calls at ${sites}` : `fewer of its calls at ${sites} are concurrent`;
  const trips = counted(now.roundTrips, "sequential round trip");
  return now.roundTrips > old.roundTrips ? [`${now.route} makes ${trips}, up from ${old.roundTrips}: ${cause}`] : [];
}

/** A route that was removed with its code is no regression. */
function findUnmeasured(
  route: string,
  old: BaselineRoute,
  routes: readonly RouteRoundTrips[],
  source: SourceFiles,
): readonly string[] {
  const measured = new Set(routes.flatMap(({ sites }) => sites.map((site) => lineAt(site, source))));
  const left = Object.keys(old.calls)
    .filter((line) => !measured.has(line))
    .map(parseLine)
    .flatMap(({ site, code }) => (code === null ? site : source.sitesOf(site, code)));
  return left.length === 0
    ? []
    : [`${route} is no longer replayed, so its calls at ${left.join(", ")} are not measured`];
}

function callsOf({ sites }: RouteRoundTrips, source: SourceFiles): BaselineRoute["calls"] {
  const lines = sites.map((site) => lineAt(site, source)).sort();
  return Object.fromEntries([...Map.groupBy(lines, (line) => line)].map(([line, { length }]) => [line, length]));
}

function statementsOf({ site, caller }: WriteLine, source: SourceFiles): Omit<BaselineLine, "routes"> {
  return { line: lineAt(site, source), caller: caller && lineAt(caller, source) };
}

function lineAt(site: string, source: SourceFiles): string {
  const code = source.codeAt(site);
  return code === null ? site : fileOf(site) + SEPARATOR + code;
}

function parseLine(line: string): { readonly site: string; readonly code: string | null } {
  const [site = "", ...rest] = line.split(SEPARATOR);
  return { site, code: rest.length === 0 ? null : rest.join(SEPARATOR) };
}
