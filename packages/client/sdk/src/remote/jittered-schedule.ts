// Times a client's periodic tasks. The jitter is seeded by the client id, so that clients that start together do not ping together.
import { type ClientId, crc32Of, createPrng, type Prng, sharedUtf8 } from "@kvorum/base";
import { REMEASURE_MS } from "../limits.ts";
import type { ClientClock } from "./client-clock.ts";

/** RECHECK_MS and REMEASURE_MS are shortened at random by up to this share, so that the clients of a fleet drift apart. */
const INTERVAL_JITTER_SHARE = 0.2;

export class JitteredSchedule<Task> {
  readonly #clock: ClientClock;
  readonly #random: Prng;
  readonly #dueAtMs = new Map<Task, number>();

  constructor(clientId: ClientId, clock: ClientClock) {
    this.#clock = clock;
    this.#random = createPrng(crc32Of(sharedUtf8(clientId)));
  }

  /** Whether a task is due, in which case its next run is scheduled. The first run is at a random point of the period after `initialDelayMs`. */
  takeIfDue(task: Task, initialDelayMs: number): boolean {
    const nowMs = this.#clock.nowMs();
    const dueAtMs = this.#dueAtMs.get(task) ?? nowMs + initialDelayMs + this.#random.float() * REMEASURE_MS;
    this.#dueAtMs.set(task, nowMs >= dueAtMs ? nowMs + this.jittered(REMEASURE_MS) : dueAtMs);
    return nowMs >= dueAtMs;
  }

  jittered(intervalMs: number): number {
    return Math.round(intervalMs * (1 - INTERVAL_JITTER_SHARE * this.#random.float()));
  }
}
