// A FIFO queue with random arrivals, repeated many times: the model of a busy link, CPU or disk. Each repetition is one possible run, so a
// metric is computed once per repetition, and its range is the spread of the results.
//
// Arrivals are Poisson, in jobs of one size that gives the load's mean and variance. A step with few of them takes them one by one
// (Lindley's recursion, which is exact). A step with many is a reflected Brownian motion, the limit of any queue near its capacity.
// Work is in any unit: bytes for a link, ms for a CPU.
import { type Prng, sumOf } from "@kvorum/base";
import { QUEUE_MODEL } from "./limits.ts";
import { clamp, type Interval, lengthMsOf } from "./sample.ts";

/** What a queue receives and can serve during an interval, at constant rates. */
export interface QueueLoad extends Interval {
  /** The expected work that arrives, and its variance. */
  readonly work: number;
  readonly variance: number;
  readonly capacity: number;
  /** The most by which `work - capacity` may be wrong. Each repetition assumes another part of it, the same in all loads. */
  readonly error: number;
  /** Whether the model must run. It also continues into other loads while a backlog remains. */
  readonly isRequired: boolean;
  /** The backlog at the start, if the model was not running or `isRestart` is set. Default: 0. */
  readonly backlog?: number;
  readonly isRestart?: boolean;
  readonly bound?: QueueBound;
}

export interface QueueBound {
  readonly backlogMax: number;
  /** The share of the arriving work that times out without being served, at this backlog. Negative if the backlog causes more work. */
  readonly droppedShareAt: (backlog: number) => number;
}

/** A part of a load in which the model ran. The arrays have one value per repetition. */
export interface QueueStep<Load extends QueueLoad> extends Interval {
  readonly load: Load;
  /** At its start. */
  readonly backlogs: Float32Array;
  /** The largest and the smallest backlog during it. */
  readonly peaks: Float32Array;
  readonly troughs: Float32Array;
  /** The share of its time in which the queue was not empty. */
  readonly busyShares: Float32Array;
}

/** One repetition's backlog, and its extremes since the start of the step. */
interface Queue {
  backlog: number;
  peak: number;
  trough: number;
  /** The capacity that was lost while it was empty. */
  unused: number;
  readonly errorShare: number;
}

/** The numbers of the repetitions. */
export const REPETITIONS: readonly number[] = Array.from({ length: QUEUE_MODEL.repetitions }, (_, i) => i);

/** A queue does not empty within a step if it ends this many standard deviations above zero. */
const SAFE_DEVIATIONS = 6;
/** A backlog of this many jobs is no remainder of an earlier load: a queue that is half used has it now and then. */
const USUAL_JOBS_MAX = 10;

/** Which part of each systematic error a repetition assumes, from -1 to 1. */
export function errorShareOf(repetition: number): number {
  return (2 * repetition) / (REPETITIONS.length - 1) - 1;
}

/** Whether the queue grows, or forgets its state too slowly for a window to show its steady state. */
export function isBusy(load: Pick<QueueLoad, "fromMs" | "toMs" | "work" | "variance" | "capacity">): boolean {
  const spare = load.capacity - load.work;
  return spare <= 0 || (load.variance * lengthMsOf(load)) / spare ** 2 > QUEUE_MODEL.relaxationMsMin;
}

