// Runs a lesson on the page's cluster, real or emulated.
import { effect, type ReadonlySignal, signal } from "@preact/signals";
import type { Scene } from "../../protocol/scene.ts";
import { begin, findRecord, found } from "../clients/await-action.ts";
import type { Model } from "../model.ts";
import { healCluster, isHealthy, restorePrimary } from "./heal-cluster.ts";
import type { Explanation, Lesson, Move, Step } from "./lesson.ts";
import { lessonRegionsOf } from "./lesson-regions.ts";
import { Observations, StuckError, TIME_REWOUND } from "./observations.ts";

/** A cluster recovers from any faults within seconds. */
const HEALING_MS_MAX = 30_000;
/** Slow-motion steps take about 100 ms; a longer one is blocked. */
const SLOW_MOTION_MS_MAX = 300;

export type Stage =
  /** The cluster is being healed. */
  | { readonly kind: "preparing" }
  | { readonly kind: "asking"; readonly step: Step }
  | { readonly kind: "acting"; readonly step: Step; readonly chosen: number | null; readonly description: string }
  | {
      readonly kind: "explanation";
      readonly step: Step;
      readonly chosen: number | null;
      readonly explanation: Explanation;
    }
  | { readonly kind: "over"; readonly description: readonly string[] }
  | { readonly kind: "stuck"; readonly why: string };

export class LessonRunner {
  readonly lesson: Lesson;
  /** The zero-based index of the current step. */
  readonly position: ReadonlySignal<number>;
  readonly stage: ReadonlySignal<Stage>;
  readonly #position = signal(0);
  readonly #stage = signal<Stage>({ kind: "preparing" });
  /** The user's answer to the current stage. */
  readonly #answer = signal<{ readonly chosen: number | null } | null>(null);
  readonly #model: Model;
  readonly #left = new AbortController();
  /** The playback speed when the lesson began. */
  readonly #speed: number;
  /** The primary region when the lesson began; null before that. */
  #home: string | null = null;
  /** The cluster time at the end of the last step. */
  #reportedAtMs = 0;

  /** @param inOrder the lesson begins when it resolves */
  constructor(lesson: Lesson, model: Model, inOrder: Promise<void> = Promise.resolve()) {
    this.lesson = lesson;
    this.#model = model;
    this.position = this.#position;
    this.stage = this.#stage;
    this.#speed = model.time.peek()?.speed || 1;
    void this.#play(inOrder);
  }

  /** @param chosen the index of a choice; null if the stage has no question */
  answer(chosen: number | null): void {
    this.#answer.value = { chosen };
  }

  /** Ends the lesson without an action, since its cluster has been replaced. */
  abandon(): void {
    this.#left.abort();
  }

  /** Allowed at any time. Resolves when all faults are healed. */
  async leave(): Promise<void> {
    this.#left.abort();
    this.#runTime();
    healCluster(this.#model);
    this.#model.act({ kind: "watch", key: null });
    if (this.#home !== null) {
      await restorePrimary(this.#model, this.#home);
    }
  }

  async #play(inOrder: Promise<void>): Promise<void> {
    try {
      await inOrder;
      const seen = await this.#prepare();
      for (const [position, stepOf] of this.lesson.steps.entries()) {
        const step = stepOf(seen);
        this.#position.value = position;
        const { chosen } = await this.#show({ kind: "asking", step });
        await this.#act(step, chosen, seen);
        await this.#show({ kind: "explanation", step, chosen, explanation: step.narration(seen) });
      }
      this.#runTime();
      healCluster(this.#model);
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
    if (this.#model.records.peek().some(({ act, ended }) => act.kind === "run" && ended === null)) {
      throw new StuckError("A scenario is running. Stop it or wait for it to end, then restart the lesson.");
    }
    this.#runTime();
    healCluster(this.#model);
    this.#model.act({ kind: "watch", key: this.lesson.key });
    // The scene at hand may be from before a failover that has just ended.
    const earlier = this.#model.scene.peek();
    await this.#until((scene) => scene !== earlier && isHealthy(scene), HEALING_MS_MAX);
    const world = this.#model.world.peek();
    const scene = this.#model.scene.peek();
    const cast = world === null || scene === null ? null : lessonRegionsOf(world.topology, scene.primaryRegion);
    const { regionsMin = 2 } = this.lesson;
    const regions = new Set(scene?.datacenters.map(({ region }) => region)).size;
    if (cast === null || regions < regionsMin) {
      throw new StuckError(
        `This lesson needs replicas in ${regionsMin} regions, and this cluster has them in ${regions}.`,
      );
    }
    this.#home = cast.home.region;
    return new Observations(this.#model, cast);
  }

  /** @returns the user's answer */
  async #show(stage: Stage): Promise<{ readonly chosen: number | null }> {
    this.#answer.value = null;
    this.#stage.value = stage;
    return await found(() => this.#answer.value, this.#left.signal);
  }

  async #act(step: Step, chosen: number | null, seen: Observations): Promise<void> {
    const { moves, speed, isStopped = false } = step;
    await this.#returnToRecording(seen);
    this.#runTime(speed);
    const endHaste = this.#endSlowMotionInTime();
    try {
      for (const move of moves) {
        this.#stage.value = { kind: "acting", step, chosen, description: move.description };
        await this.#move(move, seen);
      }
    } finally {
      endHaste();
    }
    this.#runTime(isStopped ? 0 : this.#speed);
    this.#reportedAtMs = seen.nowMs;
  }

  /**
   * Ends slow motion once the step has only been waiting. The lesson then runs no faster than real time, since at a higher speed the
   * step's next action could come too late.
   */
  #endSlowMotionInTime(): () => void {
    let slowSinceMs: number | null = null;
    return effect(() => {
      const time = this.#model.time.value;
      if (time !== null && time.speed > 0 && time.speed < 1) {
        slowSinceMs ??= time.atMs;
        if (time.atMs - slowSinceMs > SLOW_MOTION_MS_MAX) {
          this.#runTime(Math.min(1, this.#speed));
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

  async #move(move: Move, seen: Observations): Promise<void> {
    if (move.kind === "until") {
      seen.noteWait(move.name, await this.#until(() => move.isSo(seen), move.withinMs));
      return;
    }
    const { signal } = this.#left;
    const id = await begin(this.#model, move.act, signal);
    seen.noteRecord(move.name, id);
    if (move.isAwaited ?? true) {
      const end = await found(() => {
        const record = findRecord(this.#model, id);
        return record === null ? "forgotten" : record.ended;
      }, signal);
      if (end === "forgotten") {
        throw new StuckError(TIME_REWOUND);
      }
    }
  }

  /** @returns whether the condition became true within `withinMs` of cluster time */
  async #until(isSo: (scene: Scene) => boolean, withinMs: number): Promise<boolean> {
    const { time, scene } = this.#model;
    const fromMs = time.peek()?.atMs ?? 0;
    return await found(() => {
      const now = scene.value;
      const isOver = (time.value?.atMs ?? 0) - fromMs > withinMs;
      return now !== null && isSo(now) ? true : isOver ? false : null;
    }, this.#left.signal);
  }

  /** A live cluster's clock cannot be controlled. */
  #runTime(speed = this.#speed): void {
    const time = this.#model.time.peek();
    if (time?.isVirtual === true && time.speed !== speed) {
      this.#model.send({ kind: "speed", speed });
    }
  }
}
