// Makes recorded requests the actions of a search, and finds out on which data they replay as recorded.

import { Buffer } from "node:buffer";
import { bytesToHex, KvorumError, mustExist } from "@kvorum/base";
import type { Recording, SavedRequest } from "@kvorum/preload/recording";
import type { ReplayHost, ReplayTarget } from "@kvorum/preload/replay";
import { realTime } from "@kvorum/runtime";
import { LATE_WAIT_MS_MIN, LOAD_TIMEOUT_MS, REPLAY_STUCK_AFTER_MS_MIN, REPLAY_STUCK_FACTOR } from "../limits.ts";
import { covers } from "../model/footprint.ts";
import type { Snapshot } from "../model/log.ts";
import { createWaits, describeFailure } from "../options.ts";
import { responseValue } from "../races/outcome.ts";
import { OUT_OF_TIME } from "../races/race-report.ts";
import { type ActionsRun, createRunActions, type RaceAction, type RunActions } from "../races/run-actions.ts";
import { Words } from "../report/format-value.ts";
import type { RealWaits } from "../run/event-loop.ts";
import { type Context, context } from "../run/run.ts";
import type { Execute } from "../run/runner.ts";
import { attemptedMutationsOf, follow, hasEnqueued, locatedCommitsOf, type Step, siteOf } from "../run/trace.ts";
import { withTimersFlushed } from "../run/warm-up-timers.ts";
import { Nondeterminism } from "../search/search.ts";
import { type Behavior, behaviorOf, findDifference, statusOf } from "./behavior.ts";
import { roundTripsOf } from "./network-time.ts";
import { RecordedStates } from "./recorded-states.ts";
import { Drift, type ResumableSearch } from "./resumable-search.ts";
import { Secrets } from "./secrets.ts";
import { weakReadsOf } from "./weak-reads.ts";

/** Real time for which a request's first replay waits for calls that followed its response in the recording, as after a file read. */
const FIRST_LATE_WAIT_MS = 1_000;

export interface ReplayerParts {
  readonly host: Pick<ReplayHost<Context>, "send" | "targetsOf">;
  readonly resumable: ResumableSearch;
  readonly execute: Execute;
  readonly recording: Recording;
  /** The outside effects that were refused since the last call: those of actors, and the latest of other code. */
  readonly takeRefusals: () => { readonly ofActors: readonly string[]; readonly other: string | undefined };
  /** Called before each run, with its routes. */
  readonly onRun: (names: readonly string[]) => void;
}

type Accesses = Pick<SavedRequest, "reads" | "writes" | "hasEnqueued">;

/** What a request did when it was first replayed alone. */
export type Replayed =
  | {
      readonly kind: "replayed";
      /** Its position among the thread's servers. */
      readonly server: number;
      readonly behavior: Behavior;
      readonly cost: ReturnType<typeof roundTripsOf>;
      readonly weakReads: ReturnType<typeof weakReadsOf>;
      /** Of each delivery of its queue messages, and of theirs. */
      readonly handlerCosts: readonly ReturnType<typeof roundTripsOf>[];
      readonly hasWritten: boolean;
      readonly durationMs: number;
      readonly hasUndeliveredMessage: boolean;
      /** Of its calls after the response. The recording lacks them if the application was stopped first. */
      readonly late: Accesses;
      /** How long a run waits for its real work after the response. Absent: it does none before a call. */
      readonly lateWaitMs?: number | undefined;
      /** The line that sets a key which the request had read in the recording, and does not read now. */
      readonly cachedUpdateSite?: string | undefined;
    }
  | {
      readonly kind: "failed";
      readonly reason: string;
      /** Of its response, if it got one. */
      readonly status: number | null;
    };

export const NO_CALL = "it made no KV call in the replay, perhaps because of a cache in memory";
const NOT_REPLAYED: Replayed = { kind: "failed", reason: OUT_OF_TIME, status: null };

export class RequestReplayer {
  readonly states: RecordedStates;
  readonly secrets: Secrets;
  readonly #parts: ReplayerParts;
  /** What verify() has learned. Finding the end of a request's real work takes a timeout. */
  readonly #waitsAlone = new Map<SavedRequest, RealWaits>();
  readonly #warm = new Map<ReplayTarget, Set<SavedRequest>>();

  constructor(parts: ReplayerParts) {
    this.#parts = parts;
    this.states = new RecordedStates(parts.recording);
    this.secrets = new Secrets(parts.recording);
  }