/** @param loads consecutive, none of them empty */
export function repeatQueue<Load extends QueueLoad>(loads: readonly Load[], random: Prng): readonly QueueStep<Load>[] {
  const stepMs = stepMsFor(loads.filter(({ isRequired }) => isRequired));
  const queues = REPETITIONS.map(
    (i): Queue => ({ backlog: 0, peak: 0, trough: 0, unused: 0, errorShare: errorShareOf(i) }),
  );
  const steps: QueueStep<Load>[] = [];
  let isRunning = false;
  for (const load of loads) {
    if (!isRunning || load.isRestart) {
      for (const queue of queues) {
        queue.backlog = load.backlog ?? 0;
      }
    }
    const count = Math.min(Math.ceil(lengthMsOf(load) / stepMs), load.isRequired ? Infinity : QUEUE_MODEL.partsMax);
    const atMs = (i: number): number => (i === count ? load.toMs : load.fromMs + (i * lengthMsOf(load)) / count);
    isRunning = load.isRequired || (isRunning && queues.some(({ backlog }) => backlog > usualBacklogMaxOf(load)));
    for (let i = 0; isRunning && i < count; i++) {
      const backlogs = new Float32Array(queues.length);
      const step = { fromMs: atMs(i), toMs: atMs(i + 1), load, backlogs };
      const peaks = backlogs.slice();
      const troughs = backlogs.slice();
      const busyShares = backlogs.slice();
      queues.forEach((queue, repetition) => {
        backlogs[repetition] = queue.backlog;
        advance(queue, load, { share: 1 / count, random });
        peaks[repetition] = queue.peak;
        troughs[repetition] = queue.trough;
        busyShares[repetition] = 1 - (queue.unused && Math.min(1, (count * queue.unused) / load.capacity));
      });
      steps.push({ ...step, peaks, troughs, busyShares });
    }
  }
  return steps;
}

/** The resolution at which this much time is modelled. */
export function stepMsFor(intervals: readonly Interval[]): number {
  return Math.max(QUEUE_MODEL.stepMsMin, sumOf(intervals, lengthMsOf) / QUEUE_MODEL.stepsMax);
}

function usualBacklogMaxOf(load: QueueLoad): number {
  const jobWork = load.work && load.variance / load.work;
  return USUAL_JOBS_MAX * jobWork + ((load.capacity - load.work) * QUEUE_MODEL.stepMsMin) / lengthMsOf(load);
}

/** Advances the queue through a share of the load. */
function advance(queue: Queue, load: QueueLoad, { share, random }: { share: number; random: Prng }): void {
  const { bound } = load;
  // Each repetition adds its part of the error to the arriving work. Work cannot be negative, so any remainder is added to the capacity.
  const assumedWork = share * (load.work + queue.errorShare * load.error);
  const work = Math.max(0, assumedWork);
  const variance = load.work && (load.variance * work) / load.work;
  const capacity = share * load.capacity + work - assumedWork;
  const jobs = variance > 0 ? work ** 2 / variance : Infinity;
  queue.peak = queue.backlog;
  queue.trough = queue.backlog;
  queue.unused = 0;
  if (jobs <= QUEUE_MODEL.exactJobsMax) {
    for (let left = 1; left > 0;) {
      const pause = -Math.log(1 - random.float()) / jobs;
      const removed = capacity + work * (bound?.droppedShareAt(queue.backlog) ?? 0);
      moveTo(queue, queue.backlog - removed * Math.min(pause, left), bound);
      left -= pause;
      moveTo(queue, queue.backlog + (left > 0 ? work / jobs : 0), bound);
    }
    return;
  }
  const mayEmpty = queue.backlog + Math.min(0, work - capacity) <= SAFE_DEVIATIONS * Math.sqrt(variance);
  const durationMs = share * lengthMsOf(load);
  const parts = Math.max(
    mayEmpty && variance > 0 ? QUEUE_MODEL.partsMax : 1,
    bound === undefined ? 1 : Math.ceil(durationMs / QUEUE_MODEL.boundedPartMsMax),
  );
  for (let part = 0; part < parts; part++) {
    const drift = (work * (1 - (bound?.droppedShareAt(queue.backlog) ?? 0)) - capacity) / parts;
    const change = drift + (variance && Math.sqrt(variance / parts) * random.normal());
    // The lowest point of a Brownian bridge. Capacity is lost for as far as that lies below an empty queue.
    const squares = change ** 2 - (mayEmpty ? ((2 * variance) / parts) * Math.log(1 - random.float()) : 0);
    const lowest = (change - Math.sqrt(squares)) / 2;
    moveTo(queue, queue.backlog + lowest, bound);
    moveTo(queue, queue.backlog + change - lowest, bound);
  }
}

function moveTo(queue: Queue, backlog: number, bound: QueueBound | undefined): void {
  queue.unused += Math.max(0, -backlog);
  queue.backlog = clamp(backlog, 0, bound?.backlogMax ?? Infinity);
  queue.peak = Math.max(queue.peak, queue.backlog);
  queue.trough = Math.min(queue.trough, queue.backlog);
}
