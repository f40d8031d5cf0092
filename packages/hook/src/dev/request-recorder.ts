// Attributes the SDK's round trips to the HTTP request, queue message or cron run that caused them, and reports both.
import { AsyncLocalStorage } from "node:async_hooks";
import type { Operation, Outcome } from "@kvorum/kv";
import type { CallEvent, RequestEvent } from "@kvorum/profile";
import { realTime } from "@kvorum/runtime";
import type { KvCall, KvObserver, SendOperation } from "@kvorum/sdk";
import { callEventOf, isProfiled } from "./call-event.ts";
import { CLOCK_DRIFT_MS_MAX } from "./limits.ts";
import { ServerTiming } from "./server-timing.ts";

type Result = Pick<RequestEvent, "status" | "failed">;

export interface RecordedRequest extends Pick<RequestEvent, "requestId" | "trigger" | "name" | "startedAtMs"> {
  readonly timing: ServerTiming;
  callsInFlight: number;
  /** Set when the handler has finished. Calls that begin later belong to no request. */
  result: (Result & { readonly durationMs: number }) | null;
}

export class RequestRecorder implements KvObserver {
  readonly needsFrames = true;
  readonly #report: (event: CallEvent | RequestEvent) => void;
  readonly #current = new AsyncLocalStorage<RecordedRequest>();
  readonly #callIds = new WeakMap<KvCall, number>();
  #lastId = 0;
  #originMs = 0;

  constructor(report: (event: CallEvent | RequestEvent) => void) {
    this.#report = report;
  }

  /** Calls made by `handle`, also asynchronously, belong to a new request until end(). */
  begin<T>(trigger: RequestEvent["trigger"], name: string, handle: (request: RecordedRequest) => T): T {
    const request: RecordedRequest = {
      requestId: ++this.#lastId,
      trigger,
      name,
      startedAtMs: this.#nowMs(),
      timing: new ServerTiming(),
      callsInFlight: 0,
      result: null,
    };
    return this.resume(request, () => handle(request));
  }

  resume<T>(request: RecordedRequest, work: () => T): T {
    return this.#current.run(request, work);
  }

  end(request: RecordedRequest, result: Result): void {
    if (request.result === null) {
      request.result = { ...result, durationMs: this.#nowMs() - request.startedAtMs };
      this.#reportIfComplete(request);
    }
  }

  /** Records a handler that has no response. */
  record(trigger: RequestEvent["trigger"], name: string, handle: () => unknown): Promise<unknown> {
    return this.begin(trigger, name, async (request) => {
      let failed = true;
      try {
        const value = await handle();
        failed = false;
        return value;
      } finally {
        this.end(request, { status: null, failed });
      }
    });
  }

  message(call: KvCall, handle: () => unknown): unknown {
    return this.record("queue", `queue ${call.frames()[0] ?? "message"}`, handle);
  }

  async roundTrip(operation: Operation, call: KvCall, send: SendOperation): Promise<Outcome> {
    if (!isProfiled(operation)) {
      return await send(operation);
    }
    const current = this.#current.getStore();
    const request = current?.result === null ? current : undefined;
    const callId = this.#callIds.get(call) ?? ++this.#lastId;
    this.#callIds.set(call, callId);
    if (request !== undefined) {
      request.callsInFlight++;
    }
    const startedAtMs = this.#nowMs();
    const outcome = await send(operation);
    const durationMs = this.#nowMs() - startedAtMs;
    const requestId = request?.requestId ?? null;
    const fields = { requestId, callId, method: call.method, frames: call.frames(), startedAtMs, durationMs };
    const event = callEventOf(operation, outcome, fields);
    this.#report(event);
    if (request !== undefined) {
      request.callsInFlight--;
      request.timing.add(event);
      this.#reportIfComplete(request);
    }
    return outcome;
  }

  #reportIfComplete({ timing, callsInFlight, result, ...identity }: RecordedRequest): void {
    if (result !== null && callsInFlight === 0 && timing.calls > 0) {
      this.#report({ kind: "request", ...identity, ...result, roundTrips: timing.roundTrips });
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