  nameOf({ route }: SavedRequest): string {
    return this.secrets.hideIn(route);
  }

  /**
   * Why a run could not be checked, without the advice for a races file and without a schedule. Rethrows other errors.
   * @throws RestartNeeded
   */
  reasonOf(error: unknown): string {
    if (error instanceof Drift) {
      return this.#parts.resumable.reasonOf(error);
    }
    const { code, message } = KvorumError.from(error);
    if (code !== "invalid_argument") {
      throw error;
    }
    const causes = "it may keep data in memory, or I/O after its response took longer than the replay waits";
    const reason = error instanceof Nondeterminism ? `${error.problem}; ${causes}` : message;
    const [firstLine = ""] = reason.split("\n");
    return this.secrets.hideIn(firstLine);
  }

  /** Runs `work` on the data before the request. The application's calls are answered at once. */
  async serve(request: SavedRequest | undefined, work: () => Promise<unknown>, stuckAfterMs: number): Promise<void> {
    const prefix = request && this.states.before(request);
    const waits = createWaits({ stuckAfterMs });
    await this.#parts.execute(work, { createChooser: () => follow([]), faults: [], waits, prefix, isReplay: true });
  }

  /**
   * A framework compiles and loads a route at its first request. What its modules start then must not belong to one run.
   * The request also fills the application's caches, so that its later replays are alike.
   */
  async warmUp(request: SavedRequest, server = this.#serverOf(request)): Promise<void> {
    const warm = this.#warm.get(server) ?? new Set();
    if (!warm.has(request) && request.body !== null) {
      this.#warm.set(server, warm.add(request));
      this.#parts.resumable.isFresh = false;
      this.#parts.onRun([this.nameOf(request)]);
      const send = () => this.#parts.host.send(server, this.states.translate(request), "first", undefined);
      await this.serve(request, () => withTimersFlushed(send), LOAD_TIMEOUT_MS);
    }
  }

