// Decides whether a serial order explains a concurrent run.
//
// Equal outcomes pass. Outcomes that are equal only with ids and timestamps masked do not: they are compared again with those values
// pinned. Where that is impossible, the calls decide, or the run is inconclusive.
import { LOST_SIZE_FRACTION } from "../limits.ts";
import { covers, keyId } from "../model/footprint.ts";
import { diagnose, isOverwrite, mutationsOf, uncheckedReads } from "../report/diagnose.ts";
import { formatKey } from "../report/format-trace.ts";
import { collectionOf, withHiddenValues } from "../report/format-value.ts";
import { type Classification, classifyRun, hasDeviation, isLineOf, type References } from "./classify-run.ts";
import { hasMask, type OutcomeText } from "./outcome.ts";
import { type PinnedComparison, PinnedOutcomes } from "./pinned-outcomes.ts";
import { withoutQueuedRetries } from "./queued-retries.ts";
import type { ActionsRun } from "./run-actions.ts";
import { exactText, keyOf, SerialOutcomes, type Subject } from "./serial-outcomes.ts";

export interface Violation extends Classification {
  /** Identifies the outcome. */
  readonly key: string;
}

export class RunChecker {
  /** The runs to check must come from this subject. */
  readonly subject: Subject;
  readonly serial: SerialOutcomes;
  /** Why a run so far was neither passed nor reported. */
  inconclusiveReason: string | undefined;
  readonly #pinned: PinnedOutcomes;
  /** The unmasked outcomes that a repetition has shown to be correct. */
  readonly #correct = new Set<string>();
  #alone: (readonly OutcomeText[])[] | undefined;

  /** @throws KvorumError invalid_argument — the actions do not finish */
  static async start(given: Subject): Promise<RunChecker> {
    const subject: Subject = {
      ...given,
      runActions: async (actions, options) => {
        const run = await given.runActions(actions, options);
        return options.mode === "concurrent" ? withoutQueuedRetries(run, serial.runs) : run;
      },
    };
    const serial: SerialOutcomes = await SerialOutcomes.find(subject);
    return new RunChecker(subject, serial);
  }

  private constructor(subject: Subject, serial: SerialOutcomes) {
    this.subject = subject;
    this.serial = serial;
    this.#pinned = new PinnedOutcomes(subject);
  }

  async findViolation(run: ActionsRun): Promise<Violation | undefined> {
    const { serial } = this;
    const exact = keyOf(exactText(run));
    if (serial.hasExactly(run) || this.#correct.has(exact)) {
      return undefined;
    }
    const references = { serial: await serial.masked(), runs: serial.runs, alone: () => this.#findAlone() };
    const masked = await serial.mask(run, "concurrent");
    const isEqualMasked = references.serial.map(keyOf).includes(keyOf(masked));
    const mayHaveRedrawn = hasRetry(run);
    const needsPinning = run.failure === null && (isEqualMasked || mayHaveRedrawn || hasDeviation(run));
    const pinned: PinnedComparison | undefined = needsPinning ? await this.#pinned.compare(run) : undefined;
    if (pinned?.kind === "different") {
      return { ...(await classifyRun(run, pinned.text, { ...pinned, runs: serial.runs })), key: keyOf(pinned.text) };
    }
    if (pinned?.kind === "serial" && (isEqualMasked || mayHaveRedrawn)) {
      this.#correct.add(exact);
      return undefined;
    }
    const similar = pinned?.kind === "similar" ? pinned.text : undefined;
    if (isEqualMasked || (mayHaveRedrawn && similar !== undefined)) {
      return this.#decideByCalls(run, similar ?? masked);
    }
    return { ...(await classifyRun(run, masked, references)), key: keyOf(masked) };
  }

  /** For a run that differs from a serial order only in masked values. */
  #decideByCalls(run: ActionsRun, masked: OutcomeText): Violation | undefined {
    const { runs } = this.serial;
    const isHidden = (key: Uint8Array): boolean =>
      hasMask(masked.data.find(isLineOf(key)) ?? valuesOfCollection(masked, key));
    const hidden = keysAtRisk(run, runs).filter(isHidden);
    const hasShrunk = (key: Uint8Array): boolean =>
      runs.every((other) => (sizesOf(run, key).at(-1) ?? 0) <= LOST_SIZE_FRACTION * (sizesOf(other, key).at(-1) ?? 0));
    if (hidden.some(hasShrunk)) {
      return { kind: "race", diagnoses: [diagnose(run.steps)], isConfirmed: false, key: keyOf(masked) };
    }
    const [key] = hidden;
    if (key !== undefined) {
      const name = withHiddenValues(this.subject.hide, () => formatKey(key));
      this.inconclusiveReason ??= `${name} is written without a check of what was read, and its value cannot be compared because it differs in every run. Commit with atomic().check(entry)`;
    }
    return undefined;
  }

  async #findAlone(): ReturnType<References["alone"]> {
    if (this.#alone === undefined) {
      this.#alone = [];
      for (const action of this.subject.actions) {
        const subject = { ...this.subject, actions: [action] };
        this.#alone.push(await (await SerialOutcomes.find(subject, await this.serial.isUncontrolled())).masked());
      }
    }
    return this.#alone;
  }
}

function hasRetry({ steps }: ActionsRun): boolean {
  return steps.some(
    ({ outcome, task: { action } }) =>
      outcome?.kind === "check_failed" || (action.kind === "start" && action.isRedelivery),
  );
}

/**
 * The keys whose values may be wrong, by the calls alone: an actor overwrote a write that it had not read, two actors each missed
 * the other's write, or a key was set more often than in any serial order.
 */
function keysAtRisk(run: ActionsRun, serial: readonly ActionsRun[]): readonly Uint8Array[] {
  const { steps } = run;
  const missed = uncheckedReads(steps).flatMap((diagnosis) => {
    const { step, key } = diagnosis;
    if (step === undefined || isOverwrite(diagnosis)) {
      return key === undefined ? [] : [key];
    }
    const others = steps.slice(0, steps.indexOf(step)).filter(({ task }) => task.actor !== step.task.actor);
    const isMissedByOther = (id: string): boolean =>
      others.some(({ task }) => covers(task.footprint.reads, id)) &&
      !others.some(({ task }) => task.footprint.writes.includes(id));
    return mutationsOf(step).flatMap(({ id, mutation }) => (isMissedByOther(id) ? [mutation.key] : []));
  });
  const isSurplus = (key: Uint8Array): boolean =>
    serial.every((other) => sizesOf(other, key).length > 0 && sizesOf(other, key).length < sizesOf(run, key).length);
  const written = steps.flatMap(mutationsOf).map(({ mutation }) => mutation.key);
  return [...missed, ...written.filter(isSurplus)].filter((key) => sizesOf(run, key).length > 0);
}

/** In bytes, of each value that the run set. */
function sizesOf({ steps }: ActionsRun, key: Uint8Array): readonly number[] {
  return steps
    .flatMap(mutationsOf)
    .flatMap(({ mutation }) =>
      mutation.kind === "set" && keyId("", mutation.key) === keyId("", key) ? mutation.value.data.length : [],
    );
}

/** For a key that is itself masked: the values of its collection. */
function valuesOfCollection({ data }: OutcomeText, key: Uint8Array): string {
  const lines = data.filter((line) => line.includes(collectionOf(key) ?? ""));
  return lines.map((line) => line.replace(/^.*?\] = /, "")).join();
}
