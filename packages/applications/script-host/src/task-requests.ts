// The HTTP requests of one task. A request ends with its body. It fails the task if it gets a status of 500 or more, or its
// connection or body breaks, unless a retry succeeds. A retry is the same user's same request, with no other write in between:
// after a write, a success says nothing about the state in which the request failed. Two kinds of write do not count: those of a
// parallel request that has failed too, and what the handler of an earlier request commits after its response.

import type { DescribedException } from "./describe-exception.ts";
import { describeException } from "./describe-exception.ts";
import { RESPONSE_CHUNKS_BUFFERED_MAX } from "./limits.ts";

export interface RequestSummary {
  readonly method: string;
  readonly path: string;
  /** Equal for the same request of the same user. */
  readonly identity: string;
}

/** The redirects that one request followed. */
export interface FollowedRedirects {
  readonly statuses: readonly number[];
  /** The path to which the last one led. */
  readonly target: string;
  /** Null if no response arrived from there. */
  readonly finalStatus: number | null;
}

export interface SentRequest {
  /** Its handler sends a commit, before or after the response. */
  noteCommit(): void;
  /** A redirect arrived, which the client follows. */
  redirect(status: number, target: string): void;
  /** No response arrived. @param exception null if the client aborted the request */
  fail(exception: DescribedException | null): void;
  /**
   * @param cause the exception that the server answered with this response
   * @param onEnd called when the body has ended, has broken or was cancelled
   * @returns the body for the client
   */
  receive(
    response: Response,
    cause: DescribedException | undefined,
    onEnd: (isBroken: boolean) => void,
  ): ReadableStream | null;
}

/** From the first attempt of a request to the result of its last one, in the order of `TaskRequests.nextEvent`. */
interface Span {
  readonly sentAt: number;
  /** Infinity while an attempt is running. */
  endedAt: number;
}

/** A request and its retries. */
interface Attempts extends Span {
  /** Those that have neither failed nor ended. */
  running: number;
  hasFailed: boolean;
  /** The parallel requests that have written since its first attempt. */
  readonly parallelWrites: Set<Attempts>;
}

/** A failure whose retry has succeeded after parallel writes. Those may still be in flight, and fail later. */
interface RetriedFailure {
  readonly failure: DescribedException;
  readonly parallelWrites: readonly Attempts[];
}

/** RFC 9110 §9.2.1. A request with any other method is a write. */
const SAFE_METHODS: readonly string[] = ["GET", "HEAD", "OPTIONS"];
const CLIENT_ERROR_STATUS_MIN = 400;
export const SERVER_ERROR_STATUS_MIN = 500;

export class TaskRequests {
  /** Of the final responses, in the order of their arrival. */
  readonly statuses: number[] = [];
  readonly redirects: FollowedRedirects[] = [];
  /** The requests that have not ended, the oldest first. */
  readonly inFlight: Set<RequestSummary>;
  /** By identity: the requests that are running or have failed, and that no later write has followed. */
  readonly #retryable = new Map<string, Attempts>();
  readonly #onLateFailure: (exception: DescribedException) => void;
  readonly #failures = new Map<unknown, DescribedException>();
  readonly #retriedFailures: RetriedFailure[] = [];
  /** The bodies in flight. Each function resolves when its body has ended. */
  readonly #bodies = new Set<() => Promise<void>>();
  #isFinished = false;
  #events = 0;

  /**
   * @param onLateFailure for a request that fails after `finish`, since the task did not await it
   * @param inFlight that of an enclosing task, which then waits for these requests too
   */
  constructor(onLateFailure: (exception: DescribedException) => void, inFlight = new Set<RequestSummary>()) {
    this.inFlight = inFlight;
    this.#onLateFailure = onLateFailure;
  }

