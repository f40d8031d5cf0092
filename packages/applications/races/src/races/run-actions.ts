// Runs some of an application's actions together, after its setup, and collects what they left behind.

import { KvorumError } from "@kvorum/base";
import type { Snapshot } from "../model/log.ts";
import { describeFailure } from "../options.ts";
import type { Run, RunOptions } from "../run/run.ts";
import type { Execute } from "../run/runner.ts";
import type { Mode } from "../run/scheduler.ts";
import type { Chooser, Trace } from "../run/trace.ts";
import { type ActionResult, outcomeOf, type RunOutcome, responseValue, withReplacedValues } from "./outcome.ts";
import { withoutBookmarks } from "./without-bookmarks.ts";

export interface RaceAction {
  readonly name: string;
  /** The variable parts of a request, as text. */
  readonly input?: string;
  readonly perform: (run: Run, fixture: unknown) => unknown;
}

export interface ActionsRun extends Trace {
  /** Undefined if the run failed. */
  readonly outcome: RunOutcome | undefined;
  /** The actor of each action. */
  readonly actors: readonly string[];
  /** Earlier steps belong to setup. */
  readonly firstActionStep: number;
  readonly snapshots: readonly Snapshot[];
}

export type RunActions = (
  actions: readonly RaceAction[],
  options: {
    readonly mode: Mode;
    readonly createChooser: () => Chooser;
    readonly hasCallSites?: boolean;
    readonly isPerturbed?: boolean;
    readonly pinning?: RunOptions["pinning"];
    readonly randomVariant?: RunOptions["randomVariant"];
    readonly planned?: RunOptions["planned"];
  },
) => Promise<ActionsRun>;

export interface ActionsOptions extends Pick<RunOptions, "prefix" | "waits" | "isReplay"> {
  /** Its result is the actions' fixture. */
  readonly setup?: (run: Run) => unknown;
  /** Called before each run. */
  readonly onRun: () => void;
}

export function createRunActions(execute: Execute, { setup, onRun, ...shared }: ActionsOptions): RunActions {
  return async (actions, { mode, ...options }) => {
    onRun();
    let outcome: RunOutcome | undefined;
    let actors: readonly string[] | undefined;
    let snapshots: readonly Snapshot[] = [];
    let bookmarks: ReadonlySet<string> = new Set();
    const body = async (run: Run): Promise<void> => {
      [outcome, actors] = [undefined, undefined];
      const { log } = run.store;
      snapshots = log.snapshots;
      bookmarks = run.gateway.bookmarks;
      const prefixIndex = log.newest.index;
      const fixture = await setup?.(run);
      await run.together([], "default"); // handles the messages that setup enqueued
      const setupIndex = log.newest.index;
      const results: ActionResult[] = [];
      const finished = run.together(
        actions.map(({ name, perform }, i) => [
          name,
          async () => {
            results[i] = await resultOf(() => perform(run, fixture));
          },
        ]),
        mode,
      );
      actors = run.actorIds;
      await finished;
      outcome = outcomeOf(results, log, run, { prefixIndex, setupIndex });
    };
    const trace = await execute(body, { ...shared, ...options, faults: [], hasLateWork: true });
    if (actors === undefined) {
      const cause = trace.failure?.kind === "error" ? trace.failure.error : undefined;
      throw new KvorumError("invalid_argument", `setup failed: ${trace.failure && describeFailure(trace.failure)}`, {
        remedy: "setup runs before every schedule, on an empty store",
        cause,
      });
    }
    const firstActionStep = trace.steps.findIndex(({ task }) => actors?.includes(task.actor));
    outcome &&= withoutBookmarks(withReplacedValues(outcome, trace.steps.slice(firstActionStep), snapshots), bookmarks);
    return { ...trace, outcome, actors, firstActionStep, snapshots };
  };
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
  const { status, headers } = response;
  const text = response.bodyUsed ? "" : await response.text();
  return responseValue({ status, text, type: headers.get("content-type"), location: headers.get("location") });
}
