// The hook that `kvorum races` loads into every process of a recorded command. A thread that serves recorded requests searches them.

import { KvorumError } from "@kvorum/base";
import type { HookConfig } from "@kvorum/hook/dev-protocol";
import { CRON_METHOD } from "@kvorum/hook/recording";
import { ReplayHost } from "@kvorum/hook/replay";
import { READS_TIME_FRACTION_MIN } from "../limits.ts";
import type { SearchMessage, SearchRequest } from "../races/search-messages.ts";
import { TimeBudget } from "../races/time-budget.ts";
import { prepareGlobals } from "../run/globals.ts";
import { attributeRequests, type Context, currentContext } from "../run/run.ts";
import { type Execute, followingParts, withRunner } from "../run/runner.ts";
import { checkReads } from "./check-reads.ts";
import { pairsOf } from "./choose-pairs.ts";
import { RequestReplayer } from "./request-replayer.ts";
import { searchRecording } from "./search-recording.ts";

export interface ReplayHookConfig extends HookConfig {
  readonly search: SearchRequest;
}

export function installHook(config: ReplayHookConfig): void {
  prepareGlobals();
  const replay = new Replay(config);
  attributeRequests(() => replay.host.caller);
}

class Replay {
  readonly host: ReplayHost<Context>;
  readonly #search: SearchRequest;
  readonly #serving = Promise.withResolvers<void>();
  readonly #listening = Promise.withResolvers<void>();
  readonly #refusedOfActors: string[] = [];
  #refusedOther: string | undefined;
  /** Not for races: the content of an outbound request may rightly vary with the schedule, as a logged duration does. */
  #comparesContent = false;
  #hasStarted = false;

  constructor(config: ReplayHookConfig) {
    this.#search = config.search;
    this.host = new ReplayHost(config, {
      openDatabase: async (database) => {
        this.#start();
        await this.#serving.promise;
        return { ...followingParts(), database };
      },
      onListening: () => {
        this.#start();
        this.#listening.resolve();
      },
      onSent: (request) =>
        currentContext()?.run.sent.push(this.#comparesContent ? request : { ...request, query: {}, text: "" }),
      isInQueueHandler: () => currentContext()?.actor.role === "handler",
      onRefused: (effect) => {
        if (currentContext()?.run.isOver === false) {
          this.#refusedOfActors.push(effect);
        } else {
          this.#refusedOther = effect;
        }
      },
    });
  }

  #start(): void {
    if (!this.#hasStarted) {
      this.#hasStarted = true;
      withRunner((execute) => this.#run(execute)).catch((error) => {
        const { code, message, remedy } = KvorumError.from(error);
        this.#tell({ kind: "error", code, message, remedy });
      });
    }
  }

  async #run(execute: Execute): Promise<void> {
    const { host } = this;
    const recording = await host.recording();
    const progress = { pairsDone: 0, pairs: 0 };
    const replayer = new RequestReplayer({
      ...{ host, execute, recording },
      takeRefusals: () => ({ ofActors: this.#refusedOfActors.splice(0), other: this.#refusedOther }),
      onRun: (names) => this.#tell({ kind: "progress", progress: { names, ...progress } }),
    });
    const hasRequests = pairsOf(recording).some(([{ program }]) => program === host.program);
    const requests = recording.requests.filter(({ program }) => program === host.program);
    if (requests.every(({ method }) => method === CRON_METHOD)) {
      this.#listening.resolve();
    }
    let isReady = false;
    // The application starts on the data before the first request. A process without requests stays here.
    while (!isReady) {
      const waitForServer = async (): Promise<void> => {
        this.#serving.resolve();
        await (hasRequests ? this.#listening.promise : new Promise(() => {}));
        isReady = true;
      };
      await replayer.serve(recording.requests[0], waitForServer, Number.POSITIVE_INFINITY);
    }
    // A request that loses a race, or whose connection is refused, may leave an error unhandled.
    process.on("unhandledRejection", () => {}).on("uncaughtException", () => {});
    const onPairs = (pairsDone: number, pairs: number): unknown => Object.assign(progress, { pairsDone, pairs });
    const { timeMs = Number.POSITIVE_INFINITY } = this.#search;
    const total = new TimeBudget(timeMs);
    const cronJobs = (): readonly string[] => host.cronJobs.names;
    const result = await searchRecording({
      ...this.#search,
      recording,
      program: host.program,
      cronJobs,
      replayer,
      onPairs,
    });
    this.#tell({ kind: "result", ...result });
    this.#comparesContent = true;
    const budget = new TimeBudget(Math.max(total.remainingMs, timeMs * READS_TIME_FRACTION_MIN));
    this.#tell({
      kind: "reads",
      reads: recording.isOnePair ? [] : await checkReads({ recording, replayer, budget }, requests),
    });
  }

  #tell(message: SearchMessage): void {
    this.host.report(message);
  }
}
