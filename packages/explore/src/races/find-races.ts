// findRaces(): runs every pair of an application's actions, and reports outcomes that no serial order gives.
import { KvorumError } from "@kvorum/base";
import type { Kv } from "@kvorum/sdk";
import { PAIR_RUNS_DEFAULT } from "../limits.ts";
import type { Snapshot } from "../model/log.ts";
import { type CommonOptions, createWaits, describeFailure, functionsOf, invalid, validateOptions } from "../options.ts";
import type { Run } from "../run/run.ts";
import { type Execute, openKvIn, withRunner } from "../run/runner.ts";
import { follow } from "../run/trace.ts";
import { type Anomaly, checkPair, type Reference, type RunActions, serialOutcomes } from "./check-pair.ts";
import { type ActionResult, type Outcome, outcomeOf } from "./outcome.ts";
import type { Finding, RaceReport } from "./race-report.ts";

/** What a races file exports. */
export interface RaceSpec<Fixture = unknown> {
  /** Fills the empty store before every run. Its result is passed to the actions. */
  readonly setup?: ((kv: Kv) => Fixture | Promise<Fixture>) | undefined;
  readonly actions: Readonly<Record<string, (kv: Kv, fixture: Fixture) => unknown>>;
  /** The ids of known findings. */
  readonly accept?: readonly string[] | undefined;
}

export interface FindRacesOptions extends CommonOptions {
  /** Called before each run. */
  readonly onProgress?: ((progress: RaceProgress) => void) | undefined;
}

export interface RaceProgress {
  /** The actions that are running. */
  readonly names: readonly string[];
  readonly pairsDone: number;
  readonly pairs: number;
}

/**
 * Resolves with the findings; it does not reject because of a race.
 * @throws KvorumError invalid_argument — a wrong argument, a setup that throws, or actions that are not deterministic
 * @example
 * const report = await findRaces(await import("./races.ts"));
 * assert(report.ok, formatRaceReport(report));
 */
export async function findRaces<Fixture>(spec: RaceSpec<Fixture>, options: FindRacesOptions = {}): Promise<RaceReport> {
  return await withRunner((execute) => findRacesWith(execute, spec, options, undefined));
}

/** @param prefix what the application wrote while it was loaded */
export async function findRacesWith<Fixture>(
  execute: Execute,
  spec: RaceSpec<Fixture>,
  options: FindRacesOptions,
  prefix: readonly Snapshot[] | undefined,
): Promise<RaceReport> {
  validateOptions(options, ["onProgress"]);
  const names = functionsOf(spec?.actions, "`actions`").map(([name]) => name);
  const { setup, accept = [] } = spec;
  if (setup !== undefined && typeof setup !== "function") {
    throw invalid("`setup` must be a function");
  }
  if (!Array.isArray(accept) || accept.some((id) => typeof id !== "string")) {
    throw invalid('`accept` must be a list of ids, such as ["lost-update:pay:users"]');
  }
  const pairs = names.flatMap((name, i) => names.slice(i).map((other) => [name, other]));
  const searchOptions = { runs: options.runs ?? PAIR_RUNS_DEFAULT, seed: options.seed ?? 1 };
  let pairsDone = 0;
  const runnerFor = (running: readonly string[]): RunActions => {
    const shared = { waits: createWaits(options), faults: [], prefix };
    return (...[selected, runOptions]) => {
      options.onProgress?.({ names: running, pairsDone, pairs: pairs.length });
      return runActions((body) => execute(body, { ...shared, ...runOptions }), spec, selected, runOptions.mode);
    };
  };
  const warnings = await inspectActions(names, runnerFor);
  const alone = new Map<string, readonly Reference[]>();
  for (const name of names) {
    alone.set(name, await serialOutcomes(runnerFor([name]), [name], { ...searchOptions, runs: PAIR_RUNS_DEFAULT }));
  }
  const found: { anomaly: Anomaly; pair: readonly string[] }[] = [];
  let [runs, exhaustivePairs] = [0, 0];
  for (const pair of pairs) {
    const { anomalies, coverage } = await checkPair({
      runActions: runnerFor(pair),
      names: pair,
      alone: pair.map((name) => alone.get(name) ?? []),
      options: searchOptions,
    });
    found.push(...anomalies.map((anomaly) => ({ anomaly, pair })));
    runs += coverage.runs;
    exhaustivePairs += coverage.isExhaustive ? 1 : 0;
    pairsDone++;
  }
  const findings = groupByCause(found, accept);
  const unused = accept.filter((id) => !findings.some(({ ids }) => ids.includes(id)));
  warnings.push(...unused.map((id) => `the accepted id ${JSON.stringify(id)} matches no finding`));
  const ok = findings.every(({ kind, isAccepted }) => kind !== "race" || isAccepted);
  return { ok, findings, pairs: pairs.length, exhaustivePairs, runs, warnings };
}

