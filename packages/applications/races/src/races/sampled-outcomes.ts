// Compares a schedule with the serial orders when the application's memory changes the outcome of each.
//
// One repetition cannot mask a value that has few states, such as the first word of a list that is shuffled in place. So each is repeated
// several times. They differ only if some fact holds in all repetitions of one, and in none of the other.
import { createPrng, mustExist } from "@kvorum/base";
import { MEMORY_SAMPLES } from "../limits.ts";
import type { Mode } from "../run/scheduler.ts";
import { follow, type Schedule, scheduleOf } from "../run/trace.ts";
import type { References } from "./classify-run.ts";
import { factsOf, formatChangeOf, maskOutcome, type OutcomeText, type RunOutcome } from "./outcome.ts";
import { callsOf } from "./pinned-outcomes.ts";
import type { ActionsRun } from "./run-actions.ts";
import { exactText, keyOf, type SerialOutcomes, type Subject } from "./serial-outcomes.ts";

/** Equal outcomes of one schedule, and of each serial order, that show that the application's memory does not affect them. */
const REPEATABLE_SAMPLES = 3;

export type SampledComparison =
  /** Memory has no effect, so a single comparison is valid. */
  | { readonly kind: "repeatable" }
  /** A serial order gives the outcome, apart from the values that vary. They are masked in the text. */
  | {
      readonly kind: "similar";
      readonly text: OutcomeText;
      /** Whether the key ends with one of a few values that recur, and with none of them in a serial order. */
      readonly hasOwnValues: (key: Uint8Array) => boolean;
    }
  | ({ readonly kind: "different"; readonly text: OutcomeText } & Omit<References, "runs">);

export class SampledOutcomes {
  readonly #subject: Subject;
  readonly #isUncontrolled: boolean;
  /** One for each serial order. */
  readonly #serial: readonly Samples[];
  /** The unmasked outcomes that were found to be repeatable. */
  readonly #repeatable = new Set<string>();
  #alone: (readonly OutcomeText[])[] | undefined;

  /** @param isUncontrolled memory is already known to have an effect */
  constructor({ subject, runs }: SerialOutcomes, isUncontrolled: boolean) {
    this.#isUncontrolled = isUncontrolled;
    this.#subject = subject;
    const byOrder = new Map(runs.map((run) => [scheduleOf(run).join(), run]));
    this.#serial = [...byOrder.values()].map((run) => new Samples(subject, "serial", run));
  }

