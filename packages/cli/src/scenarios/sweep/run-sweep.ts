// kvorum sweep: runs the planned points, then prints the table and writes the page, the CSV and the JSON.

import { mkdir } from "node:fs/promises";
import { join, relative, resolve } from "node:path";
import { counted, formatRoughMs, KvorumError, shellWord } from "@kvorum/base";
import { loadTopology } from "@kvorum/cluster";
import type { SeedRange } from "@kvorum/fault-search/corpus";
import { requireOutputDirectory, writeFailure, writeOutputFile } from "@kvorum/runtime/files";
import type { Report } from "@kvorum/scenario";
import { findScenario } from "@kvorum/scenario/find";
import { type LoadedScenario, loadOnTopology, withOverrides } from "@kvorum/scenario/loading";
import { magnitudeOf, parseSettings, type Settings, type SettingValue } from "@kvorum/scenario/settings";
import { importScripts } from "@kvorum/scripts";
import {
  checkLagPoint,
  countTooCloseToCall,
  findBoundary,
  findingsOf,
  findLag,
  isPassing,
  NO_LAG,
  orderPoints,
  predictCapacity,
  ROUTE_COLUMNS_MAX,
  ROUTES_NOTE,
  renderSweepCsv,
  renderSweepPage,
  routeColumns,
  type Sweep,
  type SweepPoint,
  summarizePoint,
  sweepColumns,
  sweptRoutesOf,
} from "@kvorum/sweep";
import type { CliContext } from "../../frame/cli-context.ts";
import { logConsole } from "../../frame/divert-console.ts";
import { chooseRegionCodes } from "../../frame/region-arguments.ts";
import { type CommandReport, type OutputOptions, runInterruptible } from "../../frame/run-command.ts";
import { type Lags, lagAssignments, lagWords } from "../../input/lag-option.ts";
import { formatTable } from "../../output/table.ts";
import { refusePipe, seedsFor } from "../run/run-seeds.ts";
import { planSweep, regionsInUse, type SweepPlan, type SweepQuestion } from "./plan-sweep.ts";
import { PointRunner } from "./point-runner.ts";

export interface SweepOptions extends SweepQuestion, OutputOptions {
  readonly on: "live" | "sim";
  readonly topology?: string;
  readonly lag?: Lags;
  readonly seeds?: SeedRange;
  readonly out?: string;
  readonly strict?: boolean;
}

/** The fewest seeds that give both a majority and a usable confidence interval. A live run takes too long to repeat by default. */
const DEFAULT_SEEDS = { sim: 3, live: 1 };

/** A point that fails is a result, and no error, unless the sweep is strict or the script also fails without what the sweep varies. */
export async function runSweepCommand(context: CliContext, name: string, options: SweepOptions): Promise<void> {
  await runInterruptible(context, options, async (interruption) => {
    const file = findScenario(context.directory, name);
    refusePipe(file, "a sweep");
    const topology = options.topology === undefined ? undefined : loadTopology(context.directory, options.topology);
    const loaded = await loadOnTopology(file, importScripts, topology);
    const { scenario } = loaded;
    const { placement } = options;
    const question = {
      ...options,
      ...(typeof placement === "string" && { placement: chooseRegionCodes(context, placement, regionsInUse(loaded)) }),
    };
    const out = resolve(context.directory, options.out ?? `reports/${scenario.name}-sweep`);
    requireOutputDirectory(out);
    using output = logConsole({ file: join(out, "sweep.output.log"), linesShownMax: 0 }, options);
    const { on, seeds: range = { first: scenario.seed, last: scenario.seed + DEFAULT_SEEDS[on] - 1 } } = options;
    const command = commandOf(name, options);
    const startedAtMs = performance.now();
    const lag = lagSettingsOf(options);
    const shared = { loaded, topology, lag, on, command, interruption, isStrict: options.strict === true };
    const runUnchanged = async (): Promise<Report | undefined> => {
      await using first = new PointRunner(context, { ...shared, seeds: seedsFor(1, range) });
      return (await first.runUnchanged())?.[0];
    };
    const plan = await planSweep(await withOverrides(loaded, lag), question, { lag, runUnchanged }).catch(
      output.rethrow,
    );
    const seeds = seedsFor(plan.kind === "grid" ? plan.points.length : 1, range);
    const runner = new PointRunner(context, { ...shared, seeds });
    const conclude = async (outcome: Outcome): Promise<Sweep> => {
      await runner[Symbol.asyncDispose]();
      const settings = settingsOf(plan, runner);
      const points = orderPoints(settings, pointsOf(plan, runner));
      const sweep: Sweep = {
        schemaVersion: 1,
        scenario: scenario.name,
        title: scenario.title ?? scenario.name,
        mode: on,
        command,
        settings,
        seeds,
        ...outcome,
        ...(plan.kind === "grid" && plan.placement !== undefined && { placement: plan.placement }),
        wallMs: Math.round(performance.now() - startedAtMs),
        points,
        ...sweptRoutesOf(scenario, points),
        tooCloseToCall: countTooCloseToCall(settings, points),
      };
      await writeSweep(sweep, out);
      return sweep;
    };
    const outcome = await execute(plan, runner)
      .then((found) => withFailuresAsWritten(found, { loaded, runner }))
      .catch(async (error: unknown) => {
        if (interruption.signal.aborted) {
          return STOPPED;
        }
        await conclude(STOPPED); // a run that fails does not lose the finished points either
        return output.rethrow(error);
      });
    const sweep = await conclude(outcome);
    const hasFailed =
      sweep.lag?.outcome === "fails_without_lag" ||
      sweep.failuresAsWritten !== undefined ||
      (shared.isStrict && sweep.points.some((point) => hasPointFailed(point, plan)));
    return {
      ...describe(context, sweep, { out, outputFile: output.findFile() }),
      ...(hasFailed && { exitCode: 1 as const }),
    };
  });
}