  /** Those that no retry has made up for. */
  get failures(): readonly DescribedException[] {
    const kept = this.#retriedFailures.filter(({ parallelWrites }) => parallelWrites.some((it) => !it.hasFailed));
    return [...kept.map(({ failure }) => failure), ...this.#failures.values()];
  }

  /** For a failure that another task cannot report. */
  add(failure: DescribedException): void {
    this.#fail(failure, failure);
  }

  /** A number above that of every request and result so far. The clock cannot order them, since virtual time may stand still. */
  nextEvent(): number {
    return ++this.#events;
  }

  /** The task itself sends a commit. */
  noteCommit(): void {
    this.#endRetries(({ running }) => running === 0);
  }

  /** @param sentAt the event of the call, which may precede this one by the time that it took to read the body */
  begin(request: RequestSummary, sentAt: number = this.nextEvent()): SentRequest {
    const { method, path, identity } = request;
    const name = `${method} ${path}`;
    const attempts: Attempts = this.#retryable.get(identity) ?? {
      sentAt,
      endedAt: Infinity,
      running: 0,
      hasFailed: false,
      parallelWrites: new Set(),
    };
    const parallelWrites = [...attempts.parallelWrites];
    const earlier = this.#failures.get(attempts);
    const retried: Span | undefined = earlier && { ...attempts };
    const noteWrite = (): void =>
      this.#endRetries((other) => other.endedAt < sentAt && !(retried !== undefined && overlap(retried, other)));
    if (!SAFE_METHODS.includes(method)) {
      noteWrite();
      this.#noteParallelWrite(attempts, () => true);
    }
    this.#retryable.set(identity, attempts);
    this.inFlight.add(request);
    attempts.running += 1;
    attempts.endedAt = Infinity;
    let isRunning = true;
    let followed: Omit<FollowedRedirects, "finalStatus"> | undefined;
    const settle = (failure: DescribedException | null): void => {
      attempts.running -= Number(isRunning);
      attempts.endedAt = isRunning && attempts.running === 0 ? this.nextEvent() : attempts.endedAt;
      isRunning = false;
      if (failure !== null) {
        attempts.hasFailed = true;
        this.#fail(attempts, failure);
      }
      if (attempts.running === 0 && !this.#failures.has(attempts) && this.#retryable.get(identity) === attempts) {
        this.#retryable.delete(identity);
      }
    };
    const end = (failure: DescribedException | null): void => {
      this.inFlight.delete(request);
      settle(failure);
    };
    const recordRedirects = (finalStatus: number | null): void =>
      void (followed && this.redirects.push({ ...followed, finalStatus }));
    return {
      noteCommit: () => {
        noteWrite();
        this.#noteParallelWrite(attempts, ({ running }) => isRunning && running === 0);
      },
      redirect: (status, target) => {
        followed = { statuses: [...(followed?.statuses ?? []), status], target };
      },
      fail: (exception) => {
        recordRedirects(null);
        end(exception);
      },
      receive: (response, cause, onEnd) => {
        const { status } = response;
        this.statuses.push(status);
        recordRedirects(status);
        if (status >= SERVER_ERROR_STATUS_MIN || cause?.isAssertion) {
          settle(cause ?? statusFailure(name, status));
        }
        return this.#readAhead(response, (broken) => {
          if (broken === null && status < CLIENT_ERROR_STATUS_MIN && this.#failures.get(attempts) === earlier) {
            this.#failures.delete(attempts);
            if (earlier !== undefined && parallelWrites.length > 0) {
              this.#retriedFailures.push({ failure: earlier, parallelWrites });
            }
          }
          end(broken && { ...broken, text: `the body of ${name} broke: ${broken.text}` });
          onEnd(broken !== null);
        });
      },
    };
  }

  /**
   * Waits for the bodies in flight.
   * @param result what the task returned, which may be a response that it got without app.fetch
   * @returns why the task has failed, or null
   */
  async finish(result: unknown): Promise<DescribedException | null> {
    const status = findStatus(result);
    if (status !== null && status >= SERVER_ERROR_STATUS_MIN && this.failures.length === 0) {
      this.#fail(result, statusFailure("it", status));
    }
    if (status !== null && this.statuses.length === 0) {
      this.statuses.push(status);
      if (isResponse(result) && isUnread(result) && !isEventStream(result)) {
        // The application may return the same response again.
        await result.clone().arrayBuffer();
      }
    }
    for (const ended of this.#bodies) {
      await ended();
    }
    this.#isFinished = true;
    const { failures } = this;
    return failures.find(({ isAssertion }) => isAssertion) ?? failures[0] ?? null;
  }

  #endRetries(isSeparated: (attempts: Attempts) => boolean): void {
    for (const [identity, attempts] of this.#retryable) {
      if (isSeparated(attempts)) {
        this.#retryable.delete(identity);
      }
    }
  }

  #noteParallelWrite(writer: Attempts, isAffected: (attempts: Attempts) => boolean): void {
    for (const attempts of this.#retryable.values()) {
      if (attempts !== writer && isAffected(attempts)) {
        attempts.parallelWrites.add(writer);
      }
    }
  }

  #fail(key: unknown, exception: DescribedException): void {
    if (this.#isFinished) {
      this.#onLateFailure(exception);
    } else {
      // No retry makes up for a failed assertion.
      this.#failures.set(exception.isAssertion ? exception : key, exception);
    }
  }

  /** A server sends its body whether or not the client reads it. */
  #readAhead(response: Response, onEnd: (broken: DescribedException | null) => void): ReadableStream | null {
    const reader = response.body?.getReader();
    if (reader === undefined) {
      onEnd(null);
      return null;
    }
    const { promise, resolve } = Promise.withResolvers<void>();
    const end = (broken: DescribedException | null): void => {
      if (this.#bodies.delete(ended)) {
        onEnd(broken);
        resolve();
      }
    };
    const cancel = (): void => {
      end(null);
      // What a server's stream throws when its client leaves reaches no client.
      reader.cancel().catch(() => {});
    };
    // An event stream has no end, so the client disconnects when its task has returned.
    const ended = async (): Promise<void> => (isEventStream(response) ? cancel() : await promise);
    this.#bodies.add(ended);
    const pull = async (controller: ReadableStreamDefaultController): Promise<void> => {
      try {
        const { done, value } = await reader.read();
        if (done) {
          end(null);
          controller.close();
        } else if (ArrayBuffer.isView(value)) {
          controller.enqueue(value);
        } else {
          throw new TypeError(`a chunk of a body must be bytes, found a value of type ${typeof value}`);
        }
      } catch (cause) {
        end(describeException(cause));
        throw new TypeError("the response's body broke", { cause });
      }
    };
    return new ReadableStream({ pull, cancel }, { highWaterMark: RESPONSE_CHUNKS_BUFFERED_MAX });
  }
}

/** The tag also identifies the Response classes of libraries, which `instanceof` would miss. */
export function isResponse(value: unknown): value is Response {
  return Object.prototype.toString.call(value) === "[object Response]";
}

function overlap(a: Span, b: Span): boolean {
  return a.sentAt < b.endedAt && b.sentAt < a.endedAt;
}

function isUnread({ body, bodyUsed }: Response): boolean {
  return body instanceof ReadableStream && !body.locked && !bodyUsed;
}

export function isEventStream({ headers }: Response): boolean {
  return headers.get("content-type")?.startsWith("text/event-stream") === true;
}

/** Of a Response, or of a response of node:http, Fastify's `inject` or supertest. */
function findStatus(result: unknown): number | null {
  if (isResponse(result)) {
    return result.status;
  }
  const { statusCode, headers } = Object(result);
  return Number.isInteger(statusCode) && typeof headers === "object" ? statusCode : null;
}

function statusFailure(subject: string, status: number): DescribedException {
  return { kind: `status ${status}`, text: `${subject} returned status ${status}`, place: null, isAssertion: false };
}
