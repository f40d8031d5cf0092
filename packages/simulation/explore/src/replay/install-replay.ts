// The hook that `kvorum races` loads into every process of a recorded command. A thread that serves recorded requests searches them.
import { KvorumError } from "@kvorum/base";
import type { HookConfig } from "@kvorum/hook/dev-protocol";
import { ReplayHost } from "@kvorum/hook/replay";
import type { SearchMessage, SearchRequest } from "../races/search-messages.ts";
import { prepareGlobals } from "../run/globals.ts";
import { attributeRequests, type Context, currentContext } from "../run/run.ts";
import { type Execute, followingParts, withRunner } from "../run/runner.ts";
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
    const result = await searchRecording({ ...this.#search, recording, program: host.program, replayer, onPairs });
    this.#tell({ kind: "result", ...result });
  }

  #tell(message: SearchMessage): void {
    this.host.report(message);
  }
}