  /** @param run of the same subject as the serial orders */
  async compare(run: ActionsRun): Promise<SampledComparison> {
    const exact = keyOf(exactText(run));
    const own = new Samples(this.#subject, "concurrent", run);
    const all = [own, ...this.#serial];
    const isRepeatable =
      !this.#isUncontrolled &&
      (this.#repeatable.has(exact) || (await fill(all, REPEATABLE_SAMPLES)).every((it) => it.isUniform));
    if (isRepeatable) {
      this.#repeatable.add(exact);
      return { kind: "repeatable" };
    }
    await fill(all, MEMORY_SAMPLES);
    // A counter in memory grows, so the serial orders also need a sample that is as recent as the schedule's. And a value that cycles
    // may be in the same state in each repetition of the schedule, until another run moves it.
    for (const samples of this.#serial.flatMap((serial) => [serial, own])) {
      if (!this.#isExplained(own)) {
        await samples.add();
      }
    }
    const text = own.masked();
    return this.#isExplained(own)
      ? { kind: "similar", text, hasOwnValues: (key) => own.hasOwnValues(key, this.#serial) }
      : { kind: "different", text, serial: this.#serial.map((it) => it.masked()), alone: () => this.#findAlone() };
  }

  #isExplained(own: Samples): boolean {
    return this.#serial.some((serial) => !own.hasOwnFact(serial) && !serial.hasOwnFact(own));
  }

  async #findAlone(): ReturnType<References["alone"]> {
    if (this.#alone === undefined) {
      const all = this.#subject.actions.map((action) => new Samples({ ...this.#subject, actions: [action] }, "serial"));
      this.#alone = (await fill(all, MEMORY_SAMPLES)).map((samples) => [samples.masked()]);
    }
    return this.#alone;
  }
}

/** In a random order, so that a value which cycles through its states is not in the same one each time. */
async function fill(all: readonly Samples[], count: number): Promise<readonly Samples[]> {
  const prng = createPrng(0, "samples");
  const findLacking = (): readonly Samples[] => all.filter((samples) => samples.count < count);
  for (let lacking = findLacking(); lacking.length > 0; lacking = findLacking()) {
    await lacking[prng.integer(0, lacking.length - 1)]?.add();
  }
  return all;
}

/** The outcomes of one schedule. */
class Samples {
  count = 0;
  readonly #subject: Subject;
  readonly #mode: Mode;
  readonly #schedule: Schedule;
  /** The first ones, which are enough for a mask. */
  readonly #outcomes: RunOutcome[] = [];
  /** The distinct outcomes without a perturbation. */
  readonly #texts = new Set<string>();
  /** In how many outcomes each fact holds, and its distinct counts in them. */
  readonly #facts = new Map<string, { outcomes: number; readonly counts: Set<number> }>();
  #finished = 0;
  #calls: string | undefined;

  /** @param first absent: the default schedule */
  constructor(subject: Subject, mode: Mode, first?: ActionsRun) {
    this.#subject = subject;
    this.#mode = mode;
    this.#schedule = first === undefined ? [] : scheduleOf(first);
    if (first !== undefined) {
      this.#record(first, false);
    }
  }

  get isUniform(): boolean {
    return this.#texts.size === 1;
  }

  /** Some samples have another clock and other random values, so that ids and timestamps vary as well. */
  async add(): Promise<void> {
    const { runActions, actions } = this.#subject;
    const isPerturbed = this.count >= REPEATABLE_SAMPLES && this.count % 2 === 1;
    const createChooser = (): ReturnType<typeof follow> => follow(this.#schedule);
    // With the same random values, a shuffle in place would cycle through a few orders.
    const randomVariant = this.count >= REPEATABLE_SAMPLES ? this.count : undefined;
    const run = await runActions(actions, { mode: this.#mode, createChooser, isPerturbed, randomVariant });
    this.#record(run, randomVariant !== undefined);
  }

  /** Whether a fact always holds here, and there never, or always with another count. */
  hasOwnFact(other: Samples): boolean {
    return [...this.#facts].some(([fact, { outcomes }]) => {
      const count = this.#constantCountOf(fact);
      const otherCount = other.#constantCountOf(fact);
      return otherCount === 0
        ? outcomes === this.#finished
        : count !== undefined && otherCount !== undefined && count !== otherCount;
    });
  }

  hasOwnValues(key: Uint8Array, others: readonly Samples[]): boolean {
    const linesOf = (samples: Samples): readonly (string | undefined)[] =>
      samples.#outcomes.map((outcome) => formatChangeOf(outcome, key));
    const own = new Set(linesOf(this));
    return own.size <= this.#outcomes.length / 2 && !others.flatMap(linesOf).some((line) => own.has(line));
  }

  #constantCountOf(fact: string): number | undefined {
    const { outcomes = this.#finished, counts = new Set([0]) } = this.#facts.get(fact) ?? {};
    return outcomes === this.#finished && counts.size === 1 ? [...counts][0] : undefined;
  }

  masked(): OutcomeText {
    const [first, ...others] = this.#outcomes;
    return maskOutcome(mustExist(first, "an outcome"), others, false);
  }

  /** @param isVaried it had other random values, which may have led to other calls. It then shows nothing about this schedule */
  #record(run: ActionsRun, isVaried: boolean): void {
    this.count++;
    this.#calls ??= callsOf(run);
    if (isVaried && callsOf(run) !== this.#calls) {
      return;
    }
    if (!isVaried) {
      this.#texts.add(keyOf(exactText(run)));
    }
    if (run.outcome !== undefined) {
      this.#finished++;
      this.#outcomes.push(...(this.#outcomes.length < MEMORY_SAMPLES ? [run.outcome] : []));
      for (const [fact, count] of factsOf(run.outcome)) {
        const { outcomes = 0, counts = new Set<number>() } = this.#facts.get(fact) ?? {};
        this.#facts.set(fact, { outcomes: outcomes + 1, counts: counts.add(count) });
      }
    }
  }
}
