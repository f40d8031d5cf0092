// The client operations whose outcome the queue model gives instead of the windows: those that pass a busy CPU or disk, and bounded
// reads at a replica that is behind. An operation takes its duration on an idle cluster, as simulated, plus its time in the queues.

import { type Prng, sumOf } from "@kvorum/base";
import { SHIP_HEARTBEAT_INTERVAL_MS } from "@kvorum/replica";
import { findPosition, intersectionOf, OPERATION_TIMEOUT_MS, pick, unionOf } from "@kvorum/scenario/internals";
import { type Activity, isBounded } from "../load/demand.ts";
import type { Route } from "../load/machine-demand.ts";
import { errorShareOf, REPETITIONS, stepMsFor } from "../load/queue-model.ts";
import { divide, type Interval, type SampledOperation } from "../load/sample.ts";
import type { SampledLoad } from "../load/sampled-load.ts";
import type { BacklogCurves, LinkStep } from "./backlog-curves.ts";
import { type MachineQueue, type MachineStep, type Passage, passThrough } from "./machine-queues.ts";
import type { Modelled, Sample } from "./population.ts";
import { RepetitionSamples } from "./repetition-samples.ts";

export interface OperationSample extends Sample {
  /** Null if it succeeded. */
  readonly code: string | null;
  /** It could fail in a run of every operation: in an overload, or just after an outage, whose length varies. */
  readonly mayFail: boolean;
}

/** What this needs of a sampled run. */
interface QueuedRun {
  readonly load: SampledLoad;
  readonly curves: BacklogCurves;
  readonly machineQueues: readonly MachineQueue[];
  readonly endMs: number;
  scenarioMsOf(clockMs: number): number;
}

type Outcome = Pick<SampledOperation, "durationMs" | "code"> & { readonly mayFail?: boolean };

/** Draws what happens to an operation of one activity at one time. */
type DrawOperation = (repetition: number, random: Prng, isAtPeak?: boolean) => Passage;

/** The simulated operations of an activity, by the conditions that they met. */
interface Observed {
  readonly modelled: readonly Interval[];
  readonly leastMs: number;
  /** Without a busy queue; a bounded read among them was served locally. */
  readonly usual: readonly Outcome[];
  /** Bounded reads at a replica that was too old, and had or lacked a connection to its source. */
  readonly forwarded: readonly Outcome[];
  readonly cutOff: readonly Outcome[];
}

/** The errors that the model can give an operation, although no simulated one had them. */
export const QUEUE_ERROR_CODES: readonly string[] = ["deadline_exceeded", "outcome_unknown", "resource_exhausted"];

/** The few simulated operations of a kind lack its extremes. The repetitions assume that they are off by up to this share. */
const POOL_ERROR = { usual: 1, forwarded: 0.25 } as const;

export class QueuedOperations {
  readonly #run: QueuedRun;
  readonly #random: Prng;
  readonly #observed = new Map<Activity, Observed>();

  constructor(run: QueuedRun, random: Prng) {
    this.#run = run;
    this.#random = random;
  }

