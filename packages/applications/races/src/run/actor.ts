// One thread of an application's work, with a clock and random streams that other actors do not disturb.
import { createPrng, type Prng } from "@kvorum/base";
import { PINNED_DRAWS_MAX } from "../limits.ts";
import type { Deferral } from "./trace.ts";

/**
 * - main: the function under test. module: code that was started outside any run. Their calls are scheduled only during together().
 * - actor, handler: an argument of together(), and one delivery of a queue message.
 * - atomic: an invariant or a world.step(). Its calls are answered at once, and its clocks are real.
 */
export type Role = "main" | "module" | "actor" | "handler" | "atomic";

export class Actor {
  readonly id: string;
  readonly role: Role;
  status: "waiting" | "running" | "finished" | "crashed" = "running";
  /**
   * How far its clock is ahead of virtual time. A logical clock: it advances with the actor's commits and past the writes that it
   * reads. So timestamps respect causality, and do not depend on unrelated steps or on retries.
   */
  aheadMs = 0;
  /** Separates the clocks of actors that have read the same write. */
  readonly rank: number;
  /** The position in together() of this actor, or of the one whose message led to this handler. */
  origin: number | undefined;
  /** The pinned random values that this actor has drawn since its last attempt to commit. */
  pinnedDraws = 0;
  /** Those of Math.random() by their stacks, since its last call was answered. */
  readonly pinnedDrawsByStack = new Map<string, number>();
  /** It has returned its result, or the headers of its response. Work that it did not await may follow. */
  hasResponded = false;
  /** Its timers that have fired since then. */
  lateTimers = 0;
  /** Of the task that it is reacting to. Its next tasks inherit it. */
  deferral: Deferral | undefined;
  /** Identifies its last call by a key, and the answer. */
  lastAnswer = "";
  onCrash: (() => void) | undefined;
  /** Its tasks that the scheduler has not yet performed. */
  pending = 0;
  #tasks = 0;
  #events = 0;
  #lastEvent = "";
  #streams: Map<string, Prng> | undefined;

  constructor(id: string, role: Role, rank: number) {
    this.id = id;
    this.role = role;
    this.rank = rank;
  }

  /** Identifies where in its code the actor is, across runs. */
  get position(): string {
    return `${this.id} ${this.#events} ${this.#lastEvent}`;
  }

  /** The same for the real waits at it. After its end, whether it continues depends on its last answer, and not on when it ended. */
  get waitPosition(): string {
    return this.status === "finished"
      ? `${this.id} ${this.#tasks} ${this.lateTimers} ${this.lastAnswer}`
      : this.position;
  }

  get isLive(): boolean {
    return this.status === "waiting" || this.status === "running";
  }

  record(event: string): void {
    this.#events++;
    this.#lastEvent = event;
  }

  nextTaskId(): string {
    return `${this.id}.${this.#tasks++}`;
  }

  observe(writerAheadMs: number): void {
    this.aheadMs = Math.max(this.aheadMs, writerAheadMs + 1 + this.rank);
  }

  random(stream: string): Prng {
    this.#streams ??= new Map();
    return this.#streams.getOrInsertComputed(stream, () => createStream(`${this.id}/${stream}`));
  }

  /** For one draw. It starts with the same values every time, also in a retry and in another handler of the same origin. */
  pinnedRandom(stack?: string): Prng {
    // A loop that fills a pool gets distinct values. Equal ones would make the pool's ids collide, also in later runs.
    const repeats = stack === undefined ? 0 : (this.pinnedDrawsByStack.get(stack) ?? 0);
    if (stack !== undefined) {
      this.pinnedDrawsByStack.set(stack, repeats + 1);
    }
    const variant = Math.max(0, ++this.pinnedDraws - PINNED_DRAWS_MAX);
    return createStream(`pinned/${this.origin}/${variant}${repeats === 0 ? "" : `/${repeats}`}`);
  }
}

function createStream(name: string): Prng {
  const prng = createPrng(0, name);
  prng.float(); // the first draw of similar seeds is similar
  return prng;
}
