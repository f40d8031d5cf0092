// Assembles the events of one process into finished requests for the profiler.
import { setTimeout as delay } from "node:timers/promises";
import { type CallEvent, type RequestEvent, RoundTripCounter } from "@kvorum/profile";
import type { CheckedCall, FinishedRequest, Profiler } from "@kvorum/profile/profiler";
import type { LeaderClient } from "./leader-client.ts";
import { BACKGROUND_GAP_MS, BACKGROUND_WAIT_MS, REQUEST_CALLS_MAX, WRITE_REPORT_MS } from "./limits.ts";

export interface CollectorParts {
  readonly region: string;
  readonly profiler: Profiler;
  readonly leader: Pick<LeaderClient, "leadership" | "differsFrom">;
}

interface Calls {
  readonly listed: Promise<CheckedCall>[];
  omitted: number;
}

/** Consecutive calls outside any handler. */
interface Background {
  readonly calls: Calls;
  readonly name: string;
  readonly roundTrips: RoundTripCounter;
  readonly timer: NodeJS.Timeout;
  startedAtMs: number;
  endedAtMs: number;
}

export class RequestCollector {
  readonly #parts: CollectorParts;
  readonly #callsByRequest = new Map<number, Calls>();
  readonly #finishing = new Set<Promise<void>>();
  #background: Background | undefined;

  constructor(parts: CollectorParts) {
    this.#parts = parts;
  }

  addCall(event: CallEvent): void {
    if (event.kind === "write") {
      this.#parts.profiler.writes.add(this.#parts.region, event);
    }
    const calls = event.requestId === null ? this.#extendBackground(event) : this.#callsOf(event.requestId);
    if (calls.listed.length < REQUEST_CALLS_MAX) {
      calls.listed.push(this.#check(event));
    } else {
      calls.omitted++;
    }
  }

  endRequest({ kind: _, requestId, ...event }: RequestEvent): void {
    this.#finish(event, this.#callsOf(requestId));
    this.#callsByRequest.delete(requestId);
  }

  endBackground(): void {
    if (this.#background !== undefined) {
      const { calls, name, roundTrips, timer, startedAtMs, endedAtMs } = this.#background;
      this.#background = undefined;
      clearTimeout(timer);
      const timing = { startedAtMs, durationMs: endedAtMs - startedAtMs, roundTrips: roundTrips.count };
      this.#finish({ trigger: "background", name, status: null, failed: false, ...timing }, calls);
    }
  }

  /** Resolves when the profiler has every request that ended. */
  async close(): Promise<void> {
    this.endBackground();
    await Promise.all(this.#finishing);
  }

  #callsOf(requestId: number): Calls {
    const calls = this.#callsByRequest.get(requestId) ?? { listed: [], omitted: 0 };
    this.#callsByRequest.set(requestId, calls);
    return calls;
  }

  #extendBackground(event: CallEvent): Calls {
    const { startedAtMs, durationMs, frames, toPrimary } = event;
    if (this.#background !== undefined && startedAtMs - this.#background.endedAtMs > BACKGROUND_GAP_MS) {
      this.endBackground();
    }
    this.#background ??= {
      calls: { listed: [], omitted: 0 },
      name: `background ${frames.at(-1) ?? "calls"}`,
      roundTrips: new RoundTripCounter(),
      timer: setTimeout(() => this.endBackground(), BACKGROUND_WAIT_MS),
      startedAtMs,
      endedAtMs: startedAtMs,
    };
    const background = this.#background;
    background.timer.refresh();
    background.startedAtMs = Math.min(background.startedAtMs, startedAtMs);
    background.endedAtMs = startedAtMs + durationMs;
    if (toPrimary) {
      background.roundTrips.add(event);
    }
    return background.calls;
  }

  async #check(event: CallEvent): Promise<CheckedCall> {
    const differsAtLeader =
      event.kind === "read" && !event.toPrimary ? await this.#parts.leader.differsFrom(event) : null;
    if (differsAtLeader) {
      // The difference may be a concurrent write of another copy, which the profiler must know to tell which came first.
      await delay(WRITE_REPORT_MS);
    }
    return { event, differsAtLeader };
  }

  #finish(event: FinishedRequest["event"], { listed, omitted }: Calls): void {
    const { region, profiler, leader } = this.#parts;
    const finishing = Promise.all([Promise.all(listed), leader.leadership()]).then(([calls, leadership]) => {
      this.#finishing.delete(finishing);
      profiler.add({ region, event, calls, callsOmitted: omitted, ...leadership });
    });
    this.#finishing.add(finishing);
  }
}