  /** The time in which a queue decides the outcome of any of the activities. */
  modelledFor(activities: readonly Activity[]): readonly Interval[] {
    return unionOf(activities.flatMap((activity) => this.#observedOf(activity).modelled));
  }

  of(activities: readonly Activity[]): Modelled<OperationSample> {
    const intervals = this.modelledFor(activities);
    const stepMs = stepMsFor(intervals);
    const stepsIn = (scope: readonly Interval[]): readonly Interval[] =>
      intersectionOf(scope, intervals).flatMap((it) => divide({ ...it, load: [] }, stepMs));
    return { intervals, repetitionsIn: (scope) => this.#repeat(activities, stepsIn(scope)) };
  }

  drawerAt(activity: Activity, atMs: number): DrawOperation {
    const { machines } = this.#run.load;
    const observed = this.#observedOf(activity);
    const requests = machines.routesOf(activity, atMs).map((routes, i, { length }) => ({
      routes,
      steps: routes.map(({ datacenter }) => this.#stepsAt(datacenter, atMs, activity.isWrite && i === length - 1)),
    }));
    const isQueued = requests.some(({ steps }) => steps.flat().length > 0);
    const link = this.#findLinkStep(activity, atMs);
    // The fastest operation had no random delay. The repetitions assume from none to twice the mean of those.
    const { wakeUpMs = 0, clientMs = 0 } = machines.machine ?? {};
    const delayMs = 2 * wakeUpMs + clientMs + observed.leastMs / 50;
    return (repetition, random, isAtPeak = false) => {
      const idle =
        (link && drawIfTooOld(link, { activity, repetition, observed }, random)) ??
        (isQueued || observed.usual.length === 0
          ? { durationMs: observed.leastMs + delayMs * (1 + errorShareOf(repetition)), code: null }
          : stretched(pick(random, observed.usual), observed, POOL_ERROR.usual * errorShareOf(repetition)));
      const { durationMs, code, mayFail = false }: Outcome = idle;
      const passage: Passage = { activity, repetition, isAtPeak, durationMs, timedMs: 0, code, mayFail };
      for (const { routes, steps } of isQueued ? requests : []) {
        passage.timedMs = durationMs / requests.length;
        for (const step of steps[drawRoute(routes, random)] ?? []) {
          passThrough(step, passage, random);
        }
        if (passage.timedMs > OPERATION_TIMEOUT_MS) {
          passage.code ??= activity.isWrite ? "outcome_unknown" : "deadline_exceeded";
        }
      }
      return passage;
    };
  }

  /** One operation per step and repetition stands for those of the step. */
  #repeat(activities: readonly Activity[], steps: readonly Interval[]): readonly (readonly OperationSample[])[] {
    const random = this.#random.stream(`${activities[0]?.stream} ${steps[0]?.fromMs}`);
    const draws = activities.flatMap((activity) =>
      steps.map((step) => ({ count: activity.countIn(step), draw: this.drawerAt(activity, step.fromMs + 1e-3) })),
    );
    return REPETITIONS.map((repetition) => {
      const groups = new Map<string | boolean, RepetitionSamples>();
      const add = ({ durationMs, code, mayFail }: Outcome & Pick<Passage, "mayFail">, weight: number): void => {
        const group = groups.get(code ?? mayFail) ?? new RepetitionSamples();
        groups.set(code ?? mayFail, group);
        group.add(code === null ? durationMs : OPERATION_TIMEOUT_MS, weight);
      };
      let slowestMs = 0;
      for (const { count, draw } of draws) {
        add(draw(repetition, random), count);
        const atPeak = count > 1 ? draw(repetition, random, true) : null;
        if (atPeak?.code === null && atPeak.durationMs > slowestMs) {
          slowestMs = atPeak.durationMs;
        }
      }
      add({ durationMs: slowestMs, code: null, mayFail: false }, Number(slowestMs > 0));
      return samplesOf(groups, random);
    });
  }

  #stepsAt(datacenter: string, atMs: number, usesDisk: boolean): readonly MachineStep[] {
    return this.#run.machineQueues.flatMap(({ datacenter: at, resource, steps }) =>
      at === datacenter && (usesDisk || resource === "cpu") ? (steps[findPosition(steps, atMs)] ?? []) : [],
    );
  }

  /** The backlog of the replica that serves the activity's bounded reads, if the model gives it. */
  #findLinkStep(activity: Activity, atMs: number): LinkStep | undefined {
    const { load, curves } = this.#run;
    const { workload } = activity;
    if (!isBounded(activity)) {
      return undefined;
    }
    const [route] = (load.machines.routesOf(activity, atMs)[0] ?? []).toSorted((a, b) => b.requests - a.requests);
    const replica = load.backlogs.replicas.findIndex(({ record: it }) =>
      route === undefined ? it.region === workload.clientRegion : it.datacenter === route.datacenter,
    );
    const step = replica < 0 ? undefined : curves.findStep(replica, atMs);
    return step?.load.state.role === null ? undefined : step;
  }

