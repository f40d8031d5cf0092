// A lesson is data: each step asks for a prediction, lists actions on the cluster, and derives the answer from their outcomes.
// In its text, *asterisks* mark emphasis.
import type { UserAction } from "../../protocol/user-action.ts";
import type { Observations } from "./observations.ts";

export interface Lesson {
  /** What it writes under, of its own on a cluster that others use; null: it writes no key. */
  readonly key: string | null;
  readonly title: string;
  /** What one will know afterwards, as a question. */
  readonly about: string;
  /** What it does that others on a running cluster would notice; null: nothing. */
  readonly risk: string | null;
  readonly steps: readonly ((seen: Observations) => Step)[];
  readonly closing: (seen: Observations) => readonly string[];
}

export interface Step {
  readonly says: readonly string[];
  /** Text of a button where there is nothing to predict. */
  readonly asks: Question | string;
  /** Done one after the other, once the reader has answered. */
  readonly moves: readonly Move[];
  /** Cluster time over time of day meanwhile, where it can be told to. Default: as the reader has it. */
  readonly speed?: number;
  /** Time stands still afterwards, where it can be told to, so that one can look at that very moment. */
  readonly isStopped?: boolean;
  readonly tells: (seen: Observations) => Explanation;
}

export interface Question {
  readonly text: string;
  readonly choices: readonly Choice[];
}

export interface Choice {
  readonly text: string;
  /** For who chose it and was wrong: what speaks for it, and what against. */
  readonly otherwise: string;
}

/** What really happened. */
export interface Explanation {
  /** Which choice came true; null: none of them, or there was none. */
  readonly isTrue: number | null;
  readonly says: readonly string[];
}

export type Move =
  /** Waits for what comes of it, unless `isAwaited` is false. */
  | {
      readonly kind: "act";
      readonly name: string;
      readonly says: string;
      readonly act: UserAction;
      readonly isAwaited?: boolean;
    }
  /** Waits for a state of the cluster, and no longer than `withinMs` of its time. */
  | {
      readonly kind: "until";
      readonly name: string;
      readonly says: string;
      readonly isSo: (seen: Observations) => boolean;
      readonly withinMs: number;
    };