/** @throws KvorumError invalid_argument — the sweep varies the same lag */
function lagSettingsOf({ lag, vary = [], find }: SweepOptions): Settings {
  const settings = parseSettings(lagAssignments(lag));
  const varied = [...vary, find ?? ""]
    .map((it) => it.replace(/=.*/s, ""))
    .find((path) => Object.hasOwn(settings, path));
  if (varied !== undefined) {
    throw new KvorumError("invalid_argument", `the sweep varies ${varied}, so --lag cannot set it: omit --lag`);
  }
  return settings;
}

/** Under any seed. A search also looks for saturation. */
function hasPointFailed(point: SweepPoint, { kind }: SweepPlan): boolean {
  return !point.ok || point.failures.length > 0 || (kind === "find" && !isPassing(point));
}

type Outcome = Pick<Sweep, "complete" | "boundary" | "lag" | "failuresAsWritten">;

const STOPPED: Outcome = { complete: false, boundary: null };

async function execute(plan: SweepPlan, runner: PointRunner): Promise<Outcome> {
  if (plan.kind === "grid") {
    return { complete: (await runner.run(plan.points)) !== null, boundary: null };
  }
  const run = (values: readonly SettingValue[]): Promise<Sweep["points"] | null> =>
    runner.run(values.map((value) => ({ [plan.path]: value })));
  if (plan.kind === "find-lag") {
    const found = await findLag({ ...plan, run });
    return found === null ? STOPPED : { complete: true, ...found };
  }
  const evaluate = async (values: readonly SettingValue[]): Promise<readonly boolean[] | null> =>
    (await run(values))?.map(isPassing) ?? null;
  const boundary = await findBoundary(plan.range, evaluate, () => predictCapacity(runner.finished, plan.path));
  return { complete: boundary !== null, boundary };
}

/** Tells whether a script's points failed because of what was varied. A search for lag has its own point without lag. */
async function withFailuresAsWritten(
  outcome: Outcome,
  { loaded, runner }: { readonly loaded: LoadedScenario; readonly runner: PointRunner },
): Promise<Outcome> {
  const hasFailures = runner.finished.some(({ failures }) => failures.length > 0);
  if (loaded.play === null || !outcome.complete || outcome.lag !== undefined || !hasFailures) {
    return outcome;
  }
  const reports = await runner.runUnchanged();
  if (reports === null) {
    return STOPPED;
  }
  const { failures } = summarizePoint({}, reports);
  return failures.length === 0 ? outcome : { ...outcome, failuresAsWritten: failures };
}

function pointsOf(plan: SweepPlan, { finished }: PointRunner): Sweep["points"] {
  if (plan.kind !== "find-lag") {
    return finished;
  }
  const baseline = finished.find(({ values }) => values[plan.path] === NO_LAG);
  return finished.map((point) => checkLagPoint(point, baseline));
}

