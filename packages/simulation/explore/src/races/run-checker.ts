// Decides whether a serial order explains a concurrent run.
//
// Equal outcomes pass. Outcomes that are equal only with ids and timestamps masked do not: they are compared again with those values
// pinned. Where that is impossible, the calls decide, or the run is inconclusive. A difference is reported only if it is repeatable,
// and the order of KV calls can be its cause.
import { LOST_SIZE_FRACTION } from "../limits.ts";
import { covers, keyId } from "../model/footprint.ts";
import {
  type Diagnosis,
  diagnose,
  isOverwrite,
  isUsedRead,
  mutationsOf,
  replacedReads,
  uncheckedReads,
} from "../report/diagnose.ts";
import { formatKey } from "../report/format-trace.ts";
import { collectionOf, withHiddenValues } from "../report/format-value.ts";
import { follow, type Step, scheduleOf } from "../run/trace.ts";
import { hasParallelConflict, isSerializable } from "./call-order.ts";
import { type Classification, classifyRun, HARM, hasDeviation, isLineOf, type References } from "./classify-run.ts";
import { hasMask, type OutcomeText } from "./outcome.ts";
import { type PinnedComparison, PinnedOutcomes, type Repetition } from "./pinned-outcomes.ts";
import { withoutQueuedRetries } from "./queued-retries.ts";
import type { ActionsRun } from "./run-actions.ts";
import { type SampledComparison, SampledOutcomes } from "./sampled-outcomes.ts";
import { exactText, keyOf, programOf, SerialOutcomes, type Subject } from "./serial-outcomes.ts";

export interface Violation extends Classification {
  /** Identifies the outcome. */
  readonly key: string;
  /** Only its outcome shows it, so memory could have caused it. */
  readonly lacksEvidenceOfCalls: boolean;
}

/** Describes a run whose schedule is known to be wrong. */
type Describe = (run: ActionsRun) => Promise<Violation>;

const WHOLLY_MASKED = /^<[^<>]*>$/;
const CAUSED_BY_MEMORY =
  "the outcome differs from every serial order, although the KV calls are in such an order. The two may depend on a timer, or share state in memory";

export class RunChecker {
  /** The runs to check must come from this subject. */
  readonly subject: Subject;
  readonly serial: SerialOutcomes;
  /** Why a run so far was neither passed nor reported. */
  inconclusiveReason: string | undefined;
  readonly #pinned: PinnedOutcomes;
  /** The unmasked outcomes that a repetition has shown to be correct. */
  readonly #correct = new Set<string>();
  /** By the order of their calls. Memory may change the outcome of a repetition, which must not change the verdict. */
  readonly #wrong = new Map<string, Describe>();
  /** The masked outcomes that memory has caused. */
  readonly #causedByMemory = new Set<string>();
  readonly #sampled = new Map<SerialOutcomes, SampledOutcomes>();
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

  /** Whether a run so far had the calls of a serial order, and another outcome. */
  get dependsOnMemory(): boolean {
    return this.#causedByMemory.size > 0;
  }

  async findViolation(run: ActionsRun): Promise<Violation | undefined> {
    const order = run.steps
      .map(({ task, outcome, deviations }) => [task.id, outcome?.kind, JSON.stringify(deviations)])
      .join();
    const id = `${scheduleOf(run)} ${order} ${run.failure?.kind}`;
    const describe = this.#wrong.get(id) ?? (await this.#check(run));
    if (describe !== undefined) {
      this.#wrong.set(id, describe);
    }
    return await describe?.(run);
  }

