// Makes recorded requests the actions of a search, and finds out on which data they replay as recorded.
import { KvorumError, mustExist } from "@kvorum/base";
import type { Recording, SavedRequest } from "@kvorum/hook/recording";
import type { ReplayHost, ServerClient } from "@kvorum/hook/replay";
import { realTime } from "@kvorum/runtime";
import { LOAD_TIMEOUT_MS } from "../limits.ts";
import { createWaits, describeFailure } from "../options.ts";
import { responseValue } from "../races/outcome.ts";
import { type ActionsRun, createRunActions, type RaceAction, type RunActions } from "../races/run-actions.ts";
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
  | { readonly kind: "replayed"; readonly durationMs: number }
  | { readonly kind: "failed"; readonly reason: string };

export class RequestReplayer {
  readonly states: RecordedStates;
  readonly secrets: Secrets;
  readonly #parts: ReplayerParts;
  readonly #servers = new Map<SavedRequest, ServerClient>();
  /** By the request, and then by the one whose data it ran on. */
  readonly #alone = new Map<SavedRequest, Map<SavedRequest, Replayed>>();
  readonly #warmRoutes = new Map<ServerClient, Set<string>>();

  constructor(parts: ReplayerParts) {
    this.#parts = parts;
    this.states = new RecordedStates(parts.recording);
    this.secrets = new Secrets(parts.recording);
  }

  nameOf({ route }: SavedRequest): string {
    return this.secrets.hideIn(route);
  }

  /** Runs `work` on the data before the request. The application's calls are answered at once. */
  async serve(request: SavedRequest | undefined, work: () => Promise<unknown>, stuckAfterMs: number): Promise<void> {
    const prefix = request && this.states.before(request);
    const waits = createWaits({ stuckAfterMs });
    await this.#parts.execute(work, { createChooser: () => follow([]), faults: [], waits, prefix, isReplay: true });
  }

  /** A framework compiles and loads a route at its first request. What its modules start then must not belong to one run. */
  async warmUp(request: SavedRequest, server = mustExist(this.#parts.host.servers[0], "a server")): Promise<void> {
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
        const { sent, cookies, ...response } = await this.#parts.host.send(
          server,
          http,
          `${position}`,
          context.getStore(),
        );
        this.secrets.learnCookies(cookies);
        return { ...responseValue(response), ...(sent.length > 0 && { sent }) };
      },
    };
  }

  /** Its runs throw KvorumError invalid_argument if an outside effect was refused. */
  runnerOn(state: SavedRequest, names: readonly string[], stuckAfterMs: number): RunActions {
    const { execute, takeRefusals, onRun } = this.#parts;
    const options = { prefix: this.states.before(state), waits: createWaits({ stuckAfterMs }), isReplay: true };
    const runActions = createRunActions(execute, { ...options, onRun: () => onRun(names) });
    return async (...parameters) => {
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
    for (const server of known === undefined ? this.#parts.host.servers : [known]) {
      await this.warmUp(request, server);
      const startedAtMs = realTime.nowMs();
      const runActions = this.runnerOn(state, [this.nameOf(request)], LOAD_TIMEOUT_MS / 3);
      const reason = await runActions([this.actionOf(request, 0, server)], {
        mode: "serial",
        createChooser: () => follow([]),
      }).then(
        (run) => this.#findMismatch(request, run),
        (error) => KvorumError.from(error).message,
      );
      if (reason === undefined) {
        this.#servers.set(request, server);
        return { kind: "replayed", durationMs: realTime.nowMs() - startedAtMs };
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
