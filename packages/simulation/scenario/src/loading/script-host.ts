// What a scenario script needs from the process: on virtual time its clocks and timers are the run's, and what it throws outside
// its own promise is its failure. The script's code is told from the runner's by its async context.
import { AsyncLocalStorage } from "node:async_hooks";
import { syncBuiltinESMExports } from "node:module";
import { fileURLToPath } from "node:url";
import { inspect, stripVTControlCharacters } from "node:util";
import {
  type ApplicationClock,
  ApplicationTimers,
  replaceClocks,
  replaceNodeClocks,
} from "@kvorum/sim-cluster/routing";
import type { PlayedScenario } from "../run/load-scenario.ts";
import type { Play, PlayContext } from "../run/stage.ts";

interface RunningScript {
  /** Undefined in a live run. */
  readonly clock: ApplicationClock | undefined;
  readonly fail: (thrown: unknown) => void;
}

/** kvorum's own modules: TypeScript in a clone, and bundles in the package. */
export const KVORUM_SOURCES: string = new URL("../../../../", import.meta.url).href;

const running = new AsyncLocalStorage<RunningScript>();
let isPrepared = false;

/** Call before a script is imported, since it may keep references to the globals. Other code sees no change. */
export function prepareForScripts(): void {
  if (isPrepared) {
    return;
  }
  isPrepared = true;
  const findClock = (): ApplicationClock | undefined => running.getStore()?.clock;
  replaceClocks(findClock, new AbortController().signal);
  replaceNodeClocks(findClock);
  syncBuiltinESMExports();
  process.on("uncaughtException", onUncaught);
}

/** @param showPath formats the path of a file for the failed check */
export function hostScript(play: PlayedScenario["play"], file: string, showPath: (file: string) => string): Play {
  return async (stage, context) => {
    const fail = (thrown: unknown): void => {
      const frame = findOwnFrame(thrown);
      const place = frame === undefined ? showPath(file) : `${showPath(frame.file)}:${frame.line}`;
      const text = thrown instanceof Error ? `${thrown.name}: ${thrown.message}` : `threw ${inspect(thrown)}`;
      context.fail(`${place}: ${stripVTControlCharacters(text).replace(/\s+/g, " ").trim()}`);
    };
    const clock = context.cluster.mode === "sim" ? clockOf(context, fail) : undefined;
    await running.run({ clock, fail }, async () => await play(stage)).catch(fail);
  };
}

/** Also called for a rejection without a handler. */
function onUncaught(thrown: unknown): void {
  const script = running.getStore();
  if (script !== undefined) {
    script.fail(thrown);
  } else if (process.listenerCount("uncaughtException") === 1) {
    process.off("uncaughtException", onUncaught);
    process.nextTick(() => {
      throw thrown;
    });
  }
}

function clockOf({ cluster: { clock }, ended }: PlayContext, fail: RunningScript["fail"]): ApplicationClock {
  const timers = new ApplicationTimers((delayMs, callback) => {
    const cleared = new AbortController();
    const signal = AbortSignal.any([cleared.signal, ended]);
    clock
      .sleepUntil(clock.nowMs() + delayMs, signal)
      .then(() => (signal.aborted ? undefined : callback()))
      .catch(fail);
    return () => cleared.abort();
  });
  return { timers, wallNowMs: () => Math.floor(clock.wallMs()), nowMs: () => clock.nowMs() };
}

/** The innermost call in the user's files, or else in a library. */
function findOwnFrame(thrown: unknown): { readonly file: string; readonly line: string } | undefined {
  const stack = thrown instanceof Error ? (thrown.stack ?? "") : "";
  const frames = [...stack.matchAll(/^\s+at .*?(file:\/\/\S+):(\d+):\d+\)?$/gm)].flatMap(([, url = "", line = ""]) =>
    url.startsWith(KVORUM_SOURCES) ? [] : { file: fileURLToPath(url), line },
  );
  return frames.find(({ file }) => !file.includes("node_modules")) ?? frames[0];
}
