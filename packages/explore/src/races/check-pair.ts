// Compares the outcomes of two concurrent actions with those of their serial orders.
import { PAIR_ANOMALIES_MAX } from "../limits.ts";
import { describeFailure, invalid } from "../options.ts";
import { abandonedCommit, diagnose } from "../report/diagnose.ts";
import { formatRows, rowsOf, shorten } from "../report/format-trace.ts";
import { partsOfKey } from "../report/format-value.ts";
import type { Mode } from "../run/scheduler.ts";
import { type Chooser, follow, scheduleOf, siteOf, type Trace } from "../run/trace.ts";
import { type Coverage, type Program, type SearchOptions, search, shrink } from "../search/search.ts";
import { formatOutcome, maskOutcome, type Outcome, type OutcomeText } from "./outcome.ts";
import type { Finding, FindingKind } from "./race-report.ts";

export interface ActionsRun extends Trace {
  /** Undefined if the run failed. */
  readonly outcome: Outcome | undefined;
  /** The actor of each action. */
  readonly actors: readonly string[];
  /** Earlier steps belong to setup. */
  readonly firstActionStep: number;
}

export type RunActions = (
  names: readonly string[],
  options: {
    readonly mode: Mode;
    readonly createChooser: () => Chooser;
    readonly hasCallSites?: boolean;
    readonly isPerturbed?: boolean;
  },
) => Promise<ActionsRun>;

/** An outcome that is known to be correct. */
export interface Reference {
  readonly exact: OutcomeText;
  readonly masked: OutcomeText;
}

export type Anomaly = Omit<Finding, "pairs" | "ids" | "isAccepted"> & { readonly id: string };

export interface PairCheck {
  readonly runActions: RunActions;
  readonly names: readonly string[];
  /** The outcomes of each action when it runs alone. */
  readonly alone: readonly (readonly Reference[])[];
  readonly options: SearchOptions;
}

const DIFFERENCE_LINES_MAX = 5;
const DIFFERENCE_CHARS_MAX = 160;

/** The outcomes of running one action or queue handler at a time, in every order. */
export async function serialOutcomes(
  runActions: RunActions,
  names: readonly string[],
  options: SearchOptions,
): Promise<readonly Reference[]> {
  const program = programOf(runActions, names, "serial");
  const references = new Map<string, Reference>();
  await search(program, options, async (run) => {
    const exact = exactText(run);
    if (run.failure !== null) {
      const table = formatRows(rowsOf(run.steps));
      throw invalid(
        `${names.join(", then ")} cannot finish even without concurrency: ${describeFailure(run.failure)}\n\n${table}`,
      );
    }
    if (!references.has(keyOf(exact))) {
      references.set(keyOf(exact), { exact, masked: await maskedText(runActions, names, "serial", run) });
    }
    return false;
  });
  return [...references.values()];
}

export async function checkPair(check: PairCheck): Promise<{ anomalies: readonly Anomaly[]; coverage: Coverage }> {
  const { runActions, names, options } = check;
  const serial = await serialOutcomes(runActions, names, options);
  const program = programOf(runActions, names, "concurrent");
  const [exactKeys, maskedKeys] = [serial.map(({ exact }) => keyOf(exact)), serial.map(({ masked }) => keyOf(masked))];
  /** Undefined for an outcome that a serial order gives. */
  const classify = async (run: ActionsRun): Promise<{ kind: FindingKind; key: string } | undefined> => {
    if (exactKeys.includes(keyOf(exactText(run)))) {
      return undefined;
    }
    const masked = await maskedText(runActions, names, "concurrent", run);
    const key = keyOf(masked);
    return maskedKeys.includes(key) ? undefined : { kind: kindOf(run, masked, serial, check), key };
  };
  const seen = new Set<string>();
  const counts = { race: 0, conflict: 0, "stale-read": 0 };
  const anomalies: Anomaly[] = [];
  const coverage = await search(program, options, async (run) => {
    const found = await classify(run);
    if (found === undefined) {
      return false;
    }
    // Different mistakes can have the same outcome, as when either action loses the other's update.
    const { cause, step } = diagnose(run.steps);
    const key = `${found.kind} ${cause} ${step?.task.actor} ${found.key}`;
    if (!seen.has(key) && counts[found.kind]++ < PAIR_ANOMALIES_MAX) {
      seen.add(key);
      const smallest = await shrink(program, run, async (other) => (await classify(other))?.kind === found.kind);
      anomalies.push(describe(smallest, found.kind, serial, names));
    }
    // A run that does not end is slow, and its pair is known to be broken.
    return run.failure !== null;
  });
  return { anomalies, coverage };
}

