// A lesson is data: each step asks for a prediction, lists actions on the cluster, and derives the answer from their outcomes.
// In its text, *asterisks* mark emphasis.
import type { UserAction } from "../../protocol/user-action.ts";
import type { Observations } from "./observations.ts";

export interface Lesson {
  /** The key that it writes; null if it writes none. */
  readonly key: string | null;
  readonly title: string;
  /** The question that the lesson answers. */
  readonly about: string;
  /** Its impact on other users of a live cluster; null if none. */
  readonly risk: string | null;
  /** A forced failover needs a majority of the regions. Default: 2. */
  readonly regionsMin?: number;
  readonly steps: readonly ((seen: Observations) => Step)[];
  readonly closing: (seen: Observations) => readonly string[];
}

export interface Step {
  readonly description: readonly string[];
  /** Text of a button where there is nothing to predict. */
  readonly asks: Question | string;
  /** Run in order, once the user has answered. */
  readonly moves: readonly Move[];
  /** Playback speed during the step, in the playground. Default: the user's setting. */
  readonly speed?: number;
  /** Pauses the playground after the step, so that the user can inspect that state. */
  readonly isStopped?: boolean;
  readonly narration: (seen: Observations) => Explanation;
}

export interface Question {
  readonly text: string;
  readonly choices: readonly Choice[];
}

export interface Choice {
  readonly text: string;
  /** Shown if this choice was wrong: why it is plausible, and why it is incorrect. */
  readonly otherwise: string;
}

/** What really happened. */
export interface Explanation {
  /** The index of the correct choice; null if none was correct, or there was no question. */
  readonly correctChoice: number | null;
  readonly description: readonly string[];
}

export type Move =
  /** Waits for the outcome, unless `isAwaited` is false. */
  | {
      readonly kind: "act";
      readonly name: string;
      readonly description: string;
      readonly act: UserAction;
      readonly isAwaited?: boolean;
    }
  /** Waits for a cluster state, for at most `withinMs` of cluster time. */
  | {
      readonly kind: "until";
      readonly name: string;
      readonly description: string;
      readonly isSo: (seen: Observations) => boolean;
      readonly withinMs: number;
    };
