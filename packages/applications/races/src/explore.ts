// explore(): reruns a test under the schedules that the consistency model allows, and reports the smallest one that fails.
import { counted, isError, KvorumError } from "@kvorum/base";
import type { Kv } from "@kvorum/sdk";
import { type CommonOptions, createWaits, describeFailure, functionsOf, invalid, validateOptions } from "./options.ts";
import { diagnose } from "./report/diagnose.ts";
import { formatRows, rowsOf } from "./report/format-trace.ts";
import { FAULTS, type Fault } from "./run/gateway.ts";
import type { Run } from "./run/run.ts";
import { openKvIn, withRunner } from "./run/runner.ts";
import { findApplicationLine } from "./run/stacks.ts";
import { type Failure, follow, scheduleOf, type Trace } from "./run/trace.ts";
import { type Coverage, describeCoverage, type Program, search, shrink } from "./search/search.ts";

/** Runs of a search: about a second of CPU time. */
const RUNS_DEFAULT = 1_000;

/** One run: an empty store, and virtual time. */
export interface World {
  /** Outside together(), its calls are immediate and their effects visible everywhere. */
  readonly kv: Kv;
  /** The fault that this run has injected so far. */
  readonly injected: { readonly fault: Fault; readonly actor: string } | null;
  /**
   * Runs the actors concurrently, each with a session of its own, and then the queue handlers that they caused. Rejects with
   * the exception of an actor. The result of a crashed actor is undefined.
   */
  together<Actors extends Readonly<Record<string, (kv: Kv) => unknown>>>(
    actors: Actors,
  ): Promise<{ [Name in keyof Actors]: Awaited<ReturnType<Actors[Name]>> }>;
  /** Checked after every commit in together(). The run fails if the predicate returns false or throws. */
  always(name: string, predicate: (kv: Kv) => unknown): void;
  /** The search fails unless the condition is true in at least one run. */
  sometimes(name: string, condition: boolean): void;
  /** Makes an effect outside the store one step of the schedule. `work` runs alone, with real timers. */
  step<T>(name: string, work: () => T): Promise<Awaited<T>>;
  /** Waits for that much virtual time. */
  advance(durationMs: number): Promise<void>;
}

export interface ExploreOptions extends CommonOptions {
  /** Faults to inject, at most one per run. Default: none. */
  readonly faults?: readonly Fault[] | undefined;
  /** The token of a failure: only that schedule is run. */
  readonly replay?: string | undefined;
}

export interface ExploreResult extends Coverage {
  /** The coverage in a sentence. */
  readonly summary: string;
}

const TOKEN_PREFIX = "v1:";

/**
 * Calls `test` once per schedule. Deno.openKv() handles follow it if "kvorum/testing/register" was imported before they were opened.
 * @throws KvorumError expectation_failed — a schedule fails. `details` has `replay`, `run` and `cause`
 * @throws KvorumError invalid_argument — a wrong option, a token that no longer fits, or a test that is not deterministic
 * @example
 * await explore(async (world) => {
 *   await world.kv.set(["seats"], 1);
 *   const booked = await world.together({ ada: (kv) => book(kv, "ada"), bob: (kv) => book(kv, "bob") });
 *   assert(!(booked.ada && booked.bob));
 * });
 */
export async function explore(test: (world: World) => unknown, options: ExploreOptions = {}): Promise<ExploreResult> {
  validateOptions(options, ["faults", "replay"]);
  const { runs = RUNS_DEFAULT, seed = 1, faults = [], replay } = options;
  if (typeof test !== "function") {
    throw invalid("explore() takes a function: explore(async (world) => { … })");
  }
  if (!Array.isArray(faults) || faults.some((fault) => !FAULTS.includes(fault))) {
    throw invalid(`faults must be a list of ${FAULTS.join(", ")}: received ${JSON.stringify(faults)}`);
  }
  const waits = createWaits(options);
  const conditions = new Map<string, boolean>();
  return await withRunner(async (execute) => {
    const program: Program<Trace> = (createChooser, hasCallSites) =>
      execute((run) => test(createWorld(run, conditions)), { createChooser, hasCallSites, faults, waits });
    if (replay !== undefined) {
      return await replayToken(program, replay);
    }
    let failed: Trace | undefined;
    const coverage = await search(program, { runs, seed }, (trace) => {
      failed = trace.failure === null ? undefined : trace;
      if (failed === undefined && !trace.steps.some(({ task }) => ["call", "external"].includes(task.action.kind))) {
        throw invalid(
          'explore() examined nothing: no actor of world.together() made a KV call. Use the actor\'s `kv`, or import "kvorum/testing/register" before the application',
        );
      }
      return failed !== undefined;
    });
    if (failed?.failure) {
      const identity = identityOf(failed.failure);
      const smallest = await shrink(
        program,
        failed,
        ({ failure }) => failure !== null && identityOf(failure) === identity,
      );
      throw failureError(smallest, coverage.runs);
    }
    const summary = describeCoverage(coverage);
    const unmet = [...conditions].flatMap(([name, wasTrue]) => (wasTrue ? [] : `"${name}"`));
    if (unmet.length > 0) {
      throw new KvorumError("expectation_failed", `sometimes ${unmet.join(", ")} was never true in ${summary}`, {
        remedy: "raise `runs`, or check that the test can reach this state",
      });
    }
    return { ...coverage, summary };
  });
}

