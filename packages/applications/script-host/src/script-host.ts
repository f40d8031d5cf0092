// Hosts the code of one script, from its import to the end of its run. On virtual time its clocks, timers and random values are the
// run's. Its stores follow the calling workload, and what it throws outside its own promise is its failure.
import { syncBuiltinESMExports } from "node:module";
import { createPrng, type Prng } from "@kvorum/base";
import type { Cluster } from "@kvorum/cluster";
import {
  type ApplicationRandom,
  databaseOf,
  guardWorkers,
  hostApplication,
  replaceNodeClocks,
  replaceProperties,
  routedStores,
  type Store,
  type VirtualEnvironment,
} from "@kvorum/host";
import { isApplicationSite } from "@kvorum/sdk";
import { ApplicationStores } from "./application-stores.ts";
import { type Copy, outsideScript, type ScriptContext, type ScriptEnvironment, scriptContext } from "./context.ts";
import { CronJobs } from "./cron-jobs.ts";
import { capturePlace, describeException } from "./describe-exception.ts";
import { recordMissingDenoApi } from "./load-failure.ts";
import { registerModuleHooks, setLoader } from "./module-hooks.ts";
import { ModuleLoader } from "./module-loader.ts";
import { patchProcess } from "./process-patches.ts";
import { RealWaits } from "./real-waits.ts";
import { ScriptClock } from "./script-clock.ts";
import type { Task } from "./task.ts";
import { TaskRequests } from "./task-requests.ts";

interface HostedRun {
  readonly cluster: Pick<Cluster, "clock">;
  readonly seed: number;
  /** Takes over what the script's modules started at their import. */
  readonly task: Task;
}

const STORES: ReturnType<typeof routedStores> = {
  ...routedStores(databaseFor),
  // A script may open an address on purpose, while an application's address is that of its real cluster.
  takes: (entry) => (entry === "address" ? scriptContext.getStore()?.copy : scriptContext.getStore()) !== undefined,
};

const ENVIRONMENT: VirtualEnvironment = {
  findClock: () => findEnvironment()?.clock,
  findRandom: () => findEnvironment()?.random,
  findRealWork: () => findEnvironment()?.waits,
};

/** The script states its seed, so its import cannot depend on it. */
const IMPORT_SEED = 0;

let isPatched = false;
/** Of the script that was imported last, until a run takes it. */
let imported: ScriptHost | undefined;
/** Of the run in progress. It gets the exceptions that have lost their task. */
let runTask: Task | undefined;

export class ScriptHost implements ScriptEnvironment {
  readonly cronJobs = new CronJobs();
  readonly modules = new ModuleLoader();
  /** For the report. */
  readonly warnings = new Set<string>();
  readonly stores = new ApplicationStores();
  readonly otherRequests = new TaskRequests(() => {});
  readonly waits: RealWaits | undefined;
  readonly clock: ScriptClock | undefined;
  random: ApplicationRandom | undefined;
  hasImported = false;
  readonly #mode: Cluster["mode"];
  /** Thrown outside the promise of the import, before the run. */
  readonly #earlyFailures: unknown[] = [];
  readonly #importContext: ScriptContext & { task: Task } = {
    task: {
      ended: new AbortController().signal,
      fail: (thrown) => this.#earlyFailures.push(thrown),
      calls: { ended: () => {} },
    },
    environment: this,
    copy: undefined,
  };

  constructor(mode: Cluster["mode"]) {
    this.#mode = mode;
    if (mode === "sim") {
      this.waits = new RealWaits(this.modules);
      this.clock = new ScriptClock(this.waits);
      this.random = randomOf(createPrng(IMPORT_SEED, "import"));
    }
  }

  /** The host that imported the script, or a new one if a program passes its own functions to the runner. */
  static forRun(mode: Cluster["mode"]): ScriptHost {
    const host = imported !== undefined && imported.#mode === mode ? imported : new ScriptHost(mode);
    imported = undefined;
    return host;
  }

  async import(file: string): Promise<unknown> {
    prepareProcess();
    try {
      this.hasImported = true;
      const exports = await scriptContext.run(this.#importContext, () => this.modules.importScript(file));
      imported = this;
      return exports;
    } finally {
      this.clock?.endImport();
    }
  }

  attach({ cluster: { clock }, seed, task }: HostedRun): void {
    this.#importContext.task = task;
    runTask = task;
    setLoader(this.modules);
    this.random &&= randomOf(createPrng(seed, "script"));
    this.waits?.attach(clock, task.ended);
    this.clock?.attach(clock, task);
    for (const thrown of this.#earlyFailures) {
      task.fail(thrown);
    }
  }

  detach(): void {
    runTask = undefined;
  }

  addCronJob(parameters: readonly unknown[]): void {
    this.cronJobs.add(parameters);
  }

  /** @param copy default: that of the calling code */
  run<T>(task: Task, work: () => T, copy: Copy | undefined = scriptContext.getStore()?.copy): T {
    return scriptContext.run({ task, environment: this, copy }, work);
  }

  /** Runs the runner's own `work` for the script, which then continues in a step of its own. */
  async serve<T>(work: () => Promise<T>): Promise<T> {
    try {
      return await outsideScript(work);
    } finally {
      await this.waits?.resume();
    }
  }
}

/** Call it before the user's modules are imported, since they may keep references to the globals. Other code sees no change. */
export function prepareProcess(): void {
  registerModuleHooks();
  if (!isPatched) {
    guardWorkers(() => (STORES.takes("deno") ? { allowsAddresses: !STORES.takes("address") } : undefined));
  }
  const environment = isPatched ? null : ENVIRONMENT;
  hostApplication({ stores: STORES, environment }, new AbortController().signal);
  // Deno has this function only with a flag. Its promise resolves at once, so that awaiting it does not stop an import.
  const cron = (...parameters: unknown[]): Promise<void> => Promise.resolve(findEnvironment()?.addCronJob(parameters));
  replaceProperties(Reflect.get(globalThis, "Deno"), { cron });
  recordMissingDenoApi();
  if (isPatched) {
    return;
  }
  isPatched = true;
  replaceNodeClocks(ENVIRONMENT.findClock);
  patchProcess(reportUncaught);
  syncBuiltinESMExports();
}

function findEnvironment(): ScriptEnvironment | undefined {
  return scriptContext.getStore()?.environment;
}

function randomOf(prng: Prng): ApplicationRandom {
  return { float: () => (prng.float() + prng.float() / 2 ** 32) % 1, streamFor: () => prng };
}

function reportUncaught(thrown: unknown): boolean {
  // The runtime calls some callbacks without their async context, so a line of the user's files also counts.
  const { place } = describeException(thrown);
  const task = scriptContext.getStore()?.task ?? (place !== null && isApplicationSite([place]) ? runTask : undefined);
  task?.fail(thrown);
  return task !== undefined;
}

function databaseFor(store: Store, name: string): string {
  const { environment, copy } = scriptContext.getStore() ?? {};
  if (environment === undefined) {
    return databaseOf(store, name);
  }
  const isApplication = (): boolean =>
    (copy !== undefined || environment.hasImported) && !environment.modules.isScriptLine(capturePlace()());
  return environment.stores.open(store, name, copy, isApplication);
}
