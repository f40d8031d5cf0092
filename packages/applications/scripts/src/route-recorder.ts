// Records the requests that function workloads send with app.fetch, and groups them by route and region.
import type { Region } from "@kvorum/base";
import type { ClusterClock } from "@kvorum/cluster";
import { READ_LEVELS, type RouteMetrics } from "@kvorum/report";
import type { Expectation, RunRecorder } from "@kvorum/scenario/internals";
import type { RequestMeter, ScriptHost, Task } from "@kvorum/script-host";
import { CallChain, type FunctionOperation, isToPrimary } from "./function-record.ts";
import { ROUTE_NAMING_CALLS_MAX, ROUTES_MAX } from "./limits.ts";
import { type Path, RouteNames, type StartedCall } from "./route-names.ts";

interface RouteRecorderOptions {
  readonly clock: ClusterClock;
  readonly recorder: RunRecorder;
  readonly host: ScriptHost;
  /** Aborted when the load has ended. */
  readonly ended: AbortSignal;
  readonly primaryRegion: () => Region;
  /** A route that one of them names keeps its row. */
  readonly expectations: readonly Expectation[];
}

/** Mutable; written by its meter. Times are on the run's clock. */
interface RouteRequest extends Pick<FunctionOperation, "outcome" | "roundTrips"> {
  readonly operation: FunctionOperation;
  readonly path: Path;
  /** Of the copy that handles it. */
  readonly region: string;
  readonly sentAtMs: number;
  durationMs: number;
  /** Of its response, unless that was a redirect which was followed. */
  status?: number;
  weakestRead: RouteMetrics["weakestRead"];
}

/** The requests of the recorded phases to one route in one region. */
export interface RouteRecord {
  readonly name: string;
  readonly region: string;
  readonly requests: readonly RouteRequest[];
}

/** A final response that an operation got. */
export interface RouteResponse {
  readonly route: string;
  readonly status: number;
}

const OTHER_ROUTES = "(other routes)";

export class RouteRecorder {
  readonly #options: RouteRecorderOptions;
  readonly #names: RouteNames;
  readonly #requests: RouteRequest[] = [];
  #rowNames: ReadonlyMap<Path, string> | undefined;

  constructor(options: RouteRecorderOptions) {
    this.#options = options;
    this.#names = new RouteNames((frame) => options.host.modules.isScriptLine(frame));
  }

  meterFor(operation: FunctionOperation): NonNullable<Task["measureRequest"]> {
    return (name, { region }) => {
      const start = { operation, path: this.#names.pathOf(name), region, sentAtMs: this.#options.clock.nowMs() };
      const request: RouteRequest = { ...start, outcome: "running", durationMs: 0, roundTrips: 0, weakestRead: null };
      this.#requests.push(request);
      return this.#meterOf(request, name);
    };
  }

  /**
   * After the load. In the order of the routes' first requests. Empty if an operation waited on real time: that fails the run, and a
   * latency could be off by any amount.
   */
  records(): readonly RouteRecord[] {
    const { recorder, host } = this.#options;
    if (host.waits?.measured.size) {
      return [];
    }
    const ended = this.#requests
      .filter(({ sentAtMs }) => recorder.isRecorded(sentAtMs))
      // A request that never ends makes its operation overdue.
      .map((it) => (it.outcome === "running" && it.operation.outcome === "failed" ? asFailed(it) : it))
      .filter(({ outcome }) => outcome !== "running");
    return [...Map.groupBy(ended, ({ path }) => this.#rowNameOf(path))]
      .sort(([a], [b]) => Number(a === OTHER_ROUTES) - Number(b === OTHER_ROUTES))
      .flatMap(([name, all]) =>
        [...Map.groupBy(all, ({ region }) => region)].map(([region, requests]) => ({ name, region, requests })),
      );
  }

  /** After the load. Of all phases, since an operation's last requests may follow its phase. */
  responses(): ReadonlyMap<FunctionOperation, readonly RouteResponse[]> {
    const responsesOf = (requests: readonly RouteRequest[]): readonly RouteResponse[] =>
      requests.flatMap(({ path, status }) => (status === undefined ? [] : { route: this.#rowNameOf(path), status }));
    const byOperation = Map.groupBy(this.#requests, ({ operation }) => operation);
    return new Map([...byOperation].map(([operation, requests]) => [operation, responsesOf(requests)]));
  }

  #rowNameOf(path: Path): string {
    this.#rowNames ??= this.#nameRows();
    return this.#rowNames.get(path) ?? OTHER_ROUTES;
  }

  /** Of the paths whose routes have a row of their own. */
  #nameRows(): ReadonlyMap<Path, string> {
    const routes = this.#names.routesByPath();
    const frequent = [...Map.groupBy(this.#requests, ({ path }) => routes.get(path))]
      .sort(([, a], [, b]) => b.length - a.length)
      .slice(0, ROUTES_MAX)
      .map(([route]) => route);
    const listed = new Set([
      ...frequent,
      ...this.#options.expectations.flatMap((it) => ("route" in it ? it.route : [])),
    ]);
    return new Map([...routes].filter(([, route]) => listed.has(route)));
  }

  #meterOf(request: RouteRequest, name: string): RequestMeter {
    const { clock, ended, primaryRegion } = this.#options;
    const calls: StartedCall[] = [];
    const chain = new CallChain();
    let hasFailedCall = false;
    return {
      callStarted: (operation, call) => {
        // With a read of no ranges, a session confirms its bookmark.
        if (request.outcome !== "running" || (operation.kind === "read" && operation.ranges.length === 0)) {
          return;
        }
        if (calls.length < ROUTE_NAMING_CALLS_MAX) {
          calls.push([operation, call]);
        }
        if (operation.kind === "read") {
          const { level } = operation.consistency;
          request.weakestRead = READ_LEVELS.find((it) => it === level || it === request.weakestRead) ?? null;
        }
      },
      callEnded: (call) => {
        hasFailedCall ||= call.code !== null;
        if (isToPrimary(call, primaryRegion())) {
          chain.add(call);
        }
      },
      responded: (status) => {
        request.status = status;
      },
      end: (outcome) => {
        if (request.outcome === "running" && !ended.aborted) {
          request.outcome = outcome;
          request.durationMs = clock.nowMs() - request.sentAtMs;
          request.roundTrips = chain.length;
          this.#names.learn(request.path, { name, calls: calls.splice(0), isCutShort: hasFailedCall });
        }
      },
    };
  }
}

function asFailed(request: RouteRequest): RouteRequest {
  return { ...request, outcome: "failed" };
}
