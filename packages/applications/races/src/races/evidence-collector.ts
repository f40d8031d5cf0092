// Repeats a concurrent run to gather the evidence for its verdict.
//
// A repetition takes time and changes the application's memory, so each is made only if its result can change the verdict.
//
// An outcome is compared with those of the serial orders in up to three forms, and verdict.ts has an example of each:
//
// masked    Values that change in a repetition, such as ids and timestamps, are hidden. A key is *opaque* if that hides its whole value.
// pinned    The clock stands still and each request always draws the same random values, so nothing needs to be hidden.
// sampled   Each run is repeated several times, and only the facts that are true of all its repetitions are compared.
import { covers, keyId } from "../model/footprint.ts";
import {
  type Diagnosis,
  isOverwrite,
  isUsedRead,
  mutationsOf,
  replacedReads,
  uncheckedReads,
} from "../report/diagnose.ts";
import { follow, type Step, scheduleOf } from "../run/trace.ts";
import { hasParallelConflict, isSerializable } from "./call-order.ts";
import { hasDeviation, type References } from "./classify-run.ts";
import type { OutcomeText } from "./outcome.ts";
import { type PinnedComparison, PinnedOutcomes, type Repetition } from "./pinned-outcomes.ts";
import type { ActionsRun } from "./run-actions.ts";
import { type SampledComparison, SampledOutcomes } from "./sampled-outcomes.ts";
import { exactText, keyOf, programOf, SerialOutcomes } from "./serial-outcomes.ts";
import { type Comparisons, decide, type Evidence, matchOf, type SimilarOutcome, type SuspectKey } from "./verdict.ts";

/** A run's masked outcome, and those that it was compared with. */
export interface ComparedOutcomes extends Omit<References, "runs"> {
  readonly text: OutcomeText;
}

interface Gathered {
  readonly evidence: Evidence;
  /** For the description of a race. Absent if the outcome equals a serial one. */
  readonly outcomes?: ComparedOutcomes;
}

/** A comparison that was not needed is absent. */
interface ComparisonResults {
  readonly masked: ComparedOutcomes;
  readonly pinned?: PinnedComparison;
  readonly sampled?: SampledComparison;
}

export class EvidenceCollector {
  readonly #serial: SerialOutcomes;
  readonly #pinned: PinnedOutcomes;
  readonly #sampled = new Map<SerialOutcomes, SampledOutcomes>();
  /** The unmasked outcomes that equal a serial one with pinned values. */
  readonly #equalWhenPinned = new Set<string>();
  #alone: (readonly OutcomeText[])[] | undefined;

  constructor(serial: SerialOutcomes) {
    this.#serial = serial;
    this.#pinned = new PinnedOutcomes(serial.subject);
  }

