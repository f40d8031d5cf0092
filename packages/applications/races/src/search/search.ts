// Runs a program under many schedules, checks that it is repeatable, and shrinks a schedule that fails.
import { counted, createPrng, KvorumError } from "@kvorum/base";
import { minimalList } from "@kvorum/runtime";
import { isApplicationSite } from "@kvorum/sdk";
import { CHOICE_STEPS_MAX, SHRINK_RUNS_MAX } from "../limits.ts";
import {
  type Chooser,
  follow,
  ownFramesOf,
  type Schedule,
  type Step,
  scheduleOf,
  siteOf,
  type Trace,
} from "../run/trace.ts";
import { Enumeration, scheduleOfCandidate } from "./enumeration.ts";
import { partialOrderSampling, probabilisticConcurrencyTesting } from "./random-priorities.ts";

/** Enumeration gets the first runs to itself, because most races need one deviation. After that it alternates with random runs. */
const ENUMERATION_FIRST_RUNS = 100;

/** Runs the program once. */
export type Program<Result extends Trace> = (createChooser: () => Chooser, hasCallSites: boolean) => Promise<Result>;

export interface Coverage {
  /** Schedules that were run, without repetitions and shrinking. */
  readonly runs: number;
  /** Those of them with random priorities. */
  readonly sampledRuns: number;
  /** Every schedule of the model was run. */
  readonly isExhaustive: boolean;
  /** Every schedule with at most this many deviations was run; -1 if not even all serial orders. Null when exhaustive. */
  readonly completeDeviations: number | null;
}

export interface SearchOptions {
  readonly runs: number;
  readonly seed: number;
  /** Whether this search has spent its share of the time budget, so that optional runs are left out. */
  readonly isBudgetSpent?: () => boolean;
}

const NONDETERMINISM_REMEDY =
  "reset state that outlives a run (caches, counters, module-level variables) at the start of the function, or in setup(); " +
  "stub network calls, or wrap them in world.step()";

/** The program behaved differently when a schedule was repeated. */
export class Nondeterminism extends KvorumError {
  readonly #problem: string;

  constructor(finding: string, cause?: unknown) {
    const problem = `the program is not deterministic: ${finding}`;
    const message = `${problem}. To fix this, ${NONDETERMINISM_REMEDY}`;
    super("invalid_argument", message, { remedy: NONDETERMINISM_REMEDY, cause });
    this.#problem = problem;
  }

  /** The message without the remedy. */
  get problem(): string {
    return this.#problem;
  }
}

/** @param visit sees every run, and returns true to stop */
export async function search<Result extends Trace>(
  program: Program<Result>,
  { runs: runsMax, seed }: SearchOptions,
  visit: (result: Result) => boolean | Promise<boolean>,
): Promise<Coverage> {
  const enumeration = new Enumeration();
  const firstRuns = Math.min(ENUMERATION_FIRST_RUNS, runsMax / 2);
  let runs = 0;
  let sampledRuns = 0;
  let expectedChoices = 0;
  while (runs < runsMax) {
    const isSampled = runs >= firstRuns && runs % 2 === 1;
    const candidate = isSampled ? undefined : enumeration.next();
    let result: Result;
    if (candidate !== undefined) {
      const schedule = scheduleOfCandidate(candidate);
      result = await (runs === 0 ? runTwice(program, schedule) : program(() => follow(schedule), false));
      assertFollowed(schedule, result);
      enumeration.expand(candidate, result);
      expectedChoices = Math.max(expectedChoices, result.choices.length);
    } else if (!isSampled && enumeration.completeDeviations === Number.POSITIVE_INFINITY) {
      break;
    } else {
      const sample = sampledRuns++;
      const strategy = sample % 2 === 0 ? partialOrderSampling : probabilisticConcurrencyTesting;
      result = await program(() => strategy(createPrng(seed, `run ${sample}`), expectedChoices), false);
    }
    runs++;
    if (await visit(result)) {
      break;
    }
  }
  const { completeDeviations } = enumeration;
  const isExhaustive = completeDeviations === Number.POSITIVE_INFINITY;
  return { runs, sampledRuns, isExhaustive, completeDeviations: isExhaustive ? null : completeDeviations };
}

/** Resets choices to their defaults while the run still fails. The result has call sites. */
export async function shrink<Result extends Trace>(
  program: Program<Result>,
  failed: Result,
  stillFails: (result: Result) => boolean | Promise<boolean>,
  isBudgetSpent?: () => boolean,
): Promise<Result> {
  let smallest = scheduleOf(failed);
  let runs = 0;
  await minimalList(smallest, async (part) => {
    const result = ++runs > SHRINK_RUNS_MAX || isBudgetSpent?.() ? undefined : await program(() => follow(part), false);
    const fails = result !== undefined && (await stillFails(result));
    smallest = fails ? scheduleOf(result) : smallest;
    return fails;
  });
  const repeated = await runTwice(program, smallest);
  if (!(await stillFails(repeated))) {
    assertSameCalls(failed, await program(() => follow(scheduleOf(failed)), true));
    const cause = failed.failure?.kind === "error" ? failed.failure.error : undefined;
    throw new Nondeterminism("a schedule failed once, and then passed with the same calls", cause);
  }
  return repeated;
}

/** @throws KvorumError invalid_argument — the two runs make different calls */
export async function runTwice<Result extends Trace>(program: Program<Result>, schedule: Schedule): Promise<Result> {
  const first = await program(() => follow(schedule), true);
  assertSameCalls(first, await program(() => follow(schedule), true));
  return first;
}

/** Keys and values may differ: a monotonic id generator, for one, keeps state between runs and is harmless. */
function assertSameCalls(first: Trace, second: Trace): void {
  const shapeOf = (step: Step | undefined): string => {
    const action = step?.task.action;
    const method = action?.kind === "call" ? `${action.call?.method}()` : action?.kind;
    return step === undefined ? "nothing" : `${step.task.actor}'s ${method}`;
  };
  for (let i = 0; i < Math.min(Math.max(first.steps.length, second.steps.length), CHOICE_STEPS_MAX); i++) {
    const pair = [first.steps[i], second.steps[i]];
    // Whether a stack reaches the application through a library varies with the runtime's own frames in it.
    const [oneSite, otherSite] = pair.map((step) => (step && isApplicationSite(ownFramesOf(step)) ? siteOf(step) : ""));
    if (shapeOf(pair[0]) !== shapeOf(pair[1]) || (oneSite && otherSite && oneSite !== otherSite)) {
      const [one, other] = [oneSite, otherSite].map((site, j) => `${shapeOf(pair[j])}${site ? ` at ${site}` : ""}`);
      throw new Nondeterminism(`with the same schedule, step ${i + 1} was first ${one}, and then ${other}`);
    }
  }
}

function assertFollowed(schedule: Schedule, trace: Trace): void {
  const taken = scheduleOf(trace);
  const missed = schedule.find((id) => !taken.includes(id));
  if (missed !== undefined && trace.failure === null) {
    throw new Nondeterminism(`an earlier run offered the choice ${missed}, and its repetition did not`);
  }
}

export function describeCoverage({ runs, sampledRuns, completeDeviations }: Coverage): string {
  if (completeDeviations === null) {
    return `${counted(runs - sampledRuns, "schedule")} (exhaustive)`;
  }
  const complete =
    completeDeviations < 1 ? "" : `, including all with up to ${counted(completeDeviations, "deviation")}`;
  return `${counted(runs, "schedule")}${complete}; ${sampledRuns} sampled (not exhaustive)`;
}
