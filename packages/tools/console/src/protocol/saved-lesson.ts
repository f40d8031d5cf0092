// A lesson in progress, as a playground link holds it. The outcomes of its actions come from the replay.

export interface SavedLesson {
  readonly title: string;
  /** Null while the cluster is being prepared. */
  readonly progress: LessonProgress | null;
}

export interface LessonProgress {
  /** The primary region when the lesson began. */
  readonly home: string;
  readonly sinceMs: number;
  /** The ids of the lesson's actions so far, by the names of their moves. */
  readonly actionIds: Readonly<Record<string, number>>;
  /** The zero-based index of the current step; the number of steps once the lesson is over. */
  readonly position: number;
  readonly start: StepStart;
  /** Null: the current step has not been answered yet. */
  readonly answer: LessonAnswer | null;
  /** Of the current step. */
  readonly movesDone: number;
}

/** The cluster's state when a step was shown. The step's own moves change it, but must not change the step's text. */
export interface StepStart {
  readonly leader: string | null;
  /** The datacenters whose processes do not run. */
  readonly down: readonly string[];
}

export interface LessonAnswer {
  /** The index of a choice; null if there was no question. */
  readonly chosen: number | null;
}