  /** @param causedByMemory the masked outcomes that memory has caused in earlier runs */
  async gather(run: ActionsRun, causedByMemory: ReadonlySet<string>): Promise<Gathered> {
    const exact = keyOf(exactText(run));
    if (this.#serial.hasExactly(run) || this.#equalWhenPinned.has(exact)) {
      return { evidence: { kind: "equal" } };
    }
    if (run.failure !== null) {
      return { evidence: { kind: "failed" }, outcomes: await this.#mask(run) };
    }
    const results = await this.#compare(run);
    switch (matchOf(comparisonsOf(run, results))) {
      case "equal":
        if (results.sampled === undefined) {
          this.#equalWhenPinned.add(exact);
        }
        return { evidence: { kind: "equal" } };
      case "similar":
        return await this.#inspectMaskedValues(run, results);
      case "different":
        return inspectCalls(run, results, causedByMemory);
    }
  }

  async #compare(run: ActionsRun): Promise<ComparisonResults> {
    const unpinned = this.#unpinned(run);
    let masked = await this.#mask(run);
    const needsPinning =
      isEqualMasked(masked) || hasRetry(run) || hasDeviation(run) || (await this.#serial.isUncontrolled());
    if (!needsPinning) {
      const sampled = await this.#sample(unpinned);
      if (sampled.kind !== "similar") {
        return { masked, sampled };
      }
      // Values vary after all: the one repetition behind a mask can miss a value in memory that has few states.
      masked = await this.#mask(run);
    }
    const pinned = await this.#pinned.compare(run);
    if (matchOf(comparisonsOf(run, { masked, pinned })) !== "different") {
      return { masked, pinned };
    }
    return { masked, pinned, sampled: await this.#sample(pinned.kind === "different" ? pinned.repetition : unpinned) };
  }

  async #inspectMaskedValues(run: ActionsRun, results: ComparisonResults): Promise<Gathered> {
    const { text, toSample } = leastMasked(results, this.#unpinned(run));
    const suspects = suspectsOf(run, text, this.#serial.runs);
    let outcomes: ComparedOutcomes = { ...results.masked, text };
    let evidence: SimilarOutcome = { kind: "similar", suspects };
    if (suspects.length === 0 || decide(evidence).kind === "race") {
      return { evidence, outcomes };
    }
    if (toSample !== undefined) {
      const sampled = await this.#sample(toSample);
      outcomes = sampled.kind === "different" ? sampled : outcomes;
      evidence = {
        kind: "similar",
        suspects: suspects.map((it) => ({
          ...it,
          hasOwnValues: sampled.kind === "similar" && sampled.hasOwnValues(it.key),
        })),
        samples: { areDifferent: sampled.kind === "different", arePinned: toSample.isPinned },
      };
    }
    const opaqueRereadKey = decide(evidence).kind === "pass" ? await this.#findOpaqueReread(run, text) : undefined;
    return { evidence: { ...evidence, opaqueRereadKey }, outcomes };
  }

  async #findOpaqueReread(run: ActionsRun, text: OutcomeText): Promise<Uint8Array | undefined> {
    const isOpaque = (key: Uint8Array): boolean => text.maskingOf?.(key).isOpaque === true;
    if (!keysSetAfterRereads(run).some(isOpaque)) {
      return undefined;
    }
    // Only call sites tell a read outside a retry loop from an earlier attempt of that loop.
    const withCallSites = await programOf(this.#serial.subject, "concurrent")(() => follow(scheduleOf(run)), true);
    return keysSetAfterRereads(withCallSites).find(isOpaque);
  }

  #unpinned(run: ActionsRun): Repetition {
    return { run, serial: this.#serial, isPinned: false };
  }

  async #mask(run: ActionsRun): Promise<ComparedOutcomes> {
    const serial = await this.#serial.masked();
    return { text: await this.#serial.mask(run, "concurrent"), serial, alone: () => this.#findAlone() };
  }

  async #sample({ run, serial }: Repetition): Promise<SampledComparison> {
    const sampled = this.#sampled.get(serial) ?? new SampledOutcomes(serial, await this.#serial.isUncontrolled());
    this.#sampled.set(serial, sampled);
    return await sampled.compare(run);
  }

  async #findAlone(): ReturnType<References["alone"]> {
    if (this.#alone === undefined) {
      this.#alone = [];
      for (const action of this.#serial.subject.actions) {
        const subject = { ...this.#serial.subject, actions: [action] };
        this.#alone.push(await (await SerialOutcomes.find(subject, await this.#serial.isUncontrolled())).masked());
      }
    }
    return this.#alone;
  }
}

function comparisonsOf(run: ActionsRun, { masked, pinned, sampled }: ComparisonResults): Comparisons {
  return {
    isEqualMasked: isEqualMasked(masked),
    hasRetry: hasRetry(run),
    pinned: pinned?.kind ?? "unknown",
    isExplainedBySamples: sampled?.kind === "similar",
  };
}

function isEqualMasked({ text, serial }: ComparedOutcomes): boolean {
  return serial.map(keyOf).includes(keyOf(text));
}

function hasRetry({ steps }: ActionsRun): boolean {
  return steps.some(
    ({ outcome, task: { action } }) =>
      outcome?.kind === "check_failed" || (action.kind === "start" && action.isRedelivery),
  );
}

function inspectCalls(
  run: ActionsRun,
  { masked, pinned, sampled }: ComparisonResults,
  causedByMemory: ReadonlySet<string>,
): Gathered {
  const outcomes = [sampled, pinned].find((it) => it?.kind === "different") ?? masked;
  const evidence: Evidence = {
    kind: "different",
    isSerializable: isSerializable(run.steps.slice(run.firstActionStep)),
    hasDeviation: hasDeviation(run),
    hasParallelConflict: hasParallelConflict(run.steps),
    isKnownFromMemory: causedByMemory.has(keyOf(outcomes.text)),
  };
  return { evidence, outcomes };
}

/** The text that hides the fewest values, and the repetition whose samples may show more, unless they have been taken. */
function leastMasked(
  { masked, pinned, sampled }: ComparisonResults,
  unpinned: Repetition,
): { readonly text: OutcomeText; readonly toSample?: Repetition } {
  if (pinned?.kind === "similar") {
    return { text: pinned.text, toSample: pinned.repetition };
  }
  if (sampled?.kind === "similar") {
    return { text: sampled.text };
  }
  const repetition = pinned?.kind === "unknown" ? pinned.repetition : undefined;
  return { text: masked.text, toSample: repetition ?? unpinned };
}

function suspectsOf(run: ActionsRun, text: OutcomeText, serial: readonly ActionsRun[]): readonly SuspectKey[] {
  const reads = uncheckedReads(run.steps);
  const unused = reads.filter((read) => !isUsedRead(read, reads));
  const unchecked = keysAtRisk(run, unused, serial);
  // Reading a key again before a checked commit is common, and wrong only if the first read was used.
  const keys = new Set([...unchecked, ...keysSetAfterRereads(run), ...keysAtRisk(run, reads, serial)]);
  return [...keys]
    .filter((key) => text.maskingOf?.(key).hasMask)
    .map((key) => ({
      key,
      isUnchecked: unchecked.includes(key),
      sizeBytes: sizesOf(run, key).at(-1) ?? 0,
      serialSizesBytes: serial.map((other) => sizesOf(other, key).at(-1) ?? null),
      hasOwnValues: false,
    }));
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
