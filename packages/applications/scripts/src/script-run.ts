// The script of one run: its setup, play, function workloads and teardown, and their clients.

import { assert, KvorumError, mustExist, parseRegion, type Region } from "@kvorum/base";
import type { ClusterKv } from "@kvorum/cluster";
import { HANDLE_ROUTER, type Route } from "@kvorum/host";
import type { Check, MissedCronJob } from "@kvorum/report";
import { LinkedAbortController } from "@kvorum/runtime";
import type {
  ClientRequest,
  OpenOptions,
  ScriptLoad,
  ScriptPort,
  ScriptProgress,
  ScriptResults,
  ScriptResultsContext,
  ScriptRunOptions,
  Timeline,
} from "@kvorum/scenario/internals";
import { cronJobName, findStartAtMs } from "@kvorum/scenario/internals";
import {
  type ApplicationCopy,
  type CallSink,
  describeException,
  PrivateStores,
  ScriptHost,
  scriptContext,
  type Task,
} from "@kvorum/script-host";
import { Kv, type KvObserver } from "@kvorum/sdk";
import { allowForDelay } from "@kvorum/wan";
import { AwaitedRequest } from "./awaited-request.ts";
import { CallRecorder, type ScriptClient } from "./call-recorder.ts";
import { drainQueues } from "./drain-queues.ts";
import { FunctionRunner } from "./function-runner.ts";
import { HookRun } from "./hook-run.ts";
import { realWaitChecks, realWaitWarnings, sharedMemoryWarnings } from "./host-findings.ts";
import { JobRunner } from "./job-runner.ts";
import { FUNCTION_GRACE_MS, SCRIPT_HOOK_MS_MAX } from "./limits.ts";
import { findMissedCronJobs, type LoadDates, missedCronJobWarning } from "./missed-cron-jobs.ts";
import { PendingOperations } from "./pending-operations.ts";
import { PlayCalls } from "./play-calls.ts";
import { redirectMainStore } from "./redirect-main-store.ts";
import { resultsOfRecords } from "./results/script-results.ts";
import { scriptAppsOf } from "./script-apps.ts";
import { createStage, type StageNotes } from "./stage.ts";
import { Stalls } from "./stalls.ts";
import { startCopies } from "./start-copies.ts";
import { UncaughtExceptions } from "./uncaught-exceptions.ts";
import { MessageLedger } from "./waiting-messages.ts";

const UNFINISHED_SCRIPT_WARNING =
  "The script did not await some of its reads or writes, and the run ended before they did. " +
  "The code after them, including any assertion, did not run. Await them before the script returns.";

const PLAY_CLIENT = "play";
const DIRECT: KvObserver = { needsFrames: false, roundTrip: (operation, _, send) => send(operation) };
const NO_ROUTE: Route = { open: refuseHandle, ended: AbortSignal.abort() };

