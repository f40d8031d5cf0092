// Jumps over idle time. While the test only waits and the cluster is idle, the simulation stands still and the clock jumps from timer
// to timer, until one of them touches the cluster or an expiry or message is near (docs/internals/simulate.md#jumps-over-idle-time).

import { addMs } from "@kvorum/base";
import { nextIteration } from "@kvorum/runtime";
import type { SimCluster, VirtualTime } from "@kvorum/sim-cluster";
import { EVENTS_PER_YIELD_MAX, reactions } from "@kvorum/sim-cluster/internals";
import type { IdleDetector } from "./idle-stretch.ts";
import type { JumpingClock } from "./jumping-clock.ts";
import { JUMP } from "./limits.ts";

interface IdleJumpsOptions {
  readonly cluster: SimCluster;
  readonly time: VirtualTime;
  readonly clock: JumpingClock;
  readonly detector: IdleDetector;
  readonly isWaiting: () => boolean;
  /** Whether nothing but waits advances time, and none of them can end before the next timer. */
  readonly mayJump: () => boolean;
}

export class IdleJumps {
  readonly #options: IdleJumpsOptions;
  #isLooking = false;

  constructor(options: IdleJumpsOptions) {
    this.#options = options;
  }

  /** Looks for idle time for as long as the test waits. */
  start(): void {
    if (!this.#isLooking) {
      this.#scheduleLook(JUMP.lookIntervalMs);
    }
  }

  #scheduleLook(delayMs: number): void {
    const { time, isWaiting } = this.#options;
    this.#isLooking = isWaiting();
    if (this.#isLooking) {
      time.clock.callAt(addMs(time.clock.now(), delayMs), () => this.#look());
    }
  }

  #look(): void {
    const { cluster, time, clock, detector, mayJump } = this.#options;
    const stretch = mayJump() ? detector.findStretch(clock.nextTimerAtMs - clock.now()) : null;
    // The leader hears the voters' wall clocks again before anything is due.
    const lengthMs = stretch === null || stretch.settlesInMs > 0 ? 0 : stretch.lengthMs - findTransitMs(cluster);
    if (lengthMs < JUMP.dueInMsMin) {
      this.#scheduleLook(Math.max(JUMP.lookIntervalMs, stretch?.settlesInMs ?? 0));
      return;
    }
    const { promise, resolve } = Promise.withResolvers<void>();
    time.suspendDuring(promise);
    void this.#jumpThroughTimers(lengthMs).finally(resolve);
  }

  /** A timer has touched the cluster if it began an operation or a fault, or scheduled any event in the simulation. */
  async #jumpThroughTimers(lengthMs: number): Promise<void> {
    const { cluster, time, clock, detector, mayJump } = this.#options;
    const countTouches = (): number => detector.actions + time.clock.timeline.eventsScheduled;
    const touches = countTouches();
    const startMs = clock.now();
    const endAtMs = Math.floor(startMs + lengthMs);
    let yieldAtMs = clock.nextTimerAtMs + JUMP.yieldIntervalMs;
    let timersSinceYield = 0;
    let hasEnded = false;
    clock.detach();
    await nextIteration();
    while (!hasEnded && !time.mustStandStill && mayJump() && countTouches() === touches) {
      if (clock.nextTimerAtMs > yieldAtMs || timersSinceYield > EVENTS_PER_YIELD_MAX) {
        yieldAtMs = clock.nextTimerAtMs + JUMP.yieldIntervalMs;
        timersSinceYield = 0;
        await nextIteration();
      } else {
        hasEnded = !clock.jumpToNextTimer(endAtMs);
        timersSinceYield += 1;
        await reactions();
      }
    }
    // Real work or the end of a wait has interrupted it.
    const isStillIdle = !hasEnded && countTouches() === touches;
    announceJump(cluster, clock.now() - startMs);
    clock.attach();
    this.#scheduleLook(isStillIdle ? JUMP.lookAgainMs : JUMP.lookIntervalMs);
  }
}

/** Tells the replicas that all wall clocks have moved, since the leader's time is that of the voters' last reports. */
export function announceJump(cluster: SimCluster, lengthMs: number): void {
  const transitMs = findTransitMs(cluster);
  for (const replica of cluster.replicas) {
    replica.simulation.wallClocksJumped(lengthMs, transitMs);
  }
}

/** The longest that a message between voters takes. */
function findTransitMs({ statuses, network }: SimCluster): number {
  const voters = statuses.flatMap(({ role, datacenter }) => (role === "learner" ? [] : datacenter));
  const rttsMs = voters.flatMap((a, i) => voters.slice(0, i).map((b) => network.configuredRttMs(a, b)));
  return JUMP.transitMarginMs + Math.max(0, ...rttsMs);
}