/** A class, because V8 allocates the getter of an object literal in the old generation, where it retains the run until a full GC. */
class WorldState {
  readonly kv: Kv;
  readonly #run: Run;

  constructor(run: Run) {
    this.kv = openKvIn(run);
    this.#run = run;
  }

  get injected(): World["injected"] {
    return this.#run.gateway.injected;
  }
}

function createWorld(run: Run, conditions: Map<string, boolean>): World {
  return Object.assign<WorldState, Omit<World, keyof WorldState>>(new WorldState(run), {
    together: async (actors) => {
      const entries = functionsOf<(kv: Kv) => unknown>(actors, "the argument of together()");
      const results = await run.together(
        entries.map(([name, actor]) => [name, () => actor(openKvIn(run))]),
        "concurrent",
      );
      return Object.fromEntries(entries.map(([name], i) => [name, results[i]])) as never;
    },
    always: (name, predicate) => run.addInvariant(name, () => predicate(openKvIn(run))),
    sometimes: (name, condition) => void conditions.set(name, conditions.get(name) === true || Boolean(condition)),
    step: (name, work) => run.external(name, work),
    advance: (durationMs) => {
      if (!(Number.isFinite(durationMs) && durationMs >= 0)) {
        throw invalid(`advance() takes a number of milliseconds: received ${durationMs}`);
      }
      return new Promise((resolve) => run.setTimer(Math.ceil(durationMs), resolve));
    },
  });
}

async function replayToken(program: Program<Trace>, token: string): Promise<ExploreResult> {
  if (typeof token !== "string" || !token.startsWith(TOKEN_PREFIX)) {
    throw invalid(`replay must be the token of a failure, such as "v1:ada.1>bob.0": received ${JSON.stringify(token)}`);
  }
  const schedule = token.slice(TOKEN_PREFIX.length).split(",").filter(Boolean);
  const trace = await program(() => follow(schedule), true);
  const missed = schedule.find((id) => !scheduleOf(trace).includes(id));
  if (missed !== undefined) {
    throw invalid(
      `the replay token no longer fits: the run never offered the choice ${missed}. Pass the same \`faults\`, or remove \`replay\` to search again`,
    );
  }
  if (trace.failure !== null) {
    throw failureError(trace, 1);
  }
  return { runs: 1, sampledRuns: 0, isExhaustive: false, completeDeviations: -1, summary: "1 replayed schedule" };
}

/** Shrinking must keep the same assertion failing, though the values in its message may change. */
function identityOf(failure: Failure): string {
  if (failure.kind !== "error") {
    return failure.kind === "invariant" ? failure.message : failure.kind;
  }
  const stack = isError(failure.error) ? (failure.error.stack ?? "") : "";
  return findApplicationLine(stack) ?? "error";
}

function failureError(trace: Trace, run: number): KvorumError {
  const { steps, choices, failure } = trace;
  const deviations = choices.filter(({ options, chosen }) => options[chosen]?.isDeviation).length;
  const schedule = scheduleOf(trace);
  const replay = `${TOKEN_PREFIX}${schedule.join(",")}`;
  const { cause, explanation, fix } = diagnose(steps);
  const rows = rowsOf(steps);
  const isExplained = failure?.kind !== "endless" && (schedule.length > 0 || cause !== "order");
  const paragraphs = [
    `${failure === null ? "" : describeFailure(failure)}`.trimEnd(),
    `Run ${run} failed, with ${counted(deviations, "deviation")} from the default schedule${rows.length > 0 ? ":" : "."}`,
    formatRows(rows),
    isExplained ? `${explanation}\n${fix}` : "",
    `Replay it with { replay: ${JSON.stringify(replay)} }`,
  ];
  return new KvorumError("expectation_failed", paragraphs.filter(Boolean).join("\n\n"), {
    details: { replay, run, cause },
    remedy: fix,
    cause: failure?.kind === "error" ? failure.error : undefined,
  });
}
