// Runs a lesson on the page's cluster, real or emulated.
import { mustExist } from "@kvorum/base";
import { computed, effect, type ReadonlySignal, signal } from "@preact/signals";
import type { LessonAnswer, LessonProgress, StepStart } from "../../protocol/saved-lesson.ts";
import type { Scene } from "../../protocol/scene.ts";
import { begin, findRecord, found, isSameAction } from "../clients/await-action.ts";
import type { Model } from "../model.ts";
import { healCluster, isHealthy, restorePrimary } from "./heal-cluster.ts";
import type { Explanation, Lesson, Step } from "./lesson.ts";
import { lessonRegionsOf } from "./lesson-regions.ts";
import type { ActMove } from "./moves.ts";
import { Observations, StuckError, TIME_REWOUND } from "./observations.ts";

/** A cluster recovers from any faults within seconds. */
const HEALING_MS_MAX = 30_000;
/** Slow-motion steps take about 100 ms; a longer one is blocked. */
const SLOW_MOTION_MS_MAX = 300;

export type Stage =
  /** The cluster is being healed, or replayed up to the moment of a link. */
  | { readonly kind: "preparing" }
  | { readonly kind: "asking"; readonly step: Step }
  | { readonly kind: "acting"; readonly step: Step; readonly chosen: number | null; readonly description: string }
  | {
      readonly kind: "explanation";
      readonly step: Step;
      readonly chosen: number | null;
      readonly explanation: Explanation;
      readonly isRewound: () => boolean;
    }
  | { readonly kind: "over"; readonly description: readonly string[] }
  | { readonly kind: "stuck"; readonly why: string };

const REWOUND: Stage = { kind: "stuck", why: TIME_REWOUND };

export interface LessonRunnerOptions {
  /** The lesson begins when it resolves. */
  readonly inOrder?: Promise<void>;
  /** From a link: the lesson continues there. */
  readonly saved?: LessonProgress | null;
}

