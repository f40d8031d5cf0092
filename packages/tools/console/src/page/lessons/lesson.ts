// A lesson is data: each step asks for a prediction, lists actions on the cluster, and derives the answer from their outcomes.
// In its text, *asterisks* mark emphasis.
import type { StepStart } from "../../protocol/saved-lesson.ts";
import type { UserAction } from "../../protocol/user-action.ts";
import type { Observations } from "./observations.ts";

export interface Lesson {
  /** The key that it writes; null if it writes none. */
  readonly key: string | null;
  /** Identifies it in a link. */
  readonly title: string;
  /** The question that the lesson answers. */
  readonly about: string;
  /** Its impact on other users of a live cluster; null if none. */
  readonly risk: string | null;
  /** False if a cluster of one region is enough. */
  readonly needsSecondRegion: boolean;
  /** A step takes the leader and the stopped datacenters from `start`, so that it is the same after a reload. */
  readonly steps: readonly ((seen: Observations, start: StepStart) => Step)[];
  readonly closing: (seen: Observations) => readonly string[];
}

export interface Step {
  readonly description: readonly string[];
  /** Text of a button where there is nothing to predict. */
  readonly asks: Question | string;
  /** Run in order, once the user has answered. */
  readonly moves: readonly Move[];
  /** Playback speed during the step, in the playground. Default: the user's, but at most real time. */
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
      /** For a read that a write starts on the cluster's clock, the name of that write. */
      readonly startedBy?: string;
    }
  /** Waits for a cluster state, for at most `withinMs` of cluster time. */
  | {
      readonly kind: "until";
      readonly description: string;
      readonly isSo: (seen: Observations) => boolean;
      readonly withinMs: number;
    };