export class ScriptRun implements ScriptPort {
  readonly functions: FunctionRunner;
  readonly #notes: StageNotes = { counts: new Map(), checks: [], failures: [] };
  readonly #stalls = new Stalls();
  readonly #messages = new MessageLedger();
  readonly #jobs: JobRunner;
  readonly #playCalls: PlayCalls;
  readonly #awaitedRequest: AwaitedRequest;
  readonly #options: ScriptRunOptions;
  readonly #host: ScriptHost;
  readonly #calls: CallRecorder;
  readonly #privateStores: PrivateStores;
  // The play, the load and the teardown end at different times, so each has a signal. A run that stops early aborts all of them.
  /** The play has failed: its clients close, and the workloads continue. */
  readonly #playStopped: LinkedAbortController;
  /** The play has failed or the load has ended: the play's timers stop. */
  readonly #playEnded: LinkedAbortController;
  /** Functions, cron jobs and the application's timers stop. */
  readonly #loadEnded: LinkedAbortController;
  readonly #teardownEnded: LinkedAbortController;
  /** Only close() aborts it, which detaches the handles of Deno.openKv(). */
  readonly #closed = new AbortController();
  readonly #playTask: Task;
  /** Owns what the top of the script's and the application's modules start. */
  readonly #moduleTask: Task;
  readonly #hooks: Readonly<Record<"setup" | "teardown", HookRun>>;
  readonly #pending = {
    play: new PendingOperations(() => this.#isInTeardown()),
    functions: new PendingOperations(() => this.#isInTeardown()),
  };
  readonly #playClients: ClusterKv[] = [];
  readonly #copies = new Map<string, ApplicationCopy>();
  /** Those in which the script's code has a client of its own. */
  readonly #playRegions = new Set<Region>();
  readonly #uncaught = new UncaughtExceptions();
  #timeline: Timeline | undefined;
  /** In the primary region. */
  #hookClient: (() => ClusterKv) | undefined;
  #queueWarnings: readonly string[] = [];
  #loadDates: LoadDates | undefined;

  constructor(options: ScriptRunOptions) {
    const { cluster, recorder, writes, signal } = options;
    const { clock, topology } = cluster;
    const host = ScriptHost.forRun(cluster.mode);
    this.#options = options;
    this.#host = host;
    const primaryRegion = (): Region => this.#primaryRegion();
    const faults = (): Timeline["faults"] => this.#timeline?.faults ?? [];
    this.#jobs = new JobRunner({ clock, recorder, host, topology, primaryRegion, faults });
    const [jobs, messages] = [this.#jobs, this.#messages];
    const isInTeardown = (): boolean => this.#isInTeardown();
    this.#calls = new CallRecorder({ clock, recorder, writes, host, jobs, messages, isInTeardown });
    this.#awaitedRequest = new AwaitedRequest(host.otherRequests.inFlight, clock);
    this.#privateStores = new PrivateStores(clock, host.clock);
    this.#playStopped = new LinkedAbortController(signal);
    this.#playEnded = new LinkedAbortController(this.#playStopped.signal);
    this.#loadEnded = new LinkedAbortController(signal);
    this.#teardownEnded = new LinkedAbortController(signal);
    this.#hooks = {
      setup: new HookRun("setup", { ended: this.#loadEnded.signal, calls: this.#calls }),
      teardown: new HookRun("teardown", { ended: this.#teardownEnded.signal, calls: { ended: () => {} } }),
    };
    this.#playCalls = new PlayCalls(recorder, (region) => this.functions.records.some((it) => it.region === region));
    const calls: CallSink = {
      ended: (call) => {
        this.#playCalls.ended(call);
        this.#stalls.add(call);
      },
    };
    const ended = this.#loadEnded.signal;
    this.#playTask = {
      ended: this.#playEnded.signal,
      fail: (thrown) => this.#fail(thrown, this.#playStopped.signal),
      calls,
      requests: host.otherRequests,
    };
    this.#moduleTask = { ended, fail: (thrown) => this.#fail(thrown, signal), calls: this.#calls };
    this.functions = new FunctionRunner({
      clock,
      recorder,
      host,
      ended,
      calls: this.#calls,
      copies: this.#copies,
      open: (request) => this.#openForFunctions(request),
      primaryRegion,
      expectations: options.scenario.expectations,
      onUncaught: (exception) => this.#uncaught.add(exception),
    });
    // The concurrent tasks of a stopped play would otherwise keep the cluster from quiescing.
    this.#playStopped.signal.addEventListener("abort", () => {
      for (const client of this.#playClients) {
        client[Symbol.dispose]();
      }
      this.#pending.play.abandon();
    });
  }

  results(context: ScriptResultsContext): ScriptResults {
    const records = {
      functions: this.functions.records,
      jobs: this.#jobs.records,
      routes: this.functions.routes,
      notes: this.#notes,
      expectations: this.#options.scenario.expectations,
      failedCalls: this.#calls.failedCalls,
      ownChecks: (areRequestsExcused: boolean) => this.#checks(areRequestsExcused),
    };
    const missedCronJobs = this.#findMissedCronJobs();
    return {
      ...resultsOfRecords(records, context),
      counts: this.#notes.counts,
      omissions: this.#stalls.omissions(context.recorder.originAtMs + context.plan.totalMs),
      missedCronJobs,
      waitingMessages: this.#messages.findWaiting(context.lost.missing),
      warnings: this.#warnings(missedCronJobs),
    };
  }

  pollProgress(): ScriptProgress {
    return { awaitedRequest: this.#awaitedRequest.poll(), provisional: this.#playCalls.provisional };
  }

  #checks(areRequestsExcused: boolean): readonly Check[] {
    const { waits } = this.#host;
    const hooks = (["setup", "teardown"] as const).filter((name) => this.#options.scenario[name] !== undefined);
    return [
      ...(waits ? realWaitChecks(waits) : []),
      ...this.#notes.checks,
      ...this.#uncaught.checks(areRequestsExcused),
      ...hooks.map((name) => this.#hooks[name].check),
    ];
  }

  #findMissedCronJobs(): readonly MissedCronJob[] {
    const reported = this.#jobs.records.map(({ name }) => name);
    return this.#loadDates ? findMissedCronJobs(this.#host.cronJobs.states, reported, this.#loadDates) : [];
  }

  #warnings(missedCronJobs: readonly MissedCronJob[]): readonly string[] {
    const { waits, hasImported } = this.#host;
    const regions = new Set([...this.#playRegions, ...this.functions.records.map(({ region }) => region)]);
    // A run that stops early interrupts the script anyway.
    const hasCutOff = !this.#options.signal.aborted && Object.values(this.#pending).some((it) => it.hasCutOff);
    return [
      ...(hasCutOff ? [UNFINISHED_SCRIPT_WARNING] : []),
      ...(hasImported && regions.size > 1 ? sharedMemoryWarnings(this.#host.modules) : []),
      ...this.#host.modules.mainBlocks.warnings,
      ...(waits ? realWaitWarnings(waits) : []),
      ...this.#host.stores.warnings,
      ...this.#host.warnings,
      ...missedCronJobs.map(missedCronJobWarning),
      ...this.#queueWarnings,
      ...this.#jobs.warnings,
    ];
  }

  async setUp(): Promise<boolean> {
    await this.#startApplication();
    await this.#runHook("setup");
    return this.#hooks.setup.check.ok;
  }

  /** Outside a function and a copy, Deno.openKv() is in the primary region. */
  async #startApplication(): Promise<void> {
    const {
      cluster,
      seed,
      hasRealDatabases,
      scenario: { application, importMetaMain, setup, teardown },
    } = this.#options;
    const request = { name: PLAY_CLIENT, region: this.#primaryRegion() };
    const hasRegion = this.functions.records.length > 0 || (application ?? setup ?? teardown) !== undefined;
    const client = hasRegion ? await this.#openForFunctions(request) : undefined;
    const route = client?.route ?? { open: refuseHandle, ended: this.#closed.signal };
    this.#hookClient = client?.kv;
    const task = this.#moduleTask;
    this.#host.attach({ cluster, seed, task });
    HANDLE_ROUTER.setDefault(route);
    if (application !== undefined) {
      await startCopies(this.#copies, {
        application,
        importMetaMain,
        cluster,
        hasRealDatabases,
        host: this.#host,
        task,
        functionRegions: this.functions.records.map(({ region }) => region),
        openRoute: async (region) => (await this.#openForFunctions({ name: "application", region })).route,
      });
    }
  }

  async tearDown(): Promise<void> {
    if (this.#options.scenario.teardown !== undefined) {
      // Virtual time stopped waiting for real work when the load ended.
      this.#host.waits?.attach(this.#options.cluster.clock, this.#teardownEnded.signal);
      await this.#runHook("teardown");
      this.#teardownEnded.abort();
    }
  }

  async #runHook(name: "setup" | "teardown"): Promise<void> {
    const { scenario, cluster } = this.#options;
    const hook = scenario[name];
    if (hook !== undefined) {
      const kv = mustExist(this.#hookClient, `the client of the ${name}`);
      const copy = this.#copies.get(cluster.topology.primaryRegion);
      await this.#hooks[name].run(() => hook(kv(), scriptAppsOf(this.#copies, cluster.topology.primaryRegion)), {
        clock: cluster.clock,
        host: this.#host,
        copy,
        timeoutMs: allowForDelay(SCRIPT_HOOK_MS_MAX, cluster.topology.regions),
      });
      await this.#pending.functions.settled();
    }
  }

  #isInTeardown(): boolean {
    const { task } = this.#hooks.teardown;
    return scriptContext.getStore()?.task === task && !task.ended.aborted;
  }

  #startCronJobs(loadMs: number): void {
    const { cluster } = this.#options;
    const { clock } = cluster;
    const wallNowMs = (): number => this.#host.clock?.wallNowMs() ?? clock.wallMs();
    this.#loadDates = { startAtMs: findStartAtMs(cluster), endAtMs: wallNowMs() + loadMs };
    const ended = this.#loadEnded.signal;
    this.#host.cronJobs.start({
      ended,
      wallNowMs,
      sleep: (durationMs) => this.#host.serve(() => clock.sleepUntil(clock.nowMs() + durationMs, ended)),
      primaryRegion: () => this.#primaryRegion(),
      attempt: ({ name, region = this.#primaryRegion(), id, backoffMs }, work) =>
        this.#jobs.run(
          {
            name: cronJobName(name),
            region: parseRegion(region),
            id,
            backoffMs: () => backoffMs,
            owner: this.#moduleTask,
          },
          work,
        ),
    });
  }

  async run({ play, timeline, endAtMs, ended }: ScriptLoad): Promise<void> {
    const { cluster, recorder, seed } = this.#options;
    const { signal } = this.#playStopped;
    this.#timeline = timeline;
    ended.addEventListener("abort", () => {
      this.#messages.endLoad();
      if (this.#options.scenario.teardown === undefined && !this.#jobs.hasStarted) {
        this.#endTasks();
      }
    });
    this.#startCronJobs(endAtMs);
    if (this.functions.records.length > 0) {
      const graceMs = allowForDelay(FUNCTION_GRACE_MS, cluster.topology.regions);
      // It never rejects, and ends with the load.
      void this.functions.endOverdue({ endAtMs: recorder.originAtMs + endAtMs, graceMs }, this.#loadEnded.signal);
    }
    if (play === undefined || signal.aborted) {
      return;
    }
    const host = this.#host;
    const task = this.#playTask;
    const copy = this.#copies.get(cluster.topology.primaryRegion);
    const stage = createStage({
      apps: scriptAppsOf(this.#copies, cluster.topology.primaryRegion),
      cluster,
      seed,
      signal,
      endAtMs,
      recorder,
      timeline,
      host,
      task,
      notes: this.#notes,
      uncaught: this.#uncaught,
      openClient: (region, bookmark) => this.#openForPlay({ name: PLAY_CLIENT, region, bookmark }, { isProbe: false }),
      openProbeClient: (region) => this.#openForPlay({ name: PLAY_CLIENT, region }, { isProbe: true }),
    });
    const stopped = new Promise((resolve) => signal.addEventListener("abort", resolve));
    await host.waits?.resume();
    await Promise.race([stopped, host.run(task, async () => await play(stage), copy)]);
  }

  async stopCalls(): Promise<void> {
    if (!this.#loadEnded.signal.aborted) {
      this.#queueWarnings = await drainQueues(this.#options, this.#jobs, Object.values(this.#pending));
      this.#endTasks();
    }
    await Promise.all(Object.values(this.#pending).map((pending) => pending.close()));
    this.#playCalls.finish();
    this.#jobs.finish();
    this.#messages.finish(this.#options.cluster.clock.nowMs());
    this.functions.acceptServedFunctions();
    for (const failure of this.#host.otherRequests.failures) {
      this.#uncaught.addFailedRequest(failure);
    }
  }

  #endTasks(): void {
    this.#playEnded.abort();
    this.#loadEnded.abort();
  }

  /** Detaches the handles of Deno.openKv(), and the router, which would retain the whole run. */
  close(): void {
    this.#closed.abort();
    this.#host.detach();
    HANDLE_ROUTER.setDefault(NO_ROUTE);
  }

  /** Fails the run and stops the play. @param stopped once it is aborted, clients are closed, and the errors of that are not the script's */
  #fail(thrown: unknown, stopped: AbortSignal): void {
    if (!stopped.aborted) {
      this.#uncaught.add(describeException(thrown));
      this.#playStopped.abort();
    }
  }

  #primaryRegion(): Region {
    const moved = this.#timeline?.failovers.at(-1)?.toRegion;
    const { regions, primaryRegion } = this.#options.cluster.topology;
    return regions.find(({ region }) => region === moved)?.region ?? primaryRegion;
  }

  async #openForPlay(request: ClientRequest, { isProbe }: { readonly isProbe: boolean }): Promise<ClusterKv> {
    const { play: pending } = this.#pending;
    const client = { region: request.region, needsPlaces: false, owner: { ...this.#playTask, calls: this.#playCalls } };
    const kv = await this.#options.open(request, {
      isProbe,
      wrap: isProbe ? (observer) => pending.recording(observer) : this.#recording(client, pending),
    });
    this.#playStopped.signal.throwIfAborted();
    this.#playClients.push(kv);
    this.#playRegions.add(request.region);
    return this.#onMainStore(kv);
  }

  async #openForFunctions(request: ClientRequest): Promise<{ kv: () => ClusterKv; route: Route }> {
    const client = { region: request.region, needsPlaces: true, owner: this.#moduleTask };
    const kv = await this.#options.open(request, { wrap: this.#recording(client, this.#pending.functions) });
    assert(kv instanceof Kv, "a cluster's client is a Kv");
    const open = (database: string): Kv => {
      if (!this.#host.stores.isPrivate(database)) {
        return kv.onDatabase(database);
      }
      const own = { ...client, needsPlaces: false, privateDatabase: database, clientId: () => kv.clientId };
      return this.#privateStores.open(database, this.#pending.functions.recording(this.#calls.recording(own, DIRECT)));
    };
    return { kv: () => this.#onMainStore(kv), route: { open, ended: this.#closed.signal, isFinal: true } };
  }

  #recording(client: Omit<ScriptClient, "clientId">, pending: PendingOperations): NonNullable<OpenOptions["wrap"]> {
    return (observer, clientId) => {
      const inner = this.#options.hasRealDatabases ? observer : redirectMainStore(observer, this.#host.stores);
      return pending.recording(this.#calls.recording({ ...client, clientId }, inner));
    };
  }

  /** An application must not write to a real database that it did not name, so there the script's client follows the application. */
  #onMainStore(kv: ClusterKv): ClusterKv {
    const database = this.#options.hasRealDatabases ? this.#host.stores.mainDatabase : undefined;
    return database && kv instanceof Kv ? kv.onDatabase(database) : kv;
  }
}

function refuseHandle(): never {
  throw new KvorumError(
    "invalid_argument",
    'a Deno.openKv() handle has no region in a scenario without function workloads; call this code from a workload of kind "function", or use stage.openClient()',
  );
}
