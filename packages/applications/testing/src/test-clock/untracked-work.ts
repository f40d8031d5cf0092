// Warns a test whose clock may have overtaken real work that it cannot wait for. Each piece of such work gets a virtual timer. If a
// wait reaches that timer before the work has ended, the code after the work runs too late, or after the test's assertions.
import { formatDuration } from "@kvorum/base";
import { captureCallSite } from "@kvorum/sdk";
import { FETCHES_WAIT_MS_MAX, UNTRACKED_WORK_MS_MAX, WORKER_SUSPENSION_MS_MAX } from "./limits.ts";
import type { RealTimer } from "./real-timers.ts";
import type { TestCluster } from "./test-time.ts";

export type FindPlace = () => string | undefined;

interface Work {
  readonly name: string;
  readonly remedy: string;
  readonly findPlace: FindPlace;
  /** The virtual time that it may take. */
  readonly allowedMs: number;
  readonly isOver: () => boolean;
}

const USE_GLOBAL_TIMERS = "Use the global setTimeout or setInterval, which follow the cluster's clock.";
const MOCK_IT = "Await it before the clock advances, or replace it with fetch or a mock.";

export class UntrackedWork {
  readonly #cluster: TestCluster;
  readonly #ended: AbortSignal;
  readonly #warnings = new Set<string>();
  /** Of the latest tracked work of each name. */
  readonly #placesOfTracked = new Map<string, FindPlace>();

  constructor(cluster: TestCluster, ended: AbortSignal) {
    this.#cluster = cluster;
    this.#ended = ended;
  }

  noteTimer({ name, delayMs, isOver }: RealTimer): void {
    const allowedMs = Math.max(1, Number(delayMs) || 0);
    this.#watch({ name, remedy: USE_GLOBAL_TIMERS, findPlace: capturePlace(), allowedMs, isOver });
  }

  /** For an interval that is not on the cluster's clock. */
  noteInterval(interval: Pick<Work, "name" | "remedy" | "isOver"> & { place: string; delayMs: number }): void {
    this.#watch({ ...interval, findPlace: () => interval.place, allowedMs: interval.delayMs });
  }

  /** The host may stop waiting for tracked work, such as a worker that sleeps. By then the stack no longer has the caller's line. */
  noteTracked(name: string): void {
    this.#placesOfTracked.set(name, capturePlace());
  }

  /** @param isOver undefined if the end is unknown. Such work counts only if it begins during a wait: the test awaits its own */
  note(name: string, isOver: (() => boolean) | undefined): void {
    if (isOver !== undefined || this.#cluster.testTime?.isTestWaiting === true) {
      const findPlace = this.#placesOfTracked.get(name) ?? capturePlace();
      const work = { name, remedy: MOCK_IT, findPlace, allowedMs: UNTRACKED_WORK_MS_MAX };
      this.#watch({ ...work, isOver: isOver ?? (() => false) });
    }
  }

  noteStalledFetch(findPlace: FindPlace, waitedMs: number): void {
    const name = `a fetch that had not ended after ${formatDuration(waitedMs)} of real time`;
    const remedy = "Unless the test is about a timeout, make its server answer sooner.";
    this.#watch({ name, remedy, findPlace, allowedMs: 0, isOver: () => false });
  }

  notePollingFetch(findPlace: FindPlace): void {
    const name = `a fetch, since fetches had stopped it for ${formatDuration(FETCHES_WAIT_MS_MAX)} of real time`;
    const remedy = "If a loop polls a server, let it sleep between its requests.";
    this.#warn({ name, remedy, findPlace });
  }

  noteBusyWorker(name: string): void {
    this.#warn({
      name: `${name} that was still busy after ${formatDuration(WORKER_SUSPENSION_MS_MAX)} of real time`,
      remedy: "Unless the test is about a timeout, await its answer, or advance the clock by more than it computes.",
      findPlace: this.#placesOfTracked.get(name) ?? capturePlace(),
    });
  }

  #watch(work: Work, inMs = work.allowedMs): void {
    const { testTime } = this.#cluster;
    testTime?.clock.callAt(testTime.clock.now() + inMs, () => {
      if (this.#ended.aborted || this.#cluster.closing.aborted || work.isOver()) {
        return;
      }
      // Otherwise calls have advanced the clock, and they may be part of the work.
      if (testTime.isAdvancing) {
        this.#warn(work);
      } else {
        this.#watch(work, UNTRACKED_WORK_MS_MAX);
      }
    });
  }

  /** Work without a line is the runtime's own. */
  #warn({ name, remedy, findPlace }: Pick<Work, "name" | "remedy" | "findPlace">): void {
    const place = findPlace();
    if (place !== undefined && !this.#warnings.has(place)) {
      this.#warnings.add(place);
      console.warn(`kvorum: ${place}: the cluster's clock may have overtaken ${name}. ${remedy}`);
    }
  }
}

/** The innermost `file:line` of the calling code. */
export function capturePlace(): FindPlace {
  const findSite = captureCallSite(capturePlace);
  return () => findSite().frames[0];
}