  #observedOf(activity: Activity): Observed {
    const observed = this.#observed.get(activity) ?? this.#observe(activity);
    this.#observed.set(activity, observed);
    return observed;
  }

  #observe(activity: Activity): Observed {
    const run = this.#run;
    const { machines, runner } = run.load;
    const queued = unionOf(
      run.machineQueues.flatMap(({ datacenter, steps }) =>
        steps.filter(({ fromMs, load }) => {
          const isOnRoute = machines
            .routesOf(activity, fromMs)
            .some((all) => all.some((it) => it.datacenter === datacenter));
          return (
            isOnRoute &&
            load.byActivity.has(activity) &&
            machines.isSettledAt(fromMs) &&
            machines.isServedAt(activity, fromMs)
          );
        }),
      ),
    );
    const aged = run.load.backlogs.replicas.flatMap((_, replica) =>
      run.curves
        .stepsIn(replica, { fromMs: 0, toMs: run.endMs })
        .filter((step) => this.#findLinkStep(activity, step.fromMs) === step && machines.isSettledAt(step.fromMs)),
    );
    const own = runner.operations.filter(({ region, kind }) => `${region} ${kind}` === activity.stream);
    const leastMs = own.reduce((least, it) => (it.code === null ? Math.min(least, it.durationMs) : least), Infinity);
    const groups = Object.groupBy(own, ({ dueAtClockMs, durationMs, code }) => {
      const atMs = run.scenarioMsOf(dueAtClockMs);
      const link = this.#findLinkStep(activity, atMs);
      if (!machines.isSettledAt(atMs) || findPosition(queued, atMs) >= 0) {
        return "other";
      }
      if (link?.load.capacity === 0 && Math.min(...link.agesMs) + link.idleMs > activity.workload.maxStalenessMs) {
        return this.#findLinkStep(activity, atMs + OPERATION_TIMEOUT_MS)?.load.capacity === 0 ? "cutOff" : "other";
      }
      const isForwarded = link !== undefined && durationMs > leastMs + link.load.state.delayMs;
      return code !== null ? "other" : !isForwarded ? "usual" : link.load.capacity > 0 ? "forwarded" : "other";
    });
    const { usual = [], forwarded = [], cutOff = [] } = groups;
    // Without one simulated success, the duration on an idle cluster is unknown.
    return { modelled: leastMs === Infinity ? [] : unionOf([...queued, ...aged]), leastMs, usual, forwarded, cutOff };
  }
}

/** Null if the replica serves the read itself. If not, it forwards the read to the leader, as it was seen to do. */
function drawIfTooOld(
  { agesMs, idleMs, load }: LinkStep,
  { activity, repetition, observed }: Pick<Passage, "activity" | "repetition"> & { readonly observed: Observed },
  random: Prng,
): Outcome | null {
  const { delayMs } = load.state;
  // A replica proves its age with the echo of its own last message.
  const provenAgeMs = (agesMs[repetition] ?? 0) + idleMs + delayMs + SHIP_HEARTBEAT_INTERVAL_MS;
  if (provenAgeMs <= activity.workload.maxStalenessMs) {
    return null;
  }
  const seen = load.capacity === 0 ? observed.cutOff : observed.forwarded;
  if (seen.length > 0) {
    return stretched(pick(random, seen), observed, POOL_ERROR.forwarded * errorShareOf(repetition));
  }
  // On a full link, a response also waits behind the entries in flight. No simulated read shows for how long, so this is a lower bound.
  const durationMs = observed.leastMs + 2 * delayMs;
  return { durationMs, code: load.capacity === 0 ? "deadline_exceeded" : null, mayFail: true };
}

/** Changes the part of the duration that is above the shortest one, by a share. */
function stretched({ durationMs, code }: Outcome, { leastMs }: Observed, share: number): Outcome {
  return { durationMs: durationMs + share * (durationMs - leastMs), code };
}

/** The position of one of the routes, by their shares of the requests. */
function drawRoute(routes: readonly Route[], random: Prng): number {
  let left = routes.length > 1 ? random.float() * sumOf(routes, ({ requests }) => requests) : 0;
  return routes.findIndex(({ requests }) => {
    left -= requests;
    return left < 0;
  });
}

/** @param groups by error code; for successes, by whether they may fail */
function samplesOf(groups: ReadonlyMap<string | boolean, RepetitionSamples>, random: Prng): readonly OperationSample[] {
  const samples = [...groups].flatMap(([key, group]) =>
    group
      .toSamples(random)
      .map((sample) => ({ ...sample, code: typeof key === "string" ? key : null, mayFail: key === true })),
  );
  // As in any run, a failed operation ranks above every successful one.
  const failedMs = samples.reduce((max, it) => Math.max(max, it.code === null ? it.value : 0), OPERATION_TIMEOUT_MS);
  return samples.map((it) =>
    it.code === null
      ? { ...it, high: it.mayFail ? Infinity : it.high }
      : { ...it, value: failedMs, low: failedMs, high: Infinity },
  );
}