function settingsOf(plan: SweepPlan, { finished }: PointRunner): Sweep["settings"] {
  if (plan.kind === "grid") {
    return plan.settings;
  }
  const values = finished.flatMap((point) => point.values[plan.path] ?? []);
  return [{ path: plan.path, values: values.toSorted((a, b) => (magnitudeOf(a) ?? 0) - (magnitudeOf(b) ?? 0)) }];
}

/** A sweep without a finished point leaves the files of an earlier one alone. */
async function writeSweep(sweep: Sweep, directory: string): Promise<void> {
  if (sweep.points.length === 0) {
    return;
  }
  await mkdir(directory, { recursive: true }).catch((cause: unknown) => Promise.reject(writeFailure(directory, cause)));
  await writeOutputFile(join(directory, "sweep.json"), `${JSON.stringify(sweep)}\n`);
  await writeOutputFile(join(directory, "sweep.csv"), renderSweepCsv(sweep));
  await writeOutputFile(join(directory, "sweep.html"), renderSweepPage(sweep));
}

function describe(
  { directory, paint }: CliContext,
  sweep: Sweep,
  { out, outputFile }: { readonly out: string; readonly outputFile: string | undefined },
): CommandReport {
  const { points, seeds, wallMs } = sweep;
  if (points.length === 0) {
    return { document: sweep, text: "The sweep stopped before any point had finished.\n", exitCode: 1 };
  }
  const columns = sweepColumns(sweep);
  const table = formatTable(
    columns.map(({ heading, align }) => ({ title: heading, align })),
    [
      columns.map(({ unit }) => paint.faint(unit)),
      ...points.map((point, row) =>
        columns.map(({ cell }) => (point.saturated ? paint.bad(cell(point, row)) : cell(point, row))),
      ),
    ],
    paint,
  );
  const method = seeds.length === 1 ? "1 seed" : `means of ${seeds.length} seeds, ± the 95% confidence interval`;
  const took = `${counted(points.length, "point")} in ${formatRoughMs(wallMs)}`;
  const findings = findingsOf(sweep).join("\n");
  const lines = [
    // A search for lag has one answer. Its table is on the page.
    ...(sweep.lag === undefined
      ? [`${table}${paint.faint(`${took}; ${method}`)}`, routesText(sweep, paint), findings]
      : [findings, paint.faint(`${took}; ${counted(seeds.length, "seed")} each`)]),
    Object.entries({ html: join(out, "sweep.html"), csv: join(out, "sweep.csv"), log: outputFile })
      .flatMap(([kind, file]) =>
        file === undefined ? [] : `${paint.faint(kind.padEnd(6))}${relative(directory, file)}`,
      )
      .join("\n"),
  ];
  return {
    document: sweep,
    text: `${lines.filter((line) => line !== "").join("\n\n")}\n`,
    exitCode: sweep.complete ? 0 : 1,
  };
}

/** Empty without routes. */
function routesText(sweep: Sweep, paint: CliContext["paint"]): string {
  const columns = routeColumns(sweep, ROUTE_COLUMNS_MAX);
  if (columns.length === 0) {
    return "";
  }
  const table = formatTable(
    columns.map(({ heading, align }) => ({ title: heading, align })),
    sweep.points.map((point, row) => columns.map(({ cell }) => cell(point, row))),
    paint,
  );
  const more = (sweep.routes?.length ?? 0) - ROUTE_COLUMNS_MAX;
  return `${table}${paint.faint(`${ROUTES_NOTE}${more > 0 ? ` The page has ${counted(more, "more route")}.` : ""}`)}`;
}

function commandOf(name: string, options: SweepOptions): string {
  const { topology, lag, vary = [], find, placement, replicas, seeds, on, strict } = options;
  const words = [
    name,
    ...(topology === undefined ? [] : ["--topology", topology]),
    ...lagWords(lag),
    ...vary.flatMap((assignment) => ["--vary", assignment]),
    ...(find === undefined ? [] : ["--find", find]),
    ...(placement === undefined ? [] : ["--placement", ...(placement === true ? [] : [placement])]),
    ...(replicas === undefined ? [] : ["--replicas", `${replicas}`]),
    ...(seeds === undefined ? [] : ["--seeds", `${seeds.first}..${seeds.last}`]),
    ...(on === "live" ? ["--on", on] : []),
    ...(strict ? ["--strict"] : []),
  ];
  return `npx kvorum sweep ${words.map(shellWord).join(" ")}`;
}