  async #check(run: ActionsRun, hasVaried = false): Promise<Describe | undefined> {
    const { serial } = this;
    const exact = keyOf(exactText(run));
    if (serial.hasExactly(run) || this.#correct.has(exact)) {
      return undefined;
    }
    const references = { serial: await serial.masked(), alone: () => this.#findAlone() };
    const masked = await serial.mask(run, "concurrent");
    if (run.failure !== null) {
      return this.#describer(masked, references);
    }
    const isEqualMasked = references.serial.map(keyOf).includes(keyOf(masked));
    const mayHaveRedrawn = hasRetry(run);
    const needsPinning =
      hasVaried || isEqualMasked || mayHaveRedrawn || hasDeviation(run) || (await serial.isUncontrolled());
    const pinned: PinnedComparison | undefined = needsPinning ? await this.#pinned.compare(run) : undefined;
    if (pinned?.kind === "different") {
      return await this.#confirm(run, pinned.repetition, pinned);
    }
    if (pinned?.kind === "serial" && (isEqualMasked || mayHaveRedrawn)) {
      this.#correct.add(exact);
      return undefined;
    }
    const similar = pinned?.kind === "similar" ? pinned : undefined;
    if (isEqualMasked || (mayHaveRedrawn && similar?.text !== undefined)) {
      return await this.#decideByCalls(run, similar?.text ?? masked, similar?.repetition ?? { run, serial });
    }
    return await this.#confirm(run, { run, serial }, { text: masked, ...references }, pinned);
  }

  /** For a run that differed from every serial order in one comparison. */
  async #confirm(
    run: ActionsRun,
    repetition: Repetition,
    first: { readonly text: OutcomeText } & Omit<References, "runs">,
    pinned?: PinnedComparison,
  ): Promise<Describe | undefined> {
    const sampled = await this.#sample(repetition);
    if (sampled.kind === "similar" && pinned === undefined && repetition.serial === this.serial) {
      // One repetition can miss a value in memory that has few states.
      return await this.#check(run, true);
    }
    if (sampled.kind === "similar") {
      // Pinned values leave less hidden.
      const similar = pinned?.kind === "similar" && pinned.text !== undefined ? pinned : undefined;
      return pinned?.kind === "serial"
        ? undefined
        : await this.#decideByCalls(run, similar?.text ?? sampled.text, similar?.repetition);
    }
    const difference = sampled.kind === "different" ? sampled : first;
    if (hasSerialCalls(run) || this.#causedByMemory.has(keyOf(difference.text))) {
      this.#causedByMemory.add(keyOf(difference.text));
      this.inconclusiveReason ??= CAUSED_BY_MEMORY;
      return undefined;
    }
    return this.#describer(difference.text, difference);
  }

  /**
   * For a run that differs from a serial order only in masked values.
   * @param repetition absent if samples have already shown no difference
   */
  async #decideByCalls(
    run: ActionsRun,
    masked: OutcomeText,
    repetition: Repetition | undefined,
  ): Promise<Describe | undefined> {
    const { runs } = this.serial;
    const maskedValueOf = (key: Uint8Array): string =>
      masked.data.find(isLineOf(key))?.replace(/^.*?\] = /, "") ?? valuesOfCollection(masked, key);
    const isHidden = (key: Uint8Array): boolean => hasMask(masked.data.find(isLineOf(key)) ?? maskedValueOf(key));
    const reads = uncheckedReads(run.steps);
    const unused = reads.filter((read) => !isUsedRead(read, reads));
    const unchecked = keysAtRisk(run, unused, runs).filter(isHidden);
    // Reading a key again before a checked commit is common, and wrong only if the first read was used.
    const reread = keysSetAfterRereads(run);
    // A correct middleware gives such calls too, so only their values can show a mistake.
    const possible = [...reread, ...keysAtRisk(run, reads, runs)].filter(isHidden);
    if (possible.length === 0) {
      return undefined;
    }
    const hasShrunk = (key: Uint8Array): boolean =>
      runs.every((other) => (sizesOf(run, key).at(-1) ?? 0) <= LOST_SIZE_FRACTION * (sizesOf(other, key).at(-1) ?? 0));
    const describeLoss: Describe = async ({ steps }) => ({
      kind: "race",
      diagnoses: [diagnose(steps)],
      isConfirmed: false,
      harm: HARM.data,
      key: keyOf(masked),
      lacksEvidenceOfCalls: false,
    });
    if (
      [...unchecked, ...possible.filter((key) => runs.every((other) => sizesOf(other, key).length > 0))].some(hasShrunk)
    ) {
      return describeLoss;
    }
    // A mask hides a whole string, and samples only its words that vary.
    const sampled = repetition && (await this.#sample(repetition));
    if (sampled?.kind === "different") {
      return this.#describer(sampled.text, sampled);
    }
    // Unless it is pinned, a timestamp also recurs in one schedule, and differs in the others.
    const isPinned = repetition?.serial !== this.serial;
    if (isPinned && sampled?.kind === "similar" && unchecked.some(sampled.hasOwnValues)) {
      return describeLoss;
    }
    const isOpaque = (it: Uint8Array): boolean => WHOLLY_MASKED.test(maskedValueOf(it));
    const key = unchecked[0] ?? (reread.some(isOpaque) ? await this.#rereadOutsideRetries(run) : []).find(isOpaque);
    if (key === undefined) {
      return undefined;
    }
    const name = withHiddenValues(this.subject.hide, () => formatKey(key));
    this.inconclusiveReason ??= `${name} is written without a check of what was read, and its value cannot be compared because it differs in every run. Commit with atomic().check(entry)`;
    return undefined;
  }

  /** Only call sites tell a read outside a retry loop from an earlier attempt of that loop. */
  async #rereadOutsideRetries(run: ActionsRun): Promise<readonly Uint8Array[]> {
    return keysSetAfterRereads(await programOf(this.subject, "concurrent")(() => follow(scheduleOf(run)), true));
  }

  async #sample({ run, serial }: Repetition): Promise<SampledComparison> {
    const sampled = this.#sampled.get(serial) ?? new SampledOutcomes(serial, await this.serial.isUncontrolled());
    this.#sampled.set(serial, sampled);
    return await sampled.compare(run);
  }

  #describer(text: OutcomeText, { serial, alone }: Omit<References, "runs">): Describe {
    return async (run) => {
      const found = await classifyRun(run, text, { serial, alone, runs: this.serial.runs });
      const lacksEvidenceOfCalls = !found.isConfirmed && run.failure === null && !hasDeviation(run);
      return { ...found, key: keyOf(text), lacksEvidenceOfCalls };
    };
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

