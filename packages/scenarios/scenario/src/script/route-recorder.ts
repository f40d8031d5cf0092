// Records the requests that function workloads send with app.fetch, and groups them by route and region.
import type { Region } from "@kvorum/base";
import type { ClusterClock } from "@kvorum/cluster";
import { READ_LEVELS, type RouteMetrics } from "@kvorum/report";
import type { RequestMeter, ScriptHost, Task } from "@kvorum/script-host";
import { ROUTE_NAMING_CALLS_MAX, ROUTES_MAX } from "../limits.ts";
import { CallChain, type FunctionOperation, isToPrimary } from "../recording/function-record.ts";
import type { RunRecorder } from "../recording/run-recorder.ts";
import { type Path, RouteNames, type StartedCall } from "./route-names.ts";

interface RouteRecorderOptions {
  readonly clock: ClusterClock;
  readonly recorder: RunRecorder;
  readonly host: ScriptHost;
  /** Aborted when the load has ended. */
  readonly ended: AbortSignal;
  readonly primaryRegion: () => Region;
}

/** Mutable; written by its meter. Times are on the run's clock. */
interface RouteRequest extends Pick<FunctionOperation, "outcome" | "roundTrips"> {
  readonly operation: FunctionOperation;
  readonly path: Path;
  /** Of the copy that handles it. */
  readonly region: string;
  readonly sentAtMs: number;
  durationMs: number;
  weakestRead: RouteMetrics["weakestRead"];
}

/** The requests of the recorded phases to one route in one region. */
export interface RouteRecord {
  readonly name: string;
  readonly region: string;
  readonly requests: readonly RouteRequest[];
}

const OTHER_ROUTES = "(other routes)";

export class RouteRecorder {
  readonly #options: RouteRecorderOptions;
  readonly #names: RouteNames;
  readonly #requests: RouteRequest[] = [];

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
    const routes = this.#names.routesByPath();
    const byRoute = [...Map.groupBy(ended, ({ path }) => routes.get(path) ?? OTHER_ROUTES)];
    const others = new Set(byRoute.toSorted(([, a], [, b]) => b.length - a.length).slice(ROUTES_MAX));
    const listed = [
      ...byRoute.filter((it) => !others.has(it)),
      [OTHER_ROUTES, [...others].flatMap(([, requests]) => requests)] as const,
    ];
    return listed.flatMap(([name, all]) =>
      [...Map.groupBy(all, ({ region }) => region)].map(([region, requests]) => ({ name, region, requests })),
    );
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
