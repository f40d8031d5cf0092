// One thread of an application's work, with a clock and random streams that other actors do not disturb.
import { createPrng, type Prng } from "@kvorum/base";
import { PINNED_DRAWS_MAX } from "../limits.ts";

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
    let prng = this.#streams.get(stream);
    if (prng === undefined) {
      prng = createStream(`${this.id}/${stream}`);
      this.#streams.set(stream, prng);
    }
    return prng;
  }

  /** For one draw. It starts with the same values every time, also in a retry and in another handler of the same origin. */
  pinnedRandom(): Prng {
    return createStream(`pinned/${this.origin}/${Math.max(0, ++this.pinnedDraws - PINNED_DRAWS_MAX)}`);
  }
}

function createStream(name: string): Prng {
  const prng = createPrng(0, name);
  prng.float(); // the first draw of similar seeds is similar
  return prng;
}
