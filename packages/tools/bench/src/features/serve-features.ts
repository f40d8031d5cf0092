// The main loop of a client program of `kvorum bench features`: prepares each task once, and repeats its step in a closed loop.
import { measureClosedLoop } from "../closed-loop.ts";
import { serveTasks } from "../process/serve-tasks.ts";
import type { FeatureRequest, FeatureTask } from "./feature-task.ts";

/** @returns the number of operations that it stands for */
export type Step = (number: number) => Promise<number>;

export function serveFeatures(prepare: (task: FeatureTask) => Promise<Step>): Promise<never> {
  const steps = new Map<string, Step>();
  return serveTasks<FeatureRequest>(async ({ durationMs, text: _text, ...task }) => {
    const name = JSON.stringify(task);
    const step = steps.get(name) ?? (await prepare(task));
    steps.set(name, step);
    let operations = 0;
    if (durationMs !== null) {
      // Steps that end after the window count too, as their CPU time does.
      const operation = async (number: number): Promise<void> => {
        const done = await step(number);
        operations += done;
      };
      await measureClosedLoop({ inFlight: task.inFlight, durationMs, operationsMin: 1, operation });
    }
    return { operations };
  });
}

/** Matches the messages that a queue's handler receives with the steps that wait for them. */
export class QueueRoundTrips {
  readonly #waiting = new Map<number, () => void>();
  #sent = 0;

  readonly handle = ({ id }: { readonly id: number }): void => {
    this.#waiting.get(id)?.();
    this.#waiting.delete(id);
  };

  stepOf(value: unknown, enqueue: (message: object) => Promise<unknown>): Step {
    return async () => {
      const id = this.#sent++;
      await Promise.all([new Promise<void>((resolve) => this.#waiting.set(id, resolve)), enqueue({ id, value })]);
      return 1;
    };
  }
}
