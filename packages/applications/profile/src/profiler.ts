// Builds the profile from finished requests: totals per route and finding for the whole run, details of recent requests.
import type { ReadSource } from "./advice.ts";
import { busyMs } from "./critical-path.ts";
import type { CallEvent, WholeList } from "./events.ts";
import { findingsOf } from "./findings.ts";
import { FINDINGS_MAX, RECENT_CALLS_MAX, RECENT_REQUESTS_MAX, ROUTES_MAX } from "./limits.ts";
import { findKey, KeyPatterns, patternText, routeOf } from "./patterns.ts";
import type { FindingSummary, Profile, ProfiledCall, ProfiledRequest, ProfileSource } from "./profile.ts";
import { type FindRoundTripTimes, RouteTotals } from "./route-totals.ts";
import { TrafficCounter } from "./traffic-counter.ts";
import { type Staleness, WriteLedger } from "./write-ledger.ts";

export interface ProfilerOptions extends Pick<Profile, "command" | "regions"> {
  /** In ms since 1970. */
  readonly nowMs: () => number;
  /** Without it, nothing is estimated. */
  readonly findRoundTripTimes?: FindRoundTripTimes;
  /** Without it, writes from several lines get no advice. */
  readonly readSource?: ReadSource;
}

export interface CheckedCall {
  readonly event: CallEvent;
  /** Of a read: whether the leader had other data just after it; null: unknown. */
  readonly differsAtLeader: boolean | null;
}

export interface FinishedRequest extends Pick<ProfiledRequest, "region" | "primaryRegion" | "callsOmitted"> {
  readonly event: Pick<ProfiledRequest, "name" | "status" | "failed" | "startedAtMs" | "durationMs" | "roundTrips"> & {
    readonly trigger: ProfiledRequest["kind"];
    readonly wholeLists?: readonly WholeList[] | undefined;
  };
  readonly calls: readonly CheckedCall[];
  /** Serves the writes. */
  readonly leader: string | null;
}

const FRESH: Staleness = { stale: false, missedWrite: null };

export class Profiler implements ProfileSource {
  /** Takes each write when it is acknowledged: a read in another request may miss it before its own request ends. */
  readonly writes: WriteLedger = new WriteLedger();
  readonly #options: ProfilerOptions;
  readonly #startedAtMs: number;
  readonly #patterns = new KeyPatterns();
  readonly #totalsByRoute = new Map<string, RouteTotals>();
  readonly #findings = new Map<string, FindingSummary>();
  readonly #recent: ProfiledRequest[] = [];
  readonly #listeners = new Set<(request: ProfiledRequest) => void>();
  #traffic = new TrafficCounter();
  /** Null before the first request to a handler. */
  #servingSinceMs: number | null = null;
  #recentCalls = 0;
  #lastId = 0;

  constructor(options: ProfilerOptions) {
    this.#options = options;
    this.#startedAtMs = options.nowMs();
  }

  add(finished: FinishedRequest): ProfiledRequest {
    const request = this.#analyze(finished);
    this.#countRoute(request);
    this.#countFindings(request);
    this.#countTraffic(finished);
    this.#recent.push(request);
    this.#recentCalls += request.calls.length;
    while (this.#recent.length > RECENT_REQUESTS_MAX || this.#recentCalls > RECENT_CALLS_MAX) {
      this.#recentCalls -= this.#recent.shift()?.calls.length ?? 0;
    }
    for (const listener of this.#listeners) {
      listener(request);
    }
    return request;
  }

  /** For an HTTP request that is not in the profile, because it made no call before its response. */
  routeOfPath(name: string): string {
    return routeOf(name);
  }

