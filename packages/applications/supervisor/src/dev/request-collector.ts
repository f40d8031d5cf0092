// Assembles the events of one process into finished requests for the profiler.
import { setTimeout as delay } from "node:timers/promises";
import type { SavedHttp, SavedRequest } from "@kvorum/preload/recording";
import { type CallEvent, type Origin, type RequestEvent, RoundTripCounter } from "@kvorum/profile";
import type { CheckedCall, FinishedRequest, Profiler } from "@kvorum/profile/profiler";
import type { LeaderClient } from "./leader-client.ts";
import { FINISHED_REQUESTS_MAX, REQUEST_CALLS_MAX } from "./limits.ts";
import type { ReceivedRequest, SessionRecorder } from "./session-recorder.ts";

/** Calls of background work or of an event stream form one group while the pauses between them are shorter than this. */
const GROUP_GAP_MS = 100;
/** How long such a group waits for its next call to finish: several of the longest round trips. */
const GROUP_WAIT_MS = 1_000;
/** A write that the leader has applied is acknowledged to a distant copy within this time. */
const WRITE_REPORT_MS = 500;

export interface CollectorParts {
  readonly region: string;
  readonly profiler: Pick<Profiler, "routeOfPath"> & {
    readonly writes: Pick<Profiler["writes"], "add">;
    add(request: FinishedRequest): { readonly route: string };
  };
  readonly leader: Pick<LeaderClient, "leadership" | "differsFrom">;
  readonly recorder?: Pick<SessionRecorder, "addRequest" | "addCalls" | "position"> | undefined;
}

/** The calls of a request, or consecutive calls of an origin without a duration of its own. */
interface Group {
  readonly origin: Origin;
  readonly listed: Promise<CheckedCall>[];
  /** Those that began after the response, and ended while an earlier call was still in flight. */
  readonly lateCalls: CallEvent[];
  readonly roundTrips: RoundTripCounter;
  readonly lines: Set<string | undefined>;
  /** The position of the recording when the first call ended. */
  readonly before: string;
  omitted: number;
  /** One of the omitted reads per line and level, so that the recording has every level. */
  readonly omittedReads: Map<string, CallEvent>;
  startedAtMs: number;
  endedAtMs: number;
  /** Ends a group that no event will end. */
  timer?: NodeJS.Timeout;
  http?: SavedHttp;
}

/** A request in the recording, which may make further calls after its response. */
interface Recorded {
  readonly received: ReceivedRequest;
  readonly calls: CallEvent[];
  saved: SavedRequest | undefined;
}

export class RequestCollector {
  readonly #parts: CollectorParts;
  readonly #groups = new Map<number, Group>();
  readonly #finishing = new Set<Promise<unknown>>();
  /** By origin, the oldest first. Each resolves when its request has been analyzed. */
  readonly #recorded = new Map<number, Promise<Recorded | undefined>>();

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
    const group = this.#groupOf(origin, startedAtMs);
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
      if (event.kind === "read" && event.afterOriginId === undefined) {
        group.omittedReads.set(`${event.frames} ${event.consistency}`, event);
      }
    }
    if (origin.startedAtMs === null) {
      this.#finishWhenIdle(group);
    }
    if (event.afterOriginId !== undefined) {
      this.#addLateCall(event, event.afterOriginId);
    }
  }

  /** Not left to the call's group, which lists a limited number of calls and may not end while a poller runs. */
  #addLateCall(event: CallEvent, originId: number): void {
    const { recorder } = this.#parts;
    const pending = this.#groups.get(originId);
    if (pending !== undefined) {
      pending.lateCalls.push(event);
      return;
    }
    const adding = Promise.resolve(this.#recorded.get(originId)).then((request) => {
      recorder?.addCalls(event.origin.name, [event], request?.received.route);
      if (request !== undefined && request.calls.length < REQUEST_CALLS_MAX) {
        request.calls.push(event);
        request.saved = recorder?.addRequest(request.received, request.calls, request.saved);
      }
    });
    this.#track(adding);
  }

  #track(work: Promise<unknown>): void {
    const tracked: Promise<unknown> = work.then(() => this.#finishing.delete(tracked));
    this.#finishing.add(tracked);
  }

  /** A request has no group yet if all its calls follow its response. */
  addHttp({ origin, http }: { readonly origin: Origin; readonly http: SavedHttp }): void {
    const { id, startedAtMs } = origin;
    const group = startedAtMs === null ? this.#groups.get(id) : this.#groupOf(origin, startedAtMs);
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

  #groupOf(origin: Origin, startedAtMs: number): Group {
    return this.#groups.getOrInsertComputed(origin.id, () => ({
      origin,
      listed: [],
      roundTrips: new RoundTripCounter(),
      lines: new Set<string | undefined>(),
      omitted: 0,
      omittedReads: new Map<string, CallEvent>(),
      startedAtMs: origin.startedAtMs ?? startedAtMs,
      endedAtMs: startedAtMs,
      lateCalls: [],
      before: this.#parts.recorder?.position ?? "",
    }));
  }

  #finishWhenIdle(group: Group): void {
    group.timer = group.timer?.refresh() ?? setTimeout(() => this.#finish(group), GROUP_WAIT_MS);
  }

  async #check(event: CallEvent): Promise<CheckedCall> {
    const differsAtLeader =
      event.kind === "read" && event.consistency !== "strong" ? await this.#parts.leader.differsFrom(event) : null;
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
      trigger: origin.trigger,
      name: origin.name,
      startedAtMs,
      roundTrips: roundTrips.count,
      ...(end ?? { status: null, failed: false, durationMs: endedAtMs - startedAtMs }),
    };
    const { region, profiler, leader, recorder } = this.#parts;
    const finishing = Promise.all([Promise.all(listed), leader.leadership()]).then(([calls, leadership]) => {
      const profiled =
        calls.length > 0 ? profiler.add({ region, event, calls, callsOmitted: omitted, ...leadership }) : undefined;
      const route = profiled?.route ?? (origin.trigger === "http" ? profiler.routeOfPath(origin.name) : origin.name);
      const events = calls.map((call) => call.event).filter(({ afterOriginId }) => afterOriginId === undefined);
      const status = origin.trigger === "cron" ? (event.failed ? 500 : 200) : event.status;
      recorder?.addCalls(route, [...events, ...group.omittedReads.values()]);
      if (http === undefined || status === null) {
        return undefined;
      }
      const received = { ...http, route, status, atMs: startedAtMs, before: group.before };
      return {
        received,
        calls: events,
        saved: events.length === 0 ? undefined : recorder?.addRequest(received, events),
      };
    });
    this.#track(finishing);
    if (http !== undefined) {
      this.#recorded.set(origin.id, finishing);
    }
    const [oldestId] = this.#recorded.keys();
    if (oldestId !== undefined && this.#recorded.size > FINISHED_REQUESTS_MAX) {
      this.#recorded.delete(oldestId);
    }
    for (const call of group.lateCalls) {
      this.#addLateCall(call, origin.id);
    }
  }
}
