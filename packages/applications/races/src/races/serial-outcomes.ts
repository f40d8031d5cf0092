// The outcomes that are known to be correct: those of running one action or queue handler at a time, in every order.
// An action includes the work after its response. Another action may run before its timers fire, unless that loses an update.
import { describeFailure, invalid } from "../options.ts";
import { uncheckedReads } from "../report/diagnose.ts";
import { formatRows, rowsOf } from "../report/format-trace.ts";
import { withHiddenValues } from "../report/format-value.ts";
import type { Mode } from "../run/scheduler.ts";
import { follow, type Step, scheduleOf } from "../run/trace.ts";
import { type Program, type SearchOptions, search } from "../search/search.ts";
import { isSerializable } from "./call-order.ts";
import { formatOutcome, maskOutcome, type OutcomeText } from "./outcome.ts";
import type { ActionsRun, RaceAction, RunActions } from "./run-actions.ts";

/** Repetitions of the serial orders when their outcomes depend on values that a run does not control. */
const UNCONTROLLED_REPEATS = 8;

export interface Subject {
  readonly runActions: RunActions;
  readonly actions: readonly RaceAction[];
  readonly options: SearchOptions;
  /** Replaces what a report must not show. */
  readonly hide?: ((value: unknown) => unknown) | undefined;
}

export class SerialOutcomes {
  #subject: Subject;
  /** One serial run for each distinct outcome, keyed by its unmasked text. */
  readonly #runs = new Map<string, ActionsRun>();
  #masked: readonly OutcomeText[] | undefined;
  /** Undefined until a mask is needed: finding out takes a run. */
  #isUncontrolled: boolean | undefined;

  /** @throws KvorumError invalid_argument — the actions do not finish */
  static async find(subject: Subject, isUncontrolled?: boolean): Promise<SerialOutcomes> {
    const outcomes = new SerialOutcomes(subject, isUncontrolled);
    await outcomes.#search();
    return outcomes;
  }

  private constructor(subject: Subject, isUncontrolled: boolean | undefined) {
    this.#subject = subject;
    this.#isUncontrolled = isUncontrolled;
  }

  get subject(): Subject {
    return this.#subject;
  }

  /** From now on, each concurrent run of `subject` passes through the filter, which also gets the serial runs known by then. */
  filterConcurrentRuns(filter: (run: ActionsRun, serialRuns: readonly ActionsRun[]) => ActionsRun): void {
    const unfiltered = this.#subject;
    this.#subject = {
      ...unfiltered,
      runActions: async (actions, options) => {
        const run = await unfiltered.runActions(actions, options);
        return options.mode === "concurrent" ? filter(run, this.runs) : run;
      },
    };
  }

  get runs(): readonly ActionsRun[] {
    return [...this.#runs.values()];
  }

  hasExactly(run: ActionsRun): boolean {
    return this.#runs.has(keyOf(exactText(run)));
  }

  /**
   * Whether one schedule gives different outcomes, because values come from a source that a run does not control, such as a pool
   * of random bytes. Lists are then compared in any order, since such ids decide it.
   */
  async isUncontrolled(): Promise<boolean> {
    const [first] = this.runs;
    if (this.#isUncontrolled === undefined && first !== undefined) {
      const repeated = await programOf(this.subject, "serial")(() => follow(scheduleOf(first)), false);
      this.#isUncontrolled = !this.hasExactly(repeated);
    }
    return this.#isUncontrolled === true;
  }

  /** The serial outcomes, with ids and timestamps masked. */
  async masked(): Promise<readonly OutcomeText[]> {
    if (this.#masked === undefined) {
      // One sample of each order may miss outcomes that depend on the values.
      for (let i = 0; (await this.isUncontrolled()) && i < UNCONTROLLED_REPEATS; i++) {
        if (!this.subject.options.isBudgetSpent?.()) {
          await this.#search();
        }
      }
      const masked: OutcomeText[] = [];
      for (const run of this.runs) {
        masked.push(await this.mask(run, "serial"));
      }
      this.#masked = masked;
    }
    return this.#masked;
  }

  /** Repeats the run with another clock and other random values. */
  async mask(run: ActionsRun, mode: Mode): Promise<OutcomeText> {
    const { runActions, actions } = this.subject;
    const isOrdered = !(await this.isUncontrolled());
    const createChooser = (): ReturnType<typeof follow> => follow(scheduleOf(run));
    const perturbed = run.outcome && (await runActions(actions, { mode, createChooser, isPerturbed: true })).outcome;
    return run.outcome && perturbed ? maskOutcome(run.outcome, [perturbed], isOrdered) : exactText(run);
  }

  /** Never cut short by the time budget: a missing order would make a correct outcome a finding. */
  async #search(): Promise<void> {
    const { actions, options, hide } = this.subject;
    await search(programOf(this.subject, "serial"), options, (run) => {
      const { failure, steps } = run;
      if (failure !== null) {
        const table = withHiddenValues(hide, () => formatRows(rowsOf(steps)));
        const names = [...new Set(actions.map(({ name }) => name))].join(", then ");
        throw invalid(`${names} cannot finish even without concurrency: ${describeFailure(failure)}\n\n${table}`);
      }
      if (!this.hasExactly(run) && !hasOutdatedLateWork(run)) {
        this.#runs.set(keyOf(exactText(run)), run);
      }
      return false;
    });
  }
}

/** Whether work was interrupted by a timer after a response, and then committed by a read that another actor had outdated. */
function hasOutdatedLateWork(run: ActionsRun): boolean {
  const steps = run.steps.slice(run.firstActionStep);
  if (!steps.some(({ task }) => task.deferral !== undefined && task.action.kind === "call") || isSerializable(steps)) {
    return false;
  }
  // The actor may also be a request that was sleeping when another one's timer fired.
  const hasPaused = (step: Step | undefined): boolean =>
    step !== undefined && (step.task.action.kind === "time" || hasPaused(step.previous));
  return (
    steps.some((step) => step.outcome?.kind === "check_failed" && hasPaused(step)) ||
    uncheckedReads(run.steps).length > 0
  );
}

export function programOf(
  { runActions, actions }: Pick<Subject, "runActions" | "actions">,
  mode: Mode,
): Program<ActionsRun> {
  return (createChooser, hasCallSites) => runActions(actions, { mode, createChooser, hasCallSites });
}

export function exactText({ outcome, failure }: ActionsRun): OutcomeText {
  return outcome === undefined ? { results: [], data: [`${failure?.kind}`] } : formatOutcome(outcome);
}

export function keyOf({ results, data }: OutcomeText): string {
  return [...results, ...data].join("\n");
}