  subscribe(listener: (request: ProfiledRequest) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  snapshot(): Profile {
    const { command, regions, nowMs } = this.#options;
    const totals = [...this.#totalsByRoute.values()];
    return {
      version: 1,
      command,
      startedAtMs: this.#startedAtMs,
      durationMs: nowMs() - this.#startedAtMs,
      regions,
      routes: totals.flatMap((route) => route.summaries()),
      estimates: totals.flatMap((route) => route.estimates()),
      findings: [...this.#findings.values()].sort((a, b) => b.durationMs - a.durationMs),
      traffic: this.#traffic.snapshot(),
      requests: [...this.#recent],
    };
  }

  #analyze({
    event: { trigger: kind, wholeLists = [], ...event },
    calls: checked,
    leader,
    ...rest
  }: FinishedRequest): ProfiledRequest {
    const keyed = checked.map((call) => ({ ...call, key: findKey(call.event) }));
    keyed.sort((a, b) => a.event.startedAtMs - b.event.startedAtMs);
    // A first pass, so that the first iteration of a loop gets the same pattern as the last.
    for (const call of keyed) {
      this.#patterns.learn(call.event, call.key ?? []);
    }
    const patterned = keyed.map((call) => ({ ...call, pattern: this.#patterns.learn(call.event, call.key ?? []) }));
    const calls = patterned.map(({ event: call, key, pattern, differsAtLeader }): ProfiledCall => {
      const { callId, method, database, durationMs, outcome, toPrimary, entries, valueBytes, frames } = call;
      const isRead = call.kind === "read";
      const isAnswered = outcome === "ok" || outcome === "check_failed";
      return {
        callId,
        method,
        database,
        durationMs,
        outcome,
        toPrimary,
        entries,
        valueBytes,
        frames,
        ...(call.hasReconnected && { hasReconnected: true }),
        key: key === null ? "" : patternText(key),
        keyPattern: key === null ? "" : patternText(pattern),
        consistency: isRead ? call.consistency : null,
        offsetMs: call.startedAtMs - event.startedAtMs,
        servedBy: isRead ? call.servedBy : isAnswered ? leader : null,
        ...(isRead && call.consistency !== "strong" ? this.writes.stalenessOf(call, differsAtLeader) : FRESH),
      };
    });
    const { readSource = () => [] } = this.#options;
    const keys = patterned.map(({ event: { frames }, key, pattern }) => ({ frames, key, pattern }));
    const own = kind === "http" || kind === "websocket" ? routeOf(event.name, keys, readSource) : event.name;
    const route = this.#totalsByRoute.has(own) || this.#totalsByRoute.size < ROUTES_MAX ? own : `(other ${kind})`;
    const withEvents = calls.flatMap((call, i) => (keyed[i] ? { ...call, event: keyed[i].event } : []));
    // Unattributed calls may belong to several requests, so their order means nothing.
    const findings = kind === "unattributed" ? [] : findingsOf(withEvents, wholeLists, readSource);
    const kvMs = busyMs(calls, event.durationMs);
    return { id: ++this.#lastId, kind, route, ...event, ...rest, kvMs, calls, findings };
  }

  #countRoute(request: ProfiledRequest): void {
    const { regions, findRoundTripTimes = () => undefined } = this.#options;
    this.#totalsByRoute
      .getOrInsertComputed(request.route, () => new RouteTotals(regions, findRoundTripTimes))
      .add(request);
  }

  /** Background calls before the first handler's are the start-up, unless there are no others, as in a test suite. */
  #countTraffic({ event: { trigger, startedAtMs }, region, calls }: FinishedRequest): void {
    if (trigger !== "background" && this.#servingSinceMs === null) {
      this.#servingSinceMs = startedAtMs;
      this.#traffic = new TrafficCounter();
    }
    if (trigger !== "background" || startedAtMs >= (this.#servingSinceMs ?? startedAtMs)) {
      for (const { event } of calls) {
        this.#traffic.add(region, event);
      }
    }
  }

  #countFindings({ route, region, findings }: ProfiledRequest): void {
    for (const finding of findings) {
      const key = [route, finding.kind, ...finding.frames].join("\n");
      const before = this.#findings.get(key);
      if (before !== undefined || this.#findings.size < FINDINGS_MAX) {
        this.#findings.set(key, {
          ...(before !== undefined && before.durationMs > finding.durationMs ? before : finding),
          // Advice must apply to every request that runs these lines.
          ...((before?.advice === "" || finding.advice === "") && { advice: "", savedMs: 0 }),
          route,
          regions: [...new Set([...(before?.regions ?? []), region])],
          occurrences: (before?.occurrences ?? 0) + 1,
        });
      }
    }
  }
}
