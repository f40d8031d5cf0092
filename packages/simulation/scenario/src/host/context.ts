// The async context of a script's code. It tells that code from the runner's, which keeps the real clock and the real stores.
import { AsyncLocalStorage } from "node:async_hooks";
import type { ApplicationClock, ApplicationRandom, RealWorkTracker } from "@kvorum/hook/host";
import type { Task } from "./task.ts";

export interface ScriptContext {
  readonly task: Task;
  readonly environment: ScriptEnvironment;
  /** The application's copy in the region of the task; undefined in a script without an application. */
  readonly copy: Copy | undefined;
}

/** What all code of one script shares, from its import to the end of its run. */
export interface ScriptEnvironment {
  /** Undefined on a real cluster, like the next two. */
  readonly clock: ApplicationClock | undefined;
  readonly random: ApplicationRandom | undefined;
  readonly waits: RealWorkTracker | undefined;
  /** Takes the arguments of Deno.cron. */
  addCronJob(parameters: readonly unknown[]): void;
}

/** One region's copy of the application, as the functions that it calls see it. */
export interface Copy {
  readonly region: string;
  /** The query in the URLs of its modules. */
  readonly query: string;
  readonly isStarting: boolean;
  /** The last that it passed to Deno.serve. Otherwise it sends the request to the first listener of Deno.listen. */
  handler: ((request: Request, info: object) => Response | Promise<Response>) | undefined;
  /** For a promise that never resolves, such as a server's end. It resolves only if the start of the copy waits for it. */
  released(what: string): Promise<void>;
  openChannel(name: string): EventTarget;
}

export const scriptContext: AsyncLocalStorage<ScriptContext | undefined> = new AsyncLocalStorage();

/** Runs `work` as the runner's own code. */
export function outsideScript<T>(work: () => T): T {
  return scriptContext.run(undefined, work);
}
