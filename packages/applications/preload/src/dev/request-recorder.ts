// Attributes the SDK's round trips to the HTTP request, WebSocket message, queue message or cron run that caused them, and reports both.
import { AsyncLocalStorage } from "node:async_hooks";
import { counted } from "@kvorum/base";
import type { Operation, Outcome } from "@kvorum/kv";
import { BusyTime, type CallEvent, type Origin, type RequestEvent, RoundTripCounter } from "@kvorum/profile";
import { realTime } from "@kvorum/runtime";
import { isApplicationSite, type KvCall, type KvObserver, type SendOperation } from "@kvorum/sdk";
import { callEventOf, isProfiled, type Regions } from "./call-event.ts";
import {
  BACKGROUND_SITES_MAX,
  CLOCK_DRIFT_MS_MAX,
  LATE_CALL_MS_MAX,
  REQUEST_LISTS_MAX,
  TIMING_SITES_MAX,
  TIMING_TEXT_LENGTH_MAX,
} from "./limits.ts";

/** Sums up a request's KV calls for the Server-Timing header, in bounded memory. */
class ServerTiming {
  readonly #roundTrips = new RoundTripCounter();
  readonly #total = new BusyTime();
  readonly #sites = new Map<string, BusyTime>();

  get calls(): number {
    return this.#total.calls;
  }

  /** Precondition: in the order in which the calls ended. */
  add(event: CallEvent): void {
    this.#total.add(event);
    if (event.toPrimary) {
      this.#roundTrips.add(event);
    }
    const site = [event.method, event.kind === "read" && event.consistency, event.frames[0]].filter(Boolean).join(" ");
    if (!this.#sites.has(site) && this.#sites.size < TIMING_SITES_MAX) {
      this.#sites.set(site, new BusyTime());
    }
    this.#sites.get(site)?.add(event);
  }

