// Runs a task in a process of its own, so that no measurement inherits another's heap, JIT state or garbage.
import { fileURLToPath } from "node:url";
import { KvorumError } from "@kvorum/base";
import { CHILD_TIMEOUT_MS } from "../limits.ts";
import { ProgramClient } from "./program-client.ts";
import type { Task, TaskResults } from "./task.ts";

const TASK_PROGRAM = fileURLToPath(new URL("../task-program.ts", import.meta.url));

/** A process that has done its task; it lives on (an echo server serves) until it is disposed of. */
export interface FinishedChild<Kind extends Task["kind"]> extends AsyncDisposable {
  readonly result: TaskResults[Kind];
  readonly pid: number;
}

/**
 * @throws KvorumError with the child's error code; internal — it died; deadline_exceeded — it hangs
 * @throws the signal's reason, when it is aborted; the process is then killed
 */
export async function startTask<Kind extends Task["kind"]>(
  task: Extract<Task, { kind: Kind }>,
  signal: AbortSignal,
): Promise<FinishedChild<Kind>> {
  signal.throwIfAborted();
  const program = new ProgramClient(process.execPath, { args: [TASK_PROGRAM], environment: {}, signal });
  let isOverdue = false;
  const timer = setTimeout(() => {
    isOverdue = true;
    program[Symbol.dispose]();
  }, CHILD_TIMEOUT_MS);
  try {
    const result = await program.request<TaskResults[Kind]>(task, task.kind);
    return { result, pid: program.pid, [Symbol.asyncDispose]: () => program.kill() };
  } catch (error) {
    await program.kill();
    signal.throwIfAborted();
    throw isOverdue
      ? new KvorumError("deadline_exceeded", `${task.kind} did not end within ${CHILD_TIMEOUT_MS} ms`)
      : error;
  } finally {
    clearTimeout(timer);
  }
}

/** The same for a task after which the process has nothing left to do. */
export async function measure<Kind extends Task["kind"]>(
  task: Extract<Task, { kind: Kind }>,
  signal: AbortSignal,
): Promise<TaskResults[Kind]> {
  await using child = await startTask<Kind>(task, signal);
  return child.result;
}
