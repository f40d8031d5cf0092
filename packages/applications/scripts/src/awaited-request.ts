// The request that a play is waiting for. A play has no time limit, so only the progress can say why a run does not end.
import type { ClusterClock } from "@kvorum/cluster";
import type { RequestSummary } from "@kvorum/script-host";

/** The progress names a request that the play has waited for this long, in ms. Most requests end sooner, even across continents. */
const AWAITED_REQUEST_MS_MIN = 2_000;

export class AwaitedRequest {
  readonly #inFlight: ReadonlySet<RequestSummary>;
  readonly #clock: ClusterClock;
  #oldest: RequestSummary | undefined;
  #firstSeenAtMs = 0;

  constructor(inFlight: ReadonlySet<RequestSummary>, clock: ClusterClock) {
    this.#inFlight = inFlight;
    this.#clock = clock;
  }

  /** Call it for each progress report. @returns the method and path of the oldest request, once it has been in flight for long */
  poll(): string | undefined {
    const [request] = this.#inFlight;
    const nowMs = this.#clock.nowMs();
    if (request !== this.#oldest) {
      this.#oldest = request;
      this.#firstSeenAtMs = nowMs;
    }
    const isLate = nowMs - this.#firstSeenAtMs >= AWAITED_REQUEST_MS_MIN;
    return request !== undefined && isLate ? `${request.method} ${request.path}` : undefined;
  }
}