  /** Undefined while no call has finished. */
  header(): string | undefined {
    if (this.calls === 0) {
      return undefined;
    }
    const { count } = this.#roundTrips;
    const trips = `${counted(count, "sequential round trip")} to the primary region`;
    const sites = [...this.#sites].map(([site, time], i) => metric(`kv-${i + 1}`, time, `${time.calls} x ${site}`));
    return [metric("kv", this.#total, `KV: ${trips}`), ...sites].join(", ");
  }
}

type Result = Pick<RequestEvent, "status" | "failed">;

export interface RecordedRequest {
  origin: Origin;
  readonly timing: ServerTiming;
  /** By their ids. */
  readonly lists: Map<number, KvCall>;
  callsInFlight: number;
  /** True while the promise reactions to one of its KV results are running. */
  isReacting?: boolean;
  /** Stands in for the site of a later call whose stack shows only a library. */
  lastSite?: Pick<CallEvent, "frames" | "library">;
  /** Set when the response is complete. The profile lists calls that begin later as background work. */
  end: RequestEvent | null;
  /** Whether its end has been reported, which happens only after a call. */
  isReported?: boolean;
}

interface Context {
  readonly request: RecordedRequest;
  /** Entered by adopt(), in a loop that serves other requests too. */
  readonly isShared: boolean;
}

/** @param finished with the last event of a request that made calls */
type Report = (event: CallEvent | RequestEvent, finished?: RecordedRequest) => void;

const BACKGROUND_ID = -1;
const UNATTRIBUTED_ID = -2;

export class RequestRecorder implements KvObserver {
  readonly needsFrames = true;
  readonly #report: Report;
  readonly #regions: Regions;
  readonly #current = new AsyncLocalStorage<Context>();
  readonly #callIds = new WeakMap<KvCall, number>();
  /** The origins of HTTP requests that await their response, oldest first. */
  readonly #unanswered = new Set<number>();
  readonly #backgroundSites = new Set<string>();
  #lastId = 0;
  #originMs = 0;

  /** @param regions by default, the store has a single region */
  constructor(report: Report, regions: Regions = { own: "", primary: "" }) {
    this.#regions = regions;
    this.#report = report;
  }

  /** The request that the calling code belongs to, which may have ended. */
  get current(): RecordedRequest | undefined {
    return this.#current.getStore()?.request;
  }

  /** A WebSocket message has no end that could be observed, and needs no end(). */
  begin(trigger: Origin["trigger"], name: string): RecordedRequest {
    const origin = { id: ++this.#lastId, trigger, name, startedAtMs: trigger === "websocket" ? null : this.#nowMs() };
    if (trigger === "http") {
      this.#unanswered.add(origin.id);
    }
    return {
      origin,
      timing: new ServerTiming(),
      lists: new Map(),
      callsInFlight: 0,
      end: null,
    };
  }

  /** Calls made by `work`, also asynchronously, belong to the request. */
  run<T>(request: RecordedRequest, work: () => T): T {
    return this.#current.run({ request, isShared: false }, work);
  }

  /** As run(), for the rest of the caller and of its callers. */
  enter(request: RecordedRequest): void {
    this.#current.enterWith({ request, isShared: false });
  }

  /** For code that has begun to handle a request outside its async context, as after taking it from a queue. */
  adopt(request: RecordedRequest): void {
    const context = this.#current.getStore();
    const isInHandler = context !== undefined && !context.isShared && context.request.end === null;
    if (!isInHandler && context?.request !== request && this.#unanswered.has(request.origin.id)) {
      this.#current.enterWith({ request, isShared: true });
    }
  }

  /** The response is an event stream: its calls keep the route, but the connection's lifetime is not their duration. */
  continueAsStream(request: RecordedRequest, status: number): void {
    const { id: originId } = request.origin;
    request.origin = { ...request.origin, startedAtMs: null };
    this.#unanswered.delete(originId);
    this.#report({ kind: "request", originId, status, failed: false, durationMs: null });
  }

  end(request: RecordedRequest, result: Result): void {
    const { id: originId, startedAtMs } = request.origin;
    this.#unanswered.delete(originId);
    if (request.end === null) {
      const durationMs = startedAtMs === null ? null : this.#nowMs() - startedAtMs;
      const wholeLists = [...request.lists].flatMap(([callId, { wholeList }]) =>
        wholeList ? { callId, ...wholeList } : [],
      );
      request.end = { kind: "request", originId, ...result, durationMs, ...(wholeLists.length > 0 && { wholeLists }) };
      this.#reportIfComplete(request);
    }
  }

  /** Records a handler that has no response. */
  async record(
    trigger: Origin["trigger"],
    name: string,
    handle: (request: RecordedRequest) => unknown,
  ): Promise<unknown> {
    const request = this.begin(trigger, name);
    let failed = true;
    try {
      const value = await this.run(request, () => handle(request));
      failed = false;
      return value;
    } finally {
      this.end(request, { status: null, failed });
    }
  }

  message(call: KvCall, handle: () => unknown): unknown {
    return this.record("queue", `queue ${call.frames()[0] ?? "message"}`, () => handle());
  }

  async roundTrip(operation: Operation, call: KvCall, send: SendOperation): Promise<Outcome> {
    if (!isProfiled(operation)) {
      return await send(operation);
    }
    const { current } = this;
    const request = current?.end === null ? current : undefined;
    const ended = current !== undefined && this.#hasEndedRecently(current) ? current : undefined;
    if (ended?.callsInFlight === 0) {
      this.#reportEnd(ended);
    }
    const callId = this.#callIds.getOrInsertComputed(call, () => ++this.#lastId);
    if (request !== undefined) {
      request.callsInFlight++;
    }
    if (request !== undefined && call.method === "list" && request.lists.size < REQUEST_LISTS_MAX) {
      request.lists.set(callId, call);
    }
    const startedAtMs = this.#nowMs();
    const lastIdAtStart = this.#lastId;
    const followsAtOnce = request?.isReacting === true;
    const outcome = await send(operation);
    const durationMs = this.#nowMs() - startedAtMs;
    const site = siteOf(call, request);
    const origin = request?.origin ?? this.#originWithoutRequest(site.frames, lastIdAtStart);
    const fields = { origin, callId, method: call.method, ...site, startedAtMs, durationMs, followsAtOnce };
    const event = { ...callEventOf(operation, outcome, fields, this.#regions), afterOriginId: ended?.origin.id };
    this.#report(call.hasReconnected ? { ...event, hasReconnected: true } : event);
    if (request !== undefined) {
      request.callsInFlight--;
      request.lastSite = site;
      request.isReacting = true;
      // A tick that a microtask requests runs once the microtask queue is empty, and before any timer or I/O callback.
      realTime.nextTick?.(() => {
        request.isReacting = false;
      });
      request.timing.add(event);
      this.#reportIfComplete(request);
    }
    return outcome;
  }

  /** A request that was unanswered during the whole call may have waited for it, unless that line also runs without requests. */
  #originWithoutRequest(frames: readonly string[], lastIdAtStart: number): Origin {
    const [oldestId = Number.POSITIVE_INFINITY] = this.#unanswered;
    const [site, line = "calls"] = [frames.join(), frames.at(-1)];
    if (oldestId <= lastIdAtStart && !this.#backgroundSites.has(site)) {
      return { id: UNATTRIBUTED_ID, trigger: "unattributed", name: `unattributed ${line}`, startedAtMs: null };
    }
    if (this.#backgroundSites.size < BACKGROUND_SITES_MAX) {
      this.#backgroundSites.add(site);
    }
    return { id: BACKGROUND_ID, trigger: "background", name: `background ${line}`, startedAtMs: null };
  }

  #hasEndedRecently({ origin: { startedAtMs }, end }: RecordedRequest): boolean {
    return (
      end !== null && startedAtMs !== null && this.#nowMs() <= startedAtMs + (end.durationMs ?? 0) + LATE_CALL_MS_MAX
    );
  }

  #reportIfComplete(request: RecordedRequest): void {
    if (request.callsInFlight === 0 && request.timing.calls > 0) {
      this.#reportEnd(request);
    }
  }

  #reportEnd(request: RecordedRequest): void {
    if (request.end !== null && !request.isReported) {
      request.isReported = true;
      this.#report(request.end, request);
    }
  }

  /** Wall time, comparable between processes, at the resolution of the monotonic clock. */
  #nowMs(): number {
    const monotonicMs = realTime.nowMs();
    const originMs = realTime.wallNowMs() - monotonicMs;
    if (Math.abs(originMs - this.#originMs) > CLOCK_DRIFT_MS_MAX) {
      this.#originMs = originMs;
    }
    return this.#originMs + monotonicMs;
  }
}

function siteOf(call: KvCall, request: RecordedRequest | undefined): Pick<CallEvent, "frames" | "library"> {
  const frames = call.frames();
  if (frames.length === 0 || isApplicationSite(frames)) {
    return { frames, library: call.library?.() };
  }
  const last = request?.lastSite;
  return {
    frames: last !== undefined && isApplicationSite(last.frames) ? last.frames : frames,
    library: last?.library ?? { name: "a library", method: "" },
  };
}

/** A file name may contain anything; a header's quoted string only printable ASCII. */
function metric(name: string, { durationMs }: BusyTime, text: string): string {
  const quoted = text
    .slice(0, TIMING_TEXT_LENGTH_MAX)
    .replace(/[^ -~]/g, "?")
    .replace(/["\\]/g, "\\$&");
  return `${name};dur=${durationMs.toFixed(1)};desc="${quoted}"`;
}
