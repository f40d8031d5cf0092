// Assembles the events of one process into finished requests for the profiler.
import { setTimeout as delay } from "node:timers/promises";
import type { SavedHttp } from "@kvorum/hook/recording";
import { type CallEvent, type Origin, type RequestEvent, RoundTripCounter } from "@kvorum/profile";
import type { CheckedCall, Profiler } from "@kvorum/profile/profiler";
import type { LeaderClient } from "./leader-client.ts";
import { GROUP_GAP_MS, GROUP_WAIT_MS, REQUEST_CALLS_MAX, WRITE_REPORT_MS } from "./limits.ts";
import type { SessionRecorder } from "./session-recorder.ts";

export interface CollectorParts {
  readonly region: string;
  readonly profiler: Profiler;
  readonly leader: Pick<LeaderClient, "leadership" | "differsFrom">;
  readonly recorder?: Pick<SessionRecorder, "addRequest" | "addCalls" | "position"> | undefined;
}

/** The calls of a request, or consecutive calls of an origin without a duration of its own. */
interface Group {
  readonly origin: Origin;
  readonly listed: Promise<CheckedCall>[];
  readonly roundTrips: RoundTripCounter;
  readonly lines: Set<string | undefined>;
  /** The position of the recording when the first call ended. */
  readonly before: string;
  omitted: number;
  startedAtMs: number;
  endedAtMs: number;
  /** Ends a group that no event will end. */
  timer?: NodeJS.Timeout;
  http?: SavedHttp;
}

export class RequestCollector {
  readonly #parts: CollectorParts;
  readonly #groups = new Map<number, Group>();
  readonly #finishing = new Set<Promise<void>>();

  constructor(parts: CollectorParts) {
    this.#parts = parts;
  }

  addCall(event: CallEvent): void {
    const { origin, startedAtMs, durationMs, toPrimary } = event;
    const line = event.frames[0];
    if (event.kind === "write") {
      this.#parts.profiler.writes.add(this.#parts.region, event);
    }
    const previous = this.#groups.get(origin.id);
    // A connection's handler may pause between its steps. Only a line that runs again after a pause is polling.
    const isNewStep = !previous?.lines.has(line) && (origin.trigger === "http" || origin.trigger === "websocket");
    if (previous?.timer && !isNewStep && startedAtMs - previous.endedAtMs > GROUP_GAP_MS) {
      this.#finish(previous);
    }
    const group = this.#groups.get(origin.id) ?? {
      ...{ origin, listed: [], roundTrips: new RoundTripCounter(), lines: new Set<typeof line>(), omitted: 0 },
      ...{ startedAtMs: origin.startedAtMs ?? startedAtMs, endedAtMs: startedAtMs },
      before: this.#parts.recorder?.position ?? "",
    };
    this.#groups.set(origin.id, group);
    group.startedAtMs = Math.min(group.startedAtMs, startedAtMs);
    group.endedAtMs = startedAtMs + durationMs;
    group.lines.add(line);
    if (toPrimary) {
      group.roundTrips.add(event);
    }
    if (group.listed.length < REQUEST_CALLS_MAX) {
      group.listed.push(this.#check(event));
    } else {
      group.omitted++;
    }
    if (origin.startedAtMs === null) {
      this.#finishWhenIdle(group);
    }
  }

  addHttp(originId: number, http: SavedHttp): void {
    const group = this.#groups.get(originId);
    if (group !== undefined) {
      group.http = http;
    }
  }

  endRequest({ originId, status, failed, durationMs, wholeLists }: RequestEvent): void {
    const group = this.#groups.get(originId);
    if (group !== undefined) {
      durationMs === null
        ? this.#finishWhenIdle(group)
        : this.#finish(group, { status, failed, durationMs, wholeLists });
    }
  }

  endBackground(): void {
    for (const group of this.#groups.values()) {
      if (group.origin.trigger === "background") {
        this.#finish(group);
      }
    }
  }

  /** Resolves when the profiler has every request, also those that the end of the process cut short. */
  async close(): Promise<void> {
    for (const group of this.#groups.values()) {
      this.#finish(group);
    }
    await Promise.all(this.#finishing);
  }

  #finishWhenIdle(group: Group): void {
    group.timer = group.timer?.refresh() ?? setTimeout(() => this.#finish(group), GROUP_WAIT_MS);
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

  #finish(
    group: Group,
    end?: Pick<RequestEvent, "status" | "failed" | "wholeLists"> & { readonly durationMs: number },
  ): void {
    const { origin, listed, omitted, roundTrips, startedAtMs, endedAtMs, timer, http } = group;
    clearTimeout(timer);
    this.#groups.delete(origin.id);
    const event = {
      ...{ trigger: origin.trigger, name: origin.name, startedAtMs, roundTrips: roundTrips.count },
      ...(end ?? { status: null, failed: false, durationMs: endedAtMs - startedAtMs }),
    };
    const { region, profiler, leader, recorder } = this.#parts;
    const finishing = Promise.all([Promise.all(listed), leader.leadership()]).then(([calls, leadership]) => {
      this.#finishing.delete(finishing);
      const { route } = profiler.add({ region, event, calls, callsOmitted: omitted, ...leadership });
      const events = calls.map((call) => call.event);
      const status = origin.trigger === "cron" ? (event.failed ? 500 : 200) : event.status;
      recorder?.addCalls(route, events);
      if (http !== undefined && status !== null) {
        recorder?.addRequest({ ...http, route, status, atMs: startedAtMs, before: group.before }, events);
      }
    });
    this.#finishing.add(finishing);
  }
}