async function runActions<Fixture>(
  execute: (body: (run: Run) => unknown) => ReturnType<Execute>,
  { setup, actions }: RaceSpec<Fixture>,
  names: readonly string[],
  mode: Parameters<RunActions>[1]["mode"],
): ReturnType<RunActions> {
  let outcome: Outcome | undefined;
  let actors: readonly string[] | undefined;
  const trace = await execute(async (run) => {
    [outcome, actors] = [undefined, undefined];
    const fixture = (await setup?.(openKvIn(run))) as Fixture;
    await run.together([], "default"); // handles the messages that setup enqueued
    const setupIndex = run.store.log.newest.index;
    const results: ActionResult[] = [];
    const finished = run.together(
      names.map((name, i) => [
        name,
        async () => {
          results[i] = await resultOf(() => actions[name]?.(openKvIn(run), fixture));
        },
      ]),
      mode,
    );
    actors = run.actorIds;
    await finished;
    outcome = outcomeOf(results, run.store.log, setupIndex);
  });
  if (actors === undefined) {
    const cause = trace.failure?.kind === "error" ? trace.failure.error : undefined;
    throw new KvorumError("invalid_argument", `setup failed: ${trace.failure && describeFailure(trace.failure)}`, {
      remedy: "setup runs before every schedule, on an empty store",
      cause,
    });
  }
  const firstActionStep = trace.steps.findIndex(({ task }) => actors?.includes(task.actor));
  return { ...trace, outcome, actors, firstActionStep };
}

async function resultOf(action: () => unknown): Promise<ActionResult> {
  try {
    const value = await action();
    const isResponse = typeof Response === "function" && value instanceof Response;
    return { verb: "returned", value: isResponse ? await contentOf(value) : value };
  } catch (error) {
    return { verb: "threw", value: error };
  }
}

async function contentOf(response: Response): Promise<unknown> {
  const text = response.bodyUsed ? "" : await response.text();
  const isJson = text !== "" && response.headers.get("content-type")?.includes("json");
  const location = response.headers.get("location");
  return {
    status: response.status,
    body: isJson ? JSON.parse(text) : text,
    ...(location === null ? {} : { location }),
  };
}

/** An action that throws or makes no call would pass without having been examined. */
async function inspectActions(
  names: readonly string[],
  runnerFor: (names: readonly string[]) => RunActions,
): Promise<string[]> {
  const warnings: string[] = [];
  let idleActions = 0;
  for (const name of names) {
    const run = await runnerFor([name])([name], { mode: "serial", createChooser: () => follow([]) });
    const result = run.outcome?.results[0];
    const isIdle = run.failure === null && !run.steps.some(({ task }) => task.action.kind === "call");
    idleActions += isIdle ? 1 : 0;
    if (result?.verb === "threw") {
      warnings.push(`${name} throws when it runs alone: ${describeFailure({ kind: "error", error: result.value })}`);
    } else if (isIdle) {
      warnings.push(`${name} makes no KV call`);
    }
  }
  if (idleActions === names.length) {
    throw new KvorumError("invalid_argument", `nothing was examined: ${warnings.join("; ")}`, {
      remedy: "actions must use Deno.openKv(), or the `kv` that they are passed",
    });
  }
  return warnings;
}

function groupByCause(
  found: readonly { anomaly: Anomaly; pair: readonly string[] }[],
  accept: readonly string[],
): readonly Finding[] {
  const groups = Map.groupBy(found, ({ anomaly: { kind, cause, site, id } }) =>
    [kind, cause, site || id, accept.includes(id)].join(" "),
  );
  const findings = [...groups.values()].flatMap((group): Finding[] => {
    if (group[0] === undefined) {
      return [];
    }
    const { id, ...example } = group[0].anomaly;
    const pairs = [...new Set(group.map(({ pair }) => pair))];
    const ids = [...new Set(group.map(({ anomaly }) => anomaly.id))];
    return [{ ...example, pairs, ids, isAccepted: accept.includes(id) }];
  });
  return findings.sort((a, b) => Number(b.kind === "race") - Number(a.kind === "race"));
}