export class LessonRunner {
  readonly lesson: Lesson;
  /** The zero-based index of the current step. */
  readonly position: ReadonlySignal<number> = computed(() => this.#saved.value?.position ?? 0);
  /** An explanation is withdrawn while time is rewound to before its results, and returns with them. */
  readonly stage: ReadonlySignal<Stage> = computed(() => {
    const stage = this.#stage.value;
    return stage.kind === "explanation" && stage.isRewound() ? REWOUND : stage;
  });
  /** Null while the cluster is being healed. */
  readonly #saved = signal<LessonProgress | null>(null);
  readonly #progress = computed(() =>
    mustExist(this.#saved.value ?? undefined, "the progress of a lesson that has begun"),
  );
  readonly #stage = signal<Stage>({ kind: "preparing" });
  /** The user's answer to the current stage. */
  readonly #answer = signal<LessonAnswer | null>(null);
  readonly #model: Model;
  readonly #left = new AbortController();
  /** The playback speed to restore at the end. */
  readonly #userSpeed: number;
  /** At most real time: at a higher speed, a step's next action could come too late, and the playground's time runs out. */
  readonly #speed: number;
  /** The cluster time at the end of the last step. */
  #reportedAtMs = 0;

  constructor(lesson: Lesson, model: Model, { inOrder, saved = null }: LessonRunnerOptions = {}) {
    this.lesson = lesson;
    this.#model = model;
    // The speed in a link may be that of a step.
    this.#userSpeed = saved === null ? model.time.peek()?.speed || model.resumeSpeed.peek() : 1;
    this.#speed = Math.min(1, this.#userSpeed);
    this.#save(saved);
    this.#endWithCluster();
    void this.#play(inOrder);
  }

  /** @param chosen the index of a choice; null if the stage has no question */
  answer(chosen: number | null): void {
    this.#answer.value = { chosen };
  }

  /** Allowed at any time. Resolves when all faults are healed. */
  async leave(): Promise<void> {
    this.#left.abort();
    this.#model.lesson.value = null;
    this.#release();
    this.#model.act({ kind: "watch", key: null });
    const home = this.#saved.peek()?.home;
    if (home !== undefined) {
      await restorePrimary(this.#model, home);
    }
  }

  /** A lesson names the regions and actions of one cluster. */
  #endWithCluster(): void {
    const serial = this.#model.world.peek()?.serial;
    const unsubscribe = this.#model.world.subscribe((world) => {
      if (world?.serial !== serial) {
        this.#left.abort();
      }
    });
    this.#left.signal.addEventListener("abort", unsubscribe);
  }

  async #play(inOrder: Promise<void> | undefined): Promise<void> {
    try {
      await inOrder;
      const seen = await this.#prepare();
      for (const stepOf of this.lesson.steps.slice(this.position.peek())) {
        await this.#playStep(stepOf(seen, this.#progress.peek().start), seen);
        this.#update({ position: this.position.peek() + 1, start: this.#stepStart, answer: null, movesDone: 0 });
        if (this.position.peek() === this.lesson.steps.length) {
          this.#release();
        }
      }
      this.#stage.value = { kind: "over", description: this.lesson.closing(seen) };
    } catch (error) {
      if (error instanceof StuckError) {
        this.#stage.value = { kind: "stuck", why: error.message };
      } else if (!this.#left.signal.aborted) {
        throw error;
      }
    }
  }

  async #prepare(): Promise<Observations> {
    const findReplayed = () => (this.#model.time.value?.way === undefined ? this.#model.world.value : null);
    const world = await found(findReplayed, this.#left.signal);
    if (this.lesson.needsSecondRegion && world.topology.regions.length < 2) {
      const remedy = world.mode === "sim" ? "Add one under Regions, and press Reset" : "Open it in the playground";
      throw new StuckError(`This lesson needs a second region, and this cluster has only one. ${remedy}.`);
    }
    if (this.#saved.peek() === null) {
      await this.#begin();
    }
    return new Observations(this.#model, lessonRegionsOf(world, this.#progress.peek().home), this.#progress);
  }

  async #begin(): Promise<void> {
    if (this.#model.records.peek().some(({ act, ended }) => act.kind === "run" && ended === null)) {
      throw new StuckError("A scenario is running. Stop it or wait for it to end, then restart the lesson.");
    }
    this.#runTime(this.#speed);
    healCluster(this.#model);
    // A session from before the lesson may have seen a write that a forced failover discarded.
    this.#model.act({ kind: "new_sessions" });
    this.#model.act({ kind: "watch", key: this.lesson.key });
    // The scene at hand may be from before a failover that has just ended.
    const earlier = this.#model.scene.peek();
    await this.#until((scene) => scene !== earlier && isHealthy(scene), HEALING_MS_MAX);
    const { primaryRegion: home, atMs: sinceMs } = await found(() => this.#model.scene.value, this.#left.signal);
    this.#save({ home, sinceMs, actionIds: {}, position: 0, start: this.#stepStart, answer: null, movesDone: 0 });
  }

  /** Skips what had been done when the lesson was saved, and then leaves the playback as the link has it. */
  async #playStep(step: Step, seen: Observations): Promise<void> {
    let { answer } = this.#progress.peek();
    if (answer === null) {
      answer = await this.#show({ kind: "asking", step });
      await this.#returnToRecording(seen);
      this.#update({ answer });
      this.#runTime(step.speed ?? this.#speed);
    }
    if (this.#progress.peek().movesDone < step.moves.length) {
      await this.#act(step, answer.chosen, seen);
    }
    this.#reportedAtMs = seen.nowMs;
    const explanation = step.narration(seen);
    await this.#show({
      kind: "explanation",
      step,
      chosen: answer.chosen,
      explanation,
      isRewound: seen.watchForRewind(),
    });
  }

  /** @returns the user's answer */
  async #show(stage: Stage): Promise<LessonAnswer> {
    this.#answer.value = null;
    this.#stage.value = stage;
    return await found(() => this.#answer.value, this.#left.signal);
  }

  async #act(step: Step, chosen: number | null, seen: Observations): Promise<void> {
    const endHaste = this.#endSlowMotionInTime();
    try {
      for (const move of step.moves.slice(this.#progress.peek().movesDone)) {
        this.#stage.value = { kind: "acting", step, chosen, description: move.description };
        await (move.kind === "until" ? this.#until(() => move.isSo(seen), move.withinMs) : this.#perform(move, seen));
        this.#update({ movesDone: this.#progress.peek().movesDone + 1 });
      }
    } finally {
      endHaste();
    }
    this.#runTime(step.isStopped === true ? 0 : this.#speed);
  }

  /** Ends slow motion once the step has only been waiting. */
  #endSlowMotionInTime(): () => void {
    let slowSinceMs: number | null = null;
    return effect(() => {
      const time = this.#model.time.value;
      if (time !== null && time.speed > 0 && time.speed < this.#speed) {
        slowSinceMs ??= time.atMs;
        if (time.atMs - slowSinceMs > SLOW_MOTION_MS_MAX) {
          this.#runTime(this.#speed);
        }
      }
    });
  }

  /** The user may have rewound in the meantime. */
  async #returnToRecording(seen: Observations): Promise<void> {
    const { time } = this.#model;
    const atMs = this.#reportedAtMs;
    if (seen.isTimeVirtual && seen.nowMs < atMs && atMs <= (time.peek()?.endMs ?? 0)) {
      this.#model.send({ kind: "go", atMs });
      await found(() => ((time.value?.atMs ?? 0) < atMs ? null : true), this.#left.signal);
    }
    if (!seen.isRemembered) {
      throw new StuckError(TIME_REWOUND);
    }
  }

  async #perform(move: ActMove, seen: Observations): Promise<void> {
    const id = seen.findId(move.name) ?? (await this.#start(move, seen));
    this.#update({ actionIds: { ...this.#progress.peek().actionIds, [move.name]: id } });
    if (move.isAwaited ?? true) {
      const end = await found(() => {
        const record = findRecord(this.#model, id);
        return record === null ? "forgotten" : record.ended;
      }, this.#left.signal);
      if (end === "forgotten") {
        throw new StuckError(TIME_REWOUND);
      }
    }
  }

  /** @returns the id of the move's action */
  async #start({ act, startedBy }: ActMove, seen: Observations): Promise<number> {
    // A write that fails starts no read.
    if (startedBy === undefined || seen.outcome(startedBy, "written") === null) {
      return await begin(this.#model, act, this.#left.signal);
    }
    const writeId = seen.record(startedBy).id;
    const findRead = () => this.#model.records.value.find((one) => one.id > writeId && isSameAction(one.act, act));
    return await found(() => findRead()?.id ?? null, this.#left.signal);
  }

  /** Waits for the condition, for at most `withinMs` of cluster time. */
  async #until(isSo: (scene: Scene) => boolean, withinMs: number): Promise<void> {
    const { time, scene } = this.#model;
    const fromMs = time.peek()?.atMs ?? 0;
    await found(() => {
      const isOver = (time.value?.atMs ?? 0) - fromMs > withinMs;
      return isOver || (scene.value !== null && isSo(scene.value)) ? true : null;
    }, this.#left.signal);
  }

  get #stepStart(): StepStart {
    const { leader = null, datacenters = [] } = this.#model.scene.peek() ?? {};
    return { leader, down: datacenters.filter(({ state }) => state === "gone").map(({ datacenter }) => datacenter) };
  }

  #update(change: Partial<LessonProgress>): void {
    this.#save({ ...this.#progress.peek(), ...change });
  }

  #save(progress: LessonProgress | null): void {
    this.#left.signal.throwIfAborted();
    this.#saved.value = progress;
    this.#model.lesson.value = { title: this.lesson.title, progress };
  }

  /** Ends the lesson's faults and its control of the speed. */
  #release(): void {
    this.#runTime(this.#userSpeed);
    healCluster(this.#model);
  }

  /** A live cluster's clock cannot be controlled. */
  #runTime(speed: number): void {
    if (this.#model.time.peek()?.isVirtual === true) {
      this.#model.send({ kind: "speed", speed });
    }
  }
}
