// Builds the profile from finished requests: totals per route and finding for the whole run, details of recent requests.
import { DurationHistogram } from "@kvorum/measurements";
import type { CallEvent, RequestEvent } from "./events.ts";
import { findingsOf } from "./findings.ts";
import { FINDINGS_MAX, RECENT_CALLS_MAX, RECENT_REQUESTS_MAX, ROUTES_MAX } from "./limits.ts";
import { findKey, KeyPatterns, patternText, routeOf } from "./patterns.ts";
import type { FindingSummary, Profile, ProfiledCall, ProfiledRequest, ProfileSource, RouteSummary } from "./profile.ts";
import { TrafficCounter } from "./traffic-counter.ts";
import { type Staleness, WriteLedger } from "./write-ledger.ts";

export interface ProfilerOptions extends Pick<Profile, "command" | "regions"> {
  /** In ms since 1970. */
  readonly nowMs: () => number;
}

export interface CheckedCall {
  readonly event: CallEvent;
  /** Of a read: whether the leader had other data just after it; null: unknown. */
  readonly differsAtLeader: boolean | null;
}

export interface FinishedRequest extends Pick<ProfiledRequest, "region" | "primaryRegion" | "callsOmitted"> {
  readonly event: Omit<RequestEvent, "kind" | "requestId">;
  readonly calls: readonly CheckedCall[];
  /** Serves the writes. */
  readonly leader: string | null;
}

interface RouteTotals extends Omit<RouteSummary, "durationMs"> {
  readonly durations: DurationHistogram;
}

const FRESH: Staleness = { stale: false, missedWrite: null };

export class Profiler implements ProfileSource {
  /** Takes each write when it is acknowledged: a read in another request may miss it before its own request ends. */
  readonly writes: WriteLedger = new WriteLedger();
  readonly #options: ProfilerOptions;
  readonly #startedAtMs: number;
  readonly #patterns = new KeyPatterns();
  readonly #traffic = new TrafficCounter();
  readonly #totalsByRoute = new Map<string, Map<string, RouteTotals>>();
  readonly #findings = new Map<string, FindingSummary>();
  readonly #recent: ProfiledRequest[] = [];
  readonly #listeners = new Set<(request: ProfiledRequest) => void>();
  #recentCalls = 0;
  #lastId = 0;

  constructor(options: ProfilerOptions) {
    this.#options = options;
    this.#startedAtMs = options.nowMs();
  }

  add(finished: FinishedRequest): void {
    const request = this.#analyze(finished);
    this.#countRoute(request);
    this.#countFindings(request);
    for (const { event } of finished.calls) {
      this.#traffic.add(finished.region, event);
    }
    this.#recent.push(request);
    this.#recentCalls += request.calls.length;
    while (this.#recent.length > RECENT_REQUESTS_MAX || this.#recentCalls > RECENT_CALLS_MAX) {
      this.#recentCalls -= this.#recent.shift()?.calls.length ?? 0;
    }
    for (const listener of this.#listeners) {
      listener(request);
    }
  }

  subscribe(listener: (request: ProfiledRequest) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  snapshot(): Profile {
    const { command, regions, nowMs } = this.#options;
    const routes = [...this.#totalsByRoute.values()]
      .flatMap((byRegion) => regions.flatMap((region) => byRegion.get(region) ?? []))
      .map(({ durations, ...totals }) => {
        const [p50 = 0, p99 = 0, max = 0] = [50, 99, 100].map((percentile) => durations.percentileMs(percentile));
        return { ...totals, durationMs: { p50, p99, max } };
      });
    return {
      version: 1,
      command,
      startedAtMs: this.#startedAtMs,
      durationMs: nowMs() - this.#startedAtMs,
      regions,
      routes,
      findings: [...this.#findings.values()].sort((a, b) => b.durationMs - a.durationMs),
      traffic: this.#traffic.snapshot(),
      requests: [...this.#recent],
    };
  }

  #analyze({ event: { trigger: kind, ...event }, calls: checked, leader, ...rest }: FinishedRequest): ProfiledRequest {
    const keyed = checked.map((call) => ({ ...call, key: findKey(call.event) }));
    keyed.sort((a, b) => a.event.startedAtMs - b.event.startedAtMs);
    // A first pass, so that the first iteration of a loop gets the same pattern as the last.
    for (const call of keyed) {
      this.#patterns.learn(call.event, call.key ?? []);
    }
    const variableParts = new Set<string>();
    const calls = keyed.map(({ event: call, key, differsAtLeader }): ProfiledCall => {
      const pattern = this.#patterns.learn(call, key ?? []);
      for (const part of key?.filter((_, i) => pattern[i] === null) ?? []) {
        variableParts.add(String(part));
      }
      const { callId, method, database, durationMs, outcome, toPrimary, entries, valueBytes, frames } = call;
      const isRead = call.kind === "read";
      const isAnswered = outcome === "ok" || outcome === "check_failed";
      return {
        ...{ callId, method, database, durationMs, outcome, toPrimary, entries, valueBytes, frames },
        key: key === null ? "" : patternText(key),
        keyPattern: key === null ? "" : patternText(pattern),
        consistency: isRead ? call.consistency : null,
        offsetMs: call.startedAtMs - event.startedAtMs,
        servedBy: isRead ? call.servedBy : isAnswered ? leader : null,
        ...(isRead && !toPrimary ? this.writes.stalenessOf(call, differsAtLeader) : FRESH),
      };
    });
    const own = kind === "http" ? routeOf(event.name, variableParts) : event.name;
    const route = this.#totalsByRoute.has(own) || this.#totalsByRoute.size < ROUTES_MAX ? own : `(other ${kind})`;
    return { id: ++this.#lastId, kind, route, ...event, ...rest, calls, findings: findingsOf(calls) };
  }

  #countRoute({ kind, route, region, calls, callsOmitted, roundTrips, durationMs }: ProfiledRequest): void {
    const byRegion = this.#totalsByRoute.get(route) ?? new Map<string, RouteTotals>();
    this.#totalsByRoute.set(route, byRegion);
    const before = byRegion.get(region);
    const durations = before?.durations ?? new DurationHistogram();
    durations.record(durationMs);
    byRegion.set(region, {
      kind,
      route,
      region,
      requests: durations.count,
      calls: (before?.calls ?? 0) + calls.length + callsOmitted,
      staleReads: (before?.staleReads ?? 0) + calls.filter(({ stale }) => stale).length,
      roundTripsMax: Math.max(before?.roundTripsMax ?? 0, roundTrips),
      durations,
    });
  }

  #countFindings({ route, region, findings }: ProfiledRequest): void {
    for (const finding of findings) {
      const key = [route, finding.kind, ...finding.frames].join("\n");
      const before = this.#findings.get(key);
      if (before !== undefined || this.#findings.size < FINDINGS_MAX) {
        this.#findings.set(key, {
          ...(before !== undefined && before.durationMs > finding.durationMs ? before : finding),
          route,
          regions: [...new Set([...(before?.regions ?? []), region])],
          occurrences: (before?.occurrences ?? 0) + 1,
        });
      }
    }
  }
}
