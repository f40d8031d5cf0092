// Makes recorded requests the actions of a search, and finds out on which data they replay as recorded.
import { KvorumError, mustExist } from "@kvorum/base";
import type { Recording, SavedRequest } from "@kvorum/hook/recording";
import type { ReplayHost, ReplayTarget } from "@kvorum/hook/replay";
import { realTime } from "@kvorum/runtime";
import { LOAD_TIMEOUT_MS, REPLAY_STUCK_AFTER_MS_MIN, REPLAY_STUCK_FACTOR } from "../limits.ts";
import type { Snapshot } from "../model/log.ts";
import { createWaits, describeFailure } from "../options.ts";
import { responseValue } from "../races/outcome.ts";
import { type ActionsRun, createRunActions, type RaceAction, type RunActions } from "../races/run-actions.ts";
import { Words } from "../report/format-value.ts";
import { type Context, context } from "../run/run.ts";
import type { Execute } from "../run/runner.ts";
import { follow } from "../run/trace.ts";
import { RecordedStates } from "./recorded-states.ts";
import { Secrets } from "./secrets.ts";

export interface ReplayerParts {
  readonly host: ReplayHost<Context>;
  readonly execute: Execute;
  readonly recording: Recording;
  /** The outside effects that were refused since the last call: those of actors, and the latest of other code. */
  readonly takeRefusals: () => { readonly ofActors: readonly string[]; readonly other: string | undefined };
  /** Called before each run, with its routes. */
  readonly onRun: (names: readonly string[]) => void;
}

export type Replayed =
  | { readonly kind: "replayed"; readonly durationMs: number; readonly hasUndeliveredMessage: boolean }
  | { readonly kind: "failed"; readonly reason: string };

export class RequestReplayer {
  readonly states: RecordedStates;
  readonly secrets: Secrets;
  readonly #parts: ReplayerParts;
  readonly #servers = new Map<SavedRequest, ReplayTarget>();
  /** Caches replayAlone(), by the request and then by the state. */
  readonly #alone = new Map<SavedRequest, Map<SavedRequest, Replayed>>();
  readonly #warmRoutes = new Map<ReplayTarget, Set<string>>();

  constructor(parts: ReplayerParts) {
    this.#parts = parts;
    this.states = new RecordedStates(parts.recording);
    this.secrets = new Secrets(parts.recording);
  }

  nameOf({ route }: SavedRequest): string {
    return this.secrets.hideIn(route);
  }

  /** Why a run could not be checked, without the advice for a races file and without a schedule. Rethrows other errors. */
  reasonOf(error: unknown): string {
    const { code, message } = KvorumError.from(error);
    if (code !== "invalid_argument") {
      throw error;
    }
    return this.secrets.hideIn(
      message.replace(/\. To fix this, .*/s, "; it may keep data in memory").replace(/\n.*/s, ""),
    );
  }

  /** Runs `work` on the data before the request. The application's calls are answered at once. */
  async serve(request: SavedRequest | undefined, work: () => Promise<unknown>, stuckAfterMs: number): Promise<void> {
    const prefix = request && this.states.before(request);
    const waits = createWaits({ stuckAfterMs });
    await this.#parts.execute(work, { createChooser: () => follow([]), faults: [], waits, prefix, isReplay: true });
  }