  /**
   * Replays each request alone on its data. Earlier replays may be the reason why a request differs from its recording, so those that
   * differ are retried after a restart, until that helps none of them.
   * @throws RestartNeeded
   */
  async replayEach(requests: readonly SavedRequest[]): Promise<void> {
    const { resumable } = this.#parts;
    const { results } = resumable.checkpoint;
    const differing = new Map<string, Replayed>();
    let mayRestartHelp = !resumable.isFresh;
    for (const request of requests.filter((it) => !(this.#keyOf(it) in results))) {
      const replayed = resumable.budget.isSpent ? NOT_REPLAYED : await this.#tryServers(request);
      if (replayed.kind === "failed" ? replayed.status !== null : request.writes.length > 0 && !replayed.hasWritten) {
        differing.set(this.#keyOf(request), replayed);
      } else {
        results[this.#keyOf(request)] = replayed;
        mayRestartHelp = true;
      }
    }
    if (differing.size > 0 && mayRestartHelp) {
      resumable.restartIfTimeIsLeft();
    }
    Object.assign(results, Object.fromEntries(differing));
  }

  /** The result of replayEach(). */
  firstReplayOf(request: SavedRequest): Replayed {
    return (this.#parts.resumable.checkpoint.results[this.#keyOf(request)] as Replayed | undefined) ?? NOT_REPLAYED;
  }

  /** Whether the request, alone on the data before another one, gets its recorded status. */
  async replaysBefore(request: SavedRequest, other: SavedRequest): Promise<boolean> {
    return (await this.#replayAlone(request, other, this.#serverOf(request))).kind === "replayed";
  }

  /** @throws Drift — one of the requests no longer does what it did in its first replay */
  async verify(requests: readonly SavedRequest[]): Promise<void> {
    for (const request of new Set(requests)) {
      const first = this.firstReplayOf(request);
      if (first.kind === "replayed") {
        const waits = this.#waitsAlone.get(request) ?? this.#waitsOf([request], first.durationMs);
        if (waits.lateWaitMs !== undefined) {
          this.#waitsAlone.set(request, waits);
        }
        const runActions = this.#runnerWith(this.states.before(request), requests, waits);
        const run = await runActions([this.actionOf(request, 0)], { mode: "serial", createChooser: () => follow([]) });
        this.assertSame(request, first.behavior, behaviorOf(run, 0));
      }
    }
  }

  /** @throws Drift */
  assertSame(request: SavedRequest, first: Behavior, later: Behavior): void {
    const difference = findDifference(first, later);
    if (difference !== undefined) {
      throw new Drift(`on the same data, ${this.nameOf(request)} ${difference}`);
    }
  }

  /** @param position in its pair */
  actionOf(request: SavedRequest, position: number, server?: ReplayTarget): RaceAction {
    const http = this.states.translate(request);
    return {
      name: this.nameOf(request),
      input: inputOf(request),
      perform: async () => {
        const target = server ?? this.#serverOf(request);
        const { cookies, ...response } = await this.#parts.host.send(target, http, `${position}`, context.getStore());
        this.secrets.learnCookies(cookies);
        // Without their attributes, which hold dates.
        const sets = cookies.map((cookie) => new Words(cookie.replace(/;.*/s, "")));
        return { ...responseValue(response), ...(sets.length > 0 && { sets }) };
      },
    };
  }

  /**
   * Its runs throw KvorumError invalid_argument if an outside effect was refused.
   * @param aloneMs how long the requests took alone
   */
  runnerOn(prefix: readonly Snapshot[], requests: readonly SavedRequest[], aloneMs: number): RunActions {
    return this.#runnerWith(prefix, requests, this.#waitsOf(requests, aloneMs));
  }

  #waitsOf(requests: readonly SavedRequest[], aloneMs: number): RealWaits {
    const stuckAfterMs = Math.ceil(REPLAY_STUCK_AFTER_MS_MIN + REPLAY_STUCK_FACTOR * aloneMs);
    const lateWaitsMs = requests.flatMap((request) => {
      const first = this.firstReplayOf(request);
      return (first.kind === "replayed" ? first.lateWaitMs : undefined) ?? [];
    });
    const lateWaitMs = lateWaitsMs.length === 0 ? undefined : Math.max(...lateWaitsMs);
    return { ...createWaits({ stuckAfterMs }), lateWaitMs };
  }

  #runnerWith(prefix: readonly Snapshot[], requests: readonly SavedRequest[], waits: RealWaits): RunActions {
    const { execute, takeRefusals, onRun } = this.#parts;
    const names = requests.map((request) => this.nameOf(request));
    const options = { prefix, waits, isReplay: true };
    const runActions = createRunActions(execute, { ...options, onRun: () => onRun(names) });
    return async (...parameters) => {
      for (const request of requests) {
        await this.warmUp(request);
      }
      takeRefusals(); // discards those of a warm-up
      const run = await runActions(...parameters);
      const [refused] = takeRefusals().ofActors;
      if (refused !== undefined) {
        throw new KvorumError("invalid_argument", `a replay has no outside effects, and refused ${refused}`);
      }
      return run;
    };
  }

  #keyOf(request: SavedRequest): string {
    return `request ${this.#parts.recording.requests.indexOf(request)}`;
  }

  #serverOf(request: SavedRequest): ReplayTarget {
    const first = this.firstReplayOf(request);
    const servers = this.#parts.host.targetsOf(request);
    return mustExist(servers[first.kind === "replayed" ? first.server : 0] ?? servers[0], "a server");
  }

  /** The recording does not say which of the thread's servers got a request: it is the one on which it makes KV calls. */
  async #tryServers(request: SavedRequest): Promise<Replayed> {
    let firstFailure: Replayed | undefined;
    for (const server of request.body === null ? [] : this.#parts.host.targetsOf(request)) {
      const replayed = await this.#replayAlone(request, request, server);
      if (replayed.kind === "replayed") {
        return replayed;
      }
      firstFailure ??= replayed;
    }
    return firstFailure ?? { kind: "failed", reason: "its body was too large to record", status: null };
  }

  async #replayAlone(request: SavedRequest, state: SavedRequest, server: ReplayTarget): Promise<Replayed> {
    await this.warmUp(request, server);
    const startedAtMs = realTime.nowMs();
    const runWith = async (waits: RealWaits): Promise<ActionsRun> =>
      await this.#runnerWith(
        this.states.before(state),
        [request],
        waits,
      )([this.actionOf(request, 0, server)], {
        mode: "serial",
        createChooser: () => follow([]),
      });
    let waits = createWaits({ stuckAfterMs: LOAD_TIMEOUT_MS / 3 });
    let run: ActionsRun;
    let durationMs: number;
    try {
      run = await runWith(waits);
      durationMs = realTime.nowMs() - startedAtMs;
      const mayLackCalls = behaviorOf(run, 0).calls.length < request.calls || waits.longestLateWorkMs !== undefined;
      if (request.lateCalls > 0 && mayLackCalls) {
        waits = { ...createWaits(waits), lateWaitMs: FIRST_LATE_WAIT_MS };
        run = await runWith(waits);
      }
    } catch (error) {
      return { kind: "failed", reason: this.secrets.hideIn(KvorumError.from(error).message), status: null };
    }
    const mismatch = this.#findMismatch(request, run);
    if (mismatch !== undefined) {
      return { kind: "failed", reason: this.secrets.hideIn(mismatch), status: statusOf(run, 0) };
    }
    const messages = run.outcome?.changes.filter(({ kind }) => kind === "enqueued") ?? [];
    const deliveries = run.steps.filter(({ task: { action } }) => action.kind === "start" && action.message);
    const own = run.steps.filter(({ task }) => task.actor === run.actors[0]);
    const lateWorkMs = waits.lateWaitMs === undefined ? undefined : waits.longestLateWorkMs;
    return {
      kind: "replayed",
      server: this.#parts.host.targetsOf(request).indexOf(server),
      behavior: behaviorOf(run, 0),
      cost: roundTripsOf(run.steps, run.actors[0] ?? ""),
      weakReads: weakReadsOf(own),
      handlerCosts: deliveries.map(({ task }) => roundTripsOf(run.steps, task.actor)),
      hasWritten: locatedCommitsOf(run.steps).length > 0,
      durationMs,
      hasUndeliveredMessage: deliveries.length < messages.length,
      late: accessesOf(own.filter(({ task }) => task.isLate)),
      lateWaitMs: lateWorkMs === undefined ? undefined : Math.ceil(LATE_WAIT_MS_MIN + REPLAY_STUCK_FACTOR * lateWorkMs),
      cachedUpdateSite: findCachedUpdate(request, own),
    };
  }

  #findMismatch({ status }: SavedRequest, run: ActionsRun): string | undefined {
    const { failure, outcome, steps } = run;
    const [result] = outcome?.results ?? [];
    const { other } = this.#parts.takeRefusals();
    const hint = other === undefined ? "" : `; earlier, the replay refused ${other}`;
    if (result?.verb !== "returned") {
      return `it got no response: ${describeFailure(failure ?? { kind: "error", error: result?.value })}${hint}`;
    }
    if (statusOf(run, 0) !== status) {
      return `its status was ${status} in the recording, and ${statusOf(run, 0)} in the replay${hint}`;
    }
    const hasCalled = steps.some(({ task }) => task.action.kind === "call" && task.actor !== "module");
    return hasCalled ? undefined : NO_CALL;
  }
}

