// Decides when a learner gives up a source.
//
// A source that has announced entries is given longer than a silent one: on a thin link a single frame takes seconds, and pulling
// elsewhere would send it twice.
import type { InstantMs } from "@kvorum/base";
import {
  PROGRESS_TIMEOUT_MS_MAX,
  SHIP_RELAY_AGE_MS_MAX,
  SHIP_SILENCE_MS_MAX,
  SHIP_VOTER_AGE_MS_MAX,
} from "../limits.ts";
import { ProgressTimeout } from "../transfer/progress-timeout.ts";
import type { Subscription } from "./subscription.ts";

interface ActiveView {
  readonly now: InstantMs;
  /** When the log was last proven complete; NaN if unknown. */
  readonly asOfMs: InstantMs;
  readonly hasBacklog: boolean;
  readonly isVoter: boolean;
}

interface TrialView {
  readonly now: InstantMs;
  /** Whether the response may wait behind a backlog on the WAN. */
  readonly isQueued: boolean;
}

export class SourceTimeouts {
  readonly #progress = new ProgressTimeout();
  /** The last trial that timed out. If its entries arrive after all, its link is thin, and later trials get more time. */
  #lateTrial: Subscription | null = null;
  #trialMsMin = 0;

  /** Records the time that the learner waited for entries. */
  observeGap(gapMs: number): void {
    this.#progress.observe(gapMs);
  }

  /** Records that the active subscription timed out: the link may be thinner than the timeout allowed for. */
  observeExpiry({ hasBacklog }: Pick<ActiveView, "hasBacklog">): void {
    this.#progress.observe(this.#waitMs(hasBacklog));
  }

  observeTrialExpiry(trial: Subscription): void {
    this.#lateTrial = trial;
  }

  /** Records a message of a subscription that has ended. */
  observeLate(subscriptionId: number, now: InstantMs): void {
    if (subscriptionId === this.#lateTrial?.id) {
      this.#trialMsMin = Math.min(PROGRESS_TIMEOUT_MS_MAX, 2 * (now - this.#lateTrial.startedAtMs));
    }
  }

  /**
   * Why the active subscription must end; null if it need not.
   *
   * A responsive source may itself be cut off: a relay from its source, a voter from the current leader. One that delivers entries,
   * however late, is not.
   */
  findExpiry(active: Subscription, { now, asOfMs, hasBacklog, isVoter }: ActiveView): "silent" | "cut_off" | null {
    const waitMs = this.#waitMs(hasBacklog);
    const freshAtMs = Number.isNaN(asOfMs) ? active.deliveredAtMs : Math.max(asOfMs, active.deliveredAtMs);
    // A relay that is behind goes silent if it stops receiving, so its age matters only as a last limit.
    const relayAgeMsMax = active.isSourceBehind ? PROGRESS_TIMEOUT_MS_MAX : SHIP_RELAY_AGE_MS_MAX;
    const isCutOff = now - freshAtMs > Math.max(waitMs, isVoter ? SHIP_VOTER_AGE_MS_MAX : relayAgeMsMax);
    if (!isCutOff && !active.isSilent(now, Math.max(waitMs, SHIP_SILENCE_MS_MAX))) {
      return null;
    }
    return isCutOff ? "cut_off" : "silent";
  }

  hasTrialExpired(trial: Subscription, { now, isQueued }: TrialView): boolean {
    return isQueued
      ? now - trial.heardAtMs > Math.max(this.#progress.durationMs, this.#trialMsMin)
      : trial.isSilent(now, SHIP_SILENCE_MS_MAX);
  }

  /** The time allowed for announced entries. */
  #waitMs(hasBacklog: boolean): number {
    return hasBacklog ? this.#progress.durationMs : 0;
  }
}
