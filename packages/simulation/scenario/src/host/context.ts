// The async context of a script's code. It tells that code from the runner's, which keeps the real clock and the real stores.
import { AsyncLocalStorage } from "node:async_hooks";
import type { ApplicationClock, ApplicationRandom, RealWorkTracker, Store } from "@kvorum/hook/host";
import type { DescribedException } from "./describe-exception.ts";
import type { Task } from "./task.ts";
import type { TaskRequests } from "./task-requests.ts";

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
  /** Whether it imported the script. Otherwise a program passed its own functions to the runner. */
  readonly hasImported: boolean;
  readonly stores: { open(store: Store, name: string, copy: Copy | undefined, isApplication: () => boolean): string };
  /** Those of the tasks that have none of their own, such as the play. */
  readonly otherRequests: TaskRequests;
  /** Takes the arguments of Deno.cron. */
  addCronJob(parameters: readonly unknown[]): void;
}

/** One region's copy of the application, as the functions that it calls see it. */
export interface Copy {
  readonly region: string;
  /** The query in the URLs of its modules. */
  readonly query: string;
  /** @param port 0: any. @returns the port that it got */
  listen(port: number, server: MemoryServer): { readonly port: number; readonly close: () => void };
  /** For a promise that never resolves, such as a server's end. It resolves only if the start of the copy waits for it. */
  released(what: string): Promise<void>;
  openChannel(name: string): EventTarget;
}

/** A server of a copy. It rejects if the connection breaks before the response. */
export type MemoryServer = (exchange: Exchange) => Promise<Response>;

/** One request of app.fetch, as a server gets it. */
export interface Exchange {
  readonly request: Request;
  /** The bytes of the request's body. */
  readonly body: Uint8Array | null;
  /** Resolves when the client has the whole response, or has left. */
  readonly completed: Promise<void>;
  /** For what the handler threw, if the server answers nevertheless. */
  readonly onException: (exception: DescribedException) => void;
}

export const scriptContext: AsyncLocalStorage<ScriptContext | undefined> = new AsyncLocalStorage();

/** Runs `work` as the runner's own code. */
export function outsideScript<T>(work: () => T): T {
  return scriptContext.run(undefined, work);
}