/** With keys as in a recording. */
function accessesOf(steps: readonly Step[]): Accesses {
  const savedIdOf = (id: string): string =>
    id.replace(/(?<=\0).*/s, (key) => bytesToHex(Uint8Array.from(key, (character) => character.charCodeAt(0))));
  return {
    reads: steps.flatMap(({ task }) =>
      task.footprint.reads.map(([start, end]) => [savedIdOf(start), savedIdOf(end)] as const),
    ),
    writes: steps.flatMap(({ task }) => task.footprint.writes.map(savedIdOf)),
    hasEnqueued: steps.some(hasEnqueued),
  };
}

/** A cache in memory then provides the old value, and no order of KV calls can show that an update is lost. */
function findCachedUpdate(recorded: SavedRequest, steps: readonly Step[]): string | undefined {
  const { reads } = accessesOf(steps);
  const isCached = (key: string): boolean =>
    recorded.reads.some(([start, end]) => start === key && end === `${key}00`) && !covers(reads, key);
  const step = steps.find((it) =>
    accessesOf([it]).writes.some((key, i) => attemptedMutationsOf(it)[i]?.kind === "set" && isCached(key)),
  );
  return step && siteOf(step);
}

function inputOf({ route, path, headers, body, fetches }: SavedRequest): string {
  const segments = path.split(/[/?]/).filter((segment) => !route.split("/").includes(segment));
  const bodies = [body, ...fetches.map((it) => it.body)].map((it) => Buffer.from(it ?? "", "base64").toString());
  return [...segments, ...headers.map(([, value]) => value), ...bodies].join(" ");
}