function kindOf(run: ActionsRun, masked: OutcomeText, serial: readonly Reference[], { alone }: PairCheck): FindingKind {
  const hasDataOf = (references: readonly Reference[] = []): boolean =>
    references.some((reference) => dataKeyOf(reference.masked) === dataKeyOf(masked));
  const loser = run.actors.indexOf(abandonedCommit(run.steps)?.step?.task.actor ?? "");
  if (run.failure !== null) {
    return "race";
  }
  // An action that returns what it returns on success has hidden the failure from its caller.
  const isReported = !alone[loser]?.some(
    (reference) => anonymous(reference.masked.results[0]) === anonymous(masked.results[loser]),
  );
  if (loser >= 0 && isReported && (hasDataOf(serial) || hasDataOf(alone[1 - loser]))) {
    return "conflict";
  }
  const isStale = run.steps.some(({ deviations }) =>
    deviations.some(({ kind }) => kind === "stale" || kind === "skip"),
  );
  return isStale && hasDataOf(serial) ? "stale-read" : "race";
}

function describe(run: ActionsRun, kind: FindingKind, serial: readonly Reference[], names: readonly string[]): Anomaly {
  const diagnosis = (kind === "conflict" ? abandonedCommit(run.steps) : undefined) ?? diagnose(run.steps);
  const { step, key, fix } = diagnosis;
  const cause = run.failure === null ? diagnosis.cause : "stuck";
  const linesOf = ({ results, data }: OutcomeText): string[] => [
    ...results.map((result, i) => `${run.actors[i]} ${result}`),
    ...data,
  ];
  const observed = linesOf(exactText(run));
  const [closest] = serial
    .map(({ exact }) => ({ observed: without(observed, linesOf(exact)), serial: without(linesOf(exact), observed) }))
    .sort((a, b) => a.observed.length + a.serial.length - b.observed.length - b.serial.length);
  const action = names[run.actors.indexOf(step?.task.actor ?? "")] ?? "handler";
  const prefix = key === undefined ? undefined : partsOfKey(key)[0];
  return {
    kind,
    cause,
    site: step === undefined ? "" : siteOf(step),
    explanation: run.failure === null ? diagnosis.explanation : `In this order, ${describeFailure(run.failure)}.`,
    fix: run.failure === null ? fix : "Take locks in one order, and bound every wait and retry loop.",
    schedule: rowsOf(run.steps.slice(run.firstActionStep)),
    observed: run.failure === null ? excerpt(closest?.observed, closest?.serial) : [],
    serial: run.failure === null ? excerpt(closest?.serial, closest?.observed) : [],
    id: [kind === "conflict" ? kind : cause, action, ...(typeof prefix === "string" ? [prefix] : [])].join(":"),
  };
}

/** Long lines are cut around the first difference from their counterpart. */
function excerpt(lines: readonly string[] = [], others: readonly string[] = []): readonly string[] {
  if (lines.length === 0) {
    return ["no such change"];
  }
  const shown = lines.slice(0, DIFFERENCE_LINES_MAX).map((line, i) => {
    const at = line.split("").findIndex((character, j) => character !== others[i]?.[j]);
    const half = DIFFERENCE_CHARS_MAX / 2;
    const isFar = line.length > DIFFERENCE_CHARS_MAX && at > half * 1.5;
    return shorten(isFar ? `${line.slice(0, half)}…${line.slice(at - half / 4)}` : line, DIFFERENCE_CHARS_MAX);
  });
  return lines.length > shown.length ? [...shown, `… ${lines.length - shown.length} more`] : shown;
}

/** Multiset difference. */
function without(lines: readonly string[], removed: readonly string[]): string[] {
  const rest = [...removed];
  return lines.filter((line) => !rest.includes(line) || rest.splice(rest.indexOf(line), 1).length === 0);
}

function programOf(runActions: RunActions, names: readonly string[], mode: Mode): Program<ActionsRun> {
  return (createChooser, hasCallSites) => runActions(names, { mode, createChooser, hasCallSites });
}

function exactText({ outcome, failure }: ActionsRun): OutcomeText {
  return outcome === undefined ? { results: [], data: [`${failure?.kind}`] } : formatOutcome(outcome);
}

async function maskedText(
  runActions: RunActions,
  names: readonly string[],
  mode: Mode,
  run: ActionsRun,
): Promise<OutcomeText> {
  const createChooser = (): Chooser => follow(scheduleOf(run));
  const perturbed = run.outcome && (await runActions(names, { mode, createChooser, isPerturbed: true })).outcome;
  return run.outcome && perturbed ? maskOutcome(run.outcome, perturbed) : exactText(run);
}

function keyOf({ results, data }: OutcomeText): string {
  return [...results, ...data].join("\n");
}

/** The numbers of ids depend on the results, which are left out here. */
function dataKeyOf({ data }: OutcomeText): string {
  return data.map(anonymous).sort().join("\n");
}

function anonymous(text: string | undefined): string | undefined {
  return text?.replace(/<id \d+>/g, "<id>");
}
