// Compares the outcomes of two concurrent actions with those of their serial orders.
import { PAIR_ANOMALIES_MAX } from "../limits.ts";
import { describeFailure } from "../options.ts";
import { abandonedCommit, diagnose, refineWithSerialRuns } from "../report/diagnose.ts";
import { rowsOf, shorten } from "../report/format-trace.ts";
import { partsOfKey, withHiddenValues } from "../report/format-value.ts";
import { siteOf } from "../run/trace.ts";
import { type Coverage, search, shrink } from "../search/search.ts";
import type { OutcomeText } from "./outcome.ts";
import type { Finding, FindingKind } from "./race-report.ts";
import type { ActionsRun } from "./run-actions.ts";
import { exactText, keyOf, programOf, SerialOutcomes, type Subject } from "./serial-outcomes.ts";

export type Anomaly = Omit<Finding, "pairs" | "ids" | "isAccepted"> & {
  readonly id: string;
  /** Its id in release 0.2, which accept lists may have. */
  readonly releasedId: string;
};

export interface PairListener {
  readonly onAnomaly: (anomaly: Anomaly) => void;
  /** Asked after each schedule, with their number. */
  readonly shouldStop: (runs: number) => boolean;
}

/** The masked outcomes of the serial orders, and of each action when it runs alone. */
interface References {
  readonly serial: readonly OutcomeText[];
  readonly alone: () => Promise<readonly (readonly OutcomeText[])[]>;
}

const DIFFERENCE_LINES_MAX = 5;
const DIFFERENCE_CHARS_MAX = 160;

export async function checkPair(subject: Subject, { onAnomaly, shouldStop }: PairListener): Promise<Coverage> {
  const serial = await SerialOutcomes.find(subject);
  const program = programOf(subject, "concurrent");
  let aloneOutcomes: ReturnType<References["alone"]> | undefined;
  const alone: References["alone"] = () => {
    aloneOutcomes ??= findAloneOutcomes(subject, serial);
    return aloneOutcomes;
  };
  /** Undefined for an outcome that a serial order gives. */
  const classify = async (run: ActionsRun): Promise<{ kind: FindingKind; key: string } | undefined> => {
    if (serial.hasExactly(run)) {
      return undefined;
    }
    const references = { serial: await serial.masked(), alone };
    const masked = await serial.mask(run, "concurrent");
    const key = keyOf(masked);
    return references.serial.map(keyOf).includes(key)
      ? undefined
      : { kind: await kindOf(run, masked, references), key };
  };
  const seen = new Set<string>();
  const counts = { race: 0, conflict: 0, "stale-read": 0 };
  let runs = 0;
  return await search(program, subject.options, async (run) => {
    const found = await classify(run);
    if (found !== undefined) {
      // Different mistakes can have the same outcome, as when either action loses the other's update.
      const { cause, step } = diagnose(run.steps);
      const key = `${found.kind} ${cause} ${step?.task.actor} ${found.key}`;
      if (!seen.has(key) && counts[found.kind]++ < PAIR_ANOMALIES_MAX) {
        seen.add(key);
        const stillFails = async (other: ActionsRun): Promise<boolean> => (await classify(other))?.kind === found.kind;
        const smallest = await shrink(program, run, stillFails, subject.options.shouldHurry);
        onAnomaly(withHiddenValues(subject.hide, () => describe(smallest, found.kind, serial.runs, subject)));
      }
    }
    // A run that does not end is slow, and its pair is known to be broken.
    return run.failure !== null || shouldStop(++runs);
  });
}

async function findAloneOutcomes(subject: Subject, serial: SerialOutcomes): ReturnType<References["alone"]> {
  const outcomes: (readonly OutcomeText[])[] = [];
  for (const action of subject.actions) {
    const alone = await SerialOutcomes.find({ ...subject, actions: [action] }, await serial.isUncontrolled());
    outcomes.push(await alone.masked());
  }
  return outcomes;
}

async function kindOf(run: ActionsRun, masked: OutcomeText, references: References): Promise<FindingKind> {
  const hasDataOf = (outcomes: readonly OutcomeText[] = []): boolean =>
    outcomes.some((outcome) => dataKeyOf(outcome) === dataKeyOf(masked));
  const loser = run.actors.indexOf(abandonedCommit(run.steps)?.step?.task.actor ?? "");
  if (run.failure !== null) {
    return "race";
  }
  const alone = loser < 0 ? [] : await references.alone();
  // An action that returns what it returns on success has hidden the failure from its caller.
  const isReported = !alone[loser]?.some(({ results }) => anonymous(results[0]) === anonymous(masked.results[loser]));
  if (loser >= 0 && isReported && (hasDataOf(references.serial) || hasDataOf(alone[1 - loser]))) {
    return "conflict";
  }
  const isStale = run.steps.some(({ deviations }) =>
    deviations.some(({ kind }) => kind === "stale" || kind === "skip"),
  );
  return isStale && hasDataOf(references.serial) ? "stale-read" : "race";
}

function describe(
  run: ActionsRun,
  kind: FindingKind,
  serial: readonly ActionsRun[],
  { actions, hide }: Subject,
): Anomaly {
  const ofSchedule = (kind === "conflict" ? abandonedCommit(run.steps) : undefined) ?? diagnose(run.steps);
  const diagnosis = refineWithSerialRuns(
    ofSchedule,
    serial.map(({ steps, firstActionStep }) => steps.slice(firstActionStep)),
  );
  const { step, key, fix } = diagnosis;
  const cause = run.failure === null ? diagnosis.cause : "stuck";
  const linesOf = ({ results, data }: OutcomeText): string[] => [
    ...results.map((result, i) => `${run.actors[i]} ${result}`),
    ...data,
  ];
  const observed = linesOf(exactText(run));
  const [closest] = serial
    .map(exactText)
    .map((exact) => ({ observed: without(observed, linesOf(exact)), serial: without(linesOf(exact), observed) }))
    .sort((a, b) => a.observed.length + a.serial.length - b.observed.length - b.serial.length);
  const action = actions[run.actors.indexOf(step?.task.actor ?? "")]?.name ?? "handler";
  const prefix = key === undefined ? undefined : partsOfKey(key)[0];
  const idOf = (name: string): string =>
    [kind === "conflict" ? kind : name, action, ...(typeof prefix === "string" ? [hide?.(prefix) ?? prefix] : [])].join(
      ":",
    );
  return {
    kind,
    cause,
    site: step === undefined ? "" : siteOf(step),
    explanation: run.failure === null ? diagnosis.explanation : `In this order, ${describeFailure(run.failure)}.`,
    fix: run.failure === null ? fix : "Take locks in one order, and bound every wait and retry loop.",
    schedule: rowsOf(run.steps.slice(run.firstActionStep)),
    observed: run.failure === null ? excerpt(closest?.observed, closest?.serial) : [],
    serial: run.failure === null ? excerpt(closest?.serial, closest?.observed) : [],
    id: idOf(cause),
    releasedId: idOf(run.failure === null ? ofSchedule.cause : cause),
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

/** The numbers of ids depend on the results, which are left out here. */
function dataKeyOf({ data }: OutcomeText): string {
  return data.map(anonymous).sort().join("\n");
}

function anonymous(text: string | undefined): string | undefined {
  return text?.replace(/<id \d+>/g, "<id>");
}