/** Whether KV answered every call as in some serial order. */
function hasSerialCalls(run: ActionsRun): boolean {
  return !hasDeviation(run) && !hasParallelConflict(run.steps) && isSerializable(run.steps.slice(run.firstActionStep));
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
function keysAtRisk(
  run: ActionsRun,
  reads: readonly Diagnosis[],
  serial: readonly ActionsRun[],
): readonly Uint8Array[] {
  const { steps } = run;
  const missed = reads.flatMap((diagnosis) => {
    const { step, key } = diagnosis;
    if (step === undefined || isOverwrite(diagnosis)) {
      return key === undefined ? [] : [key];
    }
    const others = steps.filter(({ task }) => task.actor !== step.task.actor);
    const isBefore = (other: Step | undefined): boolean =>
      other !== undefined && steps.indexOf(other) < steps.indexOf(step);
    // An actor that reads the key again for its commit, as a retry does, has not missed the write.
    const lastReadFor = (commit: Step, id: string): Step | undefined =>
      others
        .slice(0, others.indexOf(commit) + 1)
        .findLast(({ task }) => task.actor === commit.task.actor && covers(task.footprint.reads, id));
    const isMissedByOther = (id: string): boolean =>
      others.some((other) => other.outcome?.kind === "committed" && isBefore(lastReadFor(other, id))) &&
      !others.some((other) => isBefore(other) && other.task.footprint.writes.includes(id));
    return mutationsOf(step).flatMap(({ id, mutation }) => (isMissedByOther(id) ? [mutation.key] : []));
  });
  const isSurplus = (key: Uint8Array): boolean =>
    serial.every((other) => sizesOf(other, key).length > 0 && sizesOf(other, key).length < sizesOf(run, key).length);
  const written = steps.flatMap(mutationsOf).map(({ mutation }) => mutation.key);
  return [...missed, ...written.filter(isSurplus)].filter((key) => sizesOf(run, key).length > 0);
}

function keysSetAfterRereads({ steps }: ActionsRun): readonly Uint8Array[] {
  return replacedReads(steps)
    .flatMap(({ commit }) => mutationsOf(commit))
    .flatMap(({ mutation }) => (mutation.kind === "set" ? [mutation.key] : []));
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
