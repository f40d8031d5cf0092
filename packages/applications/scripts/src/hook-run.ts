// Runs a script's setup or teardown as a task, and keeps its check.
// A queue listener that a teardown starts gets the waiting messages, and fails the teardown by throwing.
import { formatDuration } from "@kvorum/base";
import type { ClusterClock } from "@kvorum/cluster";
import { type Check, leaveUnchecked } from "@kvorum/report";
import { LinkedAbortController } from "@kvorum/runtime";
import {
  type Copy,
  type DescribedException,
  describeException,
  exceptionText,
  type ScriptHost,
  type Task,
  TaskRequests,
} from "@kvorum/script-host";

interface HookParts {
  readonly clock: ClusterClock;
  readonly host: ScriptHost;
  readonly copy: Copy | undefined;
  readonly timeoutMs: number;
}

export class HookRun {
  readonly task: Task & { readonly requests: TaskRequests };
  readonly #name: string;
  readonly #finished: LinkedAbortController;
  #hasReturned = false;
  /** The first. It may follow the return, as that of a timer does. */
  #failure: string | null = null;

  constructor(name: "setup" | "teardown", { ended, calls }: Pick<Task, "ended" | "calls">) {
    this.#name = name;
    this.#finished = new LinkedAbortController(ended);
    const requests = new TaskRequests((exception) => this.#fail(exception));
    this.task = { ended, calls, requests, fail: (thrown) => this.#fail(describeException(thrown)) };
  }

  get check(): Check {
    const check = { name: `script: ${this.#name}`, ok: this.#failure === null, detail: this.#failure ?? "passed" };
    return this.#hasReturned || !check.ok
      ? check
      : leaveUnchecked(
          { ...check, detail: "not completed" },
          "the run stopped early, or the replicas did not converge",
        );
  }

  /** Resolves when `work` has returned, failed or timed out, or the run is stopped. */
  async run(work: () => unknown, { clock, host, copy, timeoutMs }: HookParts): Promise<void> {
    const { signal } = this.#finished;
    if (signal.aborted) {
      return;
    }
    const deadline = clock.sleepUntil(clock.nowMs() + timeoutMs, signal);
    const onReturn = (failure: DescribedException | null): void => {
      this.#hasReturned = true;
      this.#failure ??= failure && exceptionText(failure);
      this.#finished.abort();
    };
    await host.waits?.resume();
    host.run(this.task, async () => await this.task.requests.finish(await work()), copy).then(onReturn, this.task.fail);
    await deadline;
    if (!signal.aborted) {
      this.#failure = `it had not returned after ${formatDuration(timeoutMs)}`;
    }
  }

  #fail(exception: DescribedException): void {
    this.#failure ??= exceptionText(exception);
    this.#finished.abort();
  }
}