  /** A framework compiles and loads a route at its first request. What its modules start then must not belong to one run. */
  async warmUp(
    request: SavedRequest,
    server = mustExist(this.#parts.host.targetsOf(request)[0], "a server"),
  ): Promise<void> {
    const routes = this.#warmRoutes.get(server) ?? new Set();
    if (!routes.has(request.route) && request.body !== null) {
      this.#warmRoutes.set(server, routes.add(request.route));
      this.#parts.onRun([this.nameOf(request)]);
      const send = () => this.#parts.host.send(server, this.states.translate(request), "first", undefined);
      await this.serve(request, send, LOAD_TIMEOUT_MS);
    }
  }

  /** Whether the request, alone on the data before `state`, gets its recorded status. */
  async replayAlone(request: SavedRequest, state: SavedRequest): Promise<Replayed> {
    const known = this.#alone.get(request) ?? new Map<SavedRequest, Replayed>();
    const replayed = known.get(state) ?? (await this.#tryServers(request, state));
    this.#alone.set(request, known.set(state, replayed));
    return replayed;
  }

  /** For a request that has replayed alone. @param position in its pair */
  actionOf(
    request: SavedRequest,
    position: number,
    server = mustExist(this.#servers.get(request), "a server"),
  ): RaceAction {
    const http = this.states.translate(request);
    return {
      name: this.nameOf(request),
      perform: async () => {
        const { cookies, ...response } = await this.#parts.host.send(server, http, `${position}`, context.getStore());
        this.secrets.learnCookies(cookies);
        // Without their attributes, which hold dates.
        const sets = cookies.map((cookie) => new Words(cookie.replace(/;.*/s, "")));
        return { ...responseValue(response), ...(sets.length > 0 && { sets }) };
      },
    };
  }

  /**
   * Its runs throw KvorumError invalid_argument if an outside effect was refused.
   * @param aloneMs how long the requests took alone, if that is known
   */
  runnerOn(prefix: readonly Snapshot[], names: readonly string[], aloneMs?: number): RunActions {
    const stuckAfterMs =
      aloneMs === undefined
        ? LOAD_TIMEOUT_MS / 3
        : Math.ceil(REPLAY_STUCK_AFTER_MS_MIN + REPLAY_STUCK_FACTOR * aloneMs);
    const { execute, takeRefusals, onRun } = this.#parts;
    const options = { prefix, waits: createWaits({ stuckAfterMs }), isReplay: true };
    const runActions = createRunActions(execute, { ...options, onRun: () => onRun(names) });
    return async (...parameters) => {
      takeRefusals(); // discards those of a warm-up
      const run = await runActions(...parameters);
      const [refused] = takeRefusals().ofActors;
      if (refused !== undefined) {
        throw new KvorumError("invalid_argument", `a replay has no outside effects, and refused ${refused}`);
      }
      return run;
    };
  }

  /** The recording does not say which of the thread's servers got a request: it is the one on which it makes KV calls. */
  async #tryServers(request: SavedRequest, state: SavedRequest): Promise<Replayed> {
    if (request.body === null) {
      return { kind: "failed", reason: "its body was too large to record" };
    }
    const known = this.#servers.get(request);
    const reasons: string[] = [];
    for (const server of known === undefined ? this.#parts.host.targetsOf(request) : [known]) {
      await this.warmUp(request, server);
      const startedAtMs = realTime.nowMs();
      const runActions = this.runnerOn(this.states.before(state), [this.nameOf(request)]);
      let hasUndeliveredMessage = false;
      const reason = await runActions([this.actionOf(request, 0, server)], {
        mode: "serial",
        createChooser: () => follow([]),
      }).then(
        (run) => {
          const messages = run.outcome?.changes.filter(({ kind }) => kind === "enqueued") ?? [];
          const deliveries = run.steps.filter(
            ({ task: { action } }) => action.kind === "start" && action.message !== undefined,
          );
          hasUndeliveredMessage = deliveries.length < messages.length;
          return this.#findMismatch(request, run);
        },
        (error) => KvorumError.from(error).message,
      );
      if (reason === undefined) {
        this.#servers.set(request, server);
        return { kind: "replayed", durationMs: realTime.nowMs() - startedAtMs, hasUndeliveredMessage };
      }
      reasons.push(reason);
    }
    return { kind: "failed", reason: this.secrets.hideIn(reasons[0] ?? "") };
  }

  #findMismatch({ status }: SavedRequest, { failure, outcome, steps }: ActionsRun): string | undefined {
    const [result] = outcome?.results ?? [];
    const { other } = this.#parts.takeRefusals();
    const hint = other === undefined ? "" : `; earlier, the replay refused ${other}`;
    if (result?.verb !== "returned") {
      return `it got no response: ${describeFailure(failure ?? { kind: "error", error: result?.value })}${hint}`;
    }
    const replayed = Reflect.get(Object(result.value), "status");
    if (replayed !== status) {
      return `its status was ${status} in the recording, and ${replayed} in the replay${hint}`;
    }
    const hasCalled = steps.some(({ task }) => task.action.kind === "call" && task.actor !== "module");
    return hasCalled ? undefined : "it made no KV call in the replay, perhaps because of a cache in memory";
  }
}
