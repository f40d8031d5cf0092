// What a scenario script needs from the process: on virtual time its clocks and timers are the run's, its Deno.openKv() handles
// follow the calling workload, and what it throws outside its own promise is its failure. Its async context tells the script's
// code from the runner's. The playground, which runs no scripts, replaces this module.
import { AsyncLocalStorage } from "node:async_hooks";
import { syncBuiltinESMExports } from "node:module";
import { inspect, stripVTControlCharacters } from "node:util";
import { escapeControls, KvorumError, mustExist } from "@kvorum/base";
import type { Cluster, ClusterClock } from "@kvorum/cluster";
import { callSiteOfStack } from "@kvorum/sdk";
import {
  type ApplicationClock,
  ApplicationTimers,
  HANDLE_ROUTER,
  replaceClocks,
  replaceNodeClocks,
} from "@kvorum/sim-cluster/routing";
import { EXCEPTION_TEXT_CHARS_MAX } from "../limits.ts";
import type { Play } from "./stage.ts";
import type { DescribedException, ScriptHost, Task } from "./task.ts";

interface RunningTask {
  readonly task: Task;
  /** Undefined in a live run. */
  readonly clock: ApplicationClock | undefined;
}

const running = new AsyncLocalStorage<RunningTask>();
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

/** What the play of a script's file throws becomes a failed check. A program that passes its own play to the runner gets the exception. */
export function failingAsCheck(play: Play): Play {
  return async (stage) => {
    const { fail } = mustExist(running.getStore(), "the task of a play").task;
    try {
      await play(stage);
    } catch (thrown) {
      fail(thrown);
    }
  };
}

export function createScriptHost(cluster: Pick<Cluster, "mode" | "clock">): ScriptHost {
  let wokenAtMs: number | undefined;
  const wake = (): void => {
    wokenAtMs = cluster.clock.nowMs();
  };
  const clock = cluster.mode === "sim" ? applicationClockOn(cluster.clock, wake) : undefined;
  return {
    router: HANDLE_ROUTER,
    currentTask: () => running.getStore()?.task,
    run: (task, work) => running.run({ task, clock }, work),
    describe,
    wake,
    // Computation takes no virtual time, so code that the run has woken still runs at that instant.
    hasWaitedOutside: () => clock !== undefined && clock.nowMs() !== wokenAtMs,
  };
}

/** Also called for a rejection without a handler. */
function onUncaught(thrown: unknown): void {
  const task = running.getStore()?.task;
  if (task !== undefined) {
    task.fail(thrown);
  } else if (process.listenerCount("uncaughtException") === 1) {
    process.off("uncaughtException", onUncaught);
    process.nextTick(() => {
      throw thrown;
    });
  }
}

/** All tasks of a run share the timers, so that one can clear a timer of another. */
function applicationClockOn(clock: ClusterClock, wake: () => void): ApplicationClock {
  const timers = new ApplicationTimers((delayMs, callback) => {
    // Only a task has this clock, but other code may refresh one of its timers.
    const { ended, fail } = running.getStore()?.task ?? { ended: AbortSignal.abort() };
    // An abort signal per timer would cost more than the rest of an operation.
    let isCleared = false;
    clock
      .sleepUntil(clock.nowMs() + delayMs, ended)
      .then(wake)
      .then(() => (isCleared || ended.aborted ? undefined : callback()))
      .catch(fail);
    return () => {
      isCleared = true;
    };
  });
  return { timers, hasImmediates: true, wallNowMs: () => Math.floor(clock.wallMs()), nowMs: () => clock.nowMs() };
}

function describe(thrown: unknown): DescribedException {
  if (!(thrown instanceof Error)) {
    return { kind: typeof thrown, text: oneLine(`threw ${inspect(thrown)}`), place: null, isAssertion: false };
  }
  const kind = thrown instanceof KvorumError ? `${thrown.name} ${thrown.code}` : thrown.name;
  return {
    kind,
    text: oneLine(`${kind}: ${thrown.message}`),
    place: callSiteOfStack(String(thrown.stack)).frames[0] ?? null,
    // node:assert, Chai and @std/assert name their errors alike. Those of the package `expect` have a matcher's result.
    isAssertion: thrown.name === "AssertionError" || "matcherResult" in thrown,
  };
}

function oneLine(text: string): string {
  const line = escapeControls(stripVTControlCharacters(text).replace(/\s+/g, " ").trim());
  return line.length > EXCEPTION_TEXT_CHARS_MAX ? `${line.slice(0, EXCEPTION_TEXT_CHARS_MAX)}…` : line;
}
