// One copy of the application: its processes, and what its hook has reported.
import { createInterface } from "node:readline";
import type { HookMessage, ListeningMessage, PortTable } from "@kvorum/preload/dev-protocol";
import type { Invocation } from "./invocation.ts";

/** A copy without a server counts as ready this long after its last start-up call: it may be a queue worker. */
const READY_SILENCE_MS = 10_000;
/** The time until ready for a copy that has reported nothing yet: it may be downloading or type-checking its modules. */
const START_SILENCE_MS = 60_000;

import { ProcessTree } from "./process-tree.ts";

export interface CopyOptions {
  readonly region: string;
  readonly invocation: Invocation;
  readonly directory: string;
  readonly port: number;
  /** Whether the variable PORT names that port. */
  readonly setsPort: boolean;
  /** NODE_OPTIONS that load the hook. */
  readonly nodeOptions: string;
  /** The only copy gets the terminal, except for a standard output that is reserved for JSON. */
  readonly output: "terminal" | "stderr" | ((stream: "stdout" | "stderr", line: string) => void);
}

/** These would redirect some handles to another database. */
const UNSET_VARIABLES = ["KVORUM_KV_PATH", "DENO_KV_DEFAULT_PATH", "DENO_KV_PATH_PREFIX", "DENO_SERVE_ADDRESS"];

export class Copy {
  readonly region: string;
  readonly tree: ProcessTree;
  hasOpenedDatabase = false;
  readonly #port: number;
  /** By the port that they named, or else got: a restart replaces the entry. */
  readonly #servers = new Map<number, ListeningMessage>();
  readonly #listening = Promise.withResolvers<string>();
  readonly #silent = Promise.withResolvers<void>();
  #silenceTimer = setTimeout(this.#silent.resolve, START_SILENCE_MS).unref();

  /** @throws KvorumError invalid_argument — the program cannot be started */
  static async start(options: CopyOptions): Promise<Copy> {
    const { invocation, directory, output } = options;
    const tree = await ProcessTree.start(invocation.args, {
      cwd: directory,
      env: environmentOf(options),
      stdio: typeof output === "function" ? "pipe" : [0, output === "terminal" ? 1 : 2, 2],
    });
    for (const name of ["stdout", "stderr"] as const) {
      const input = tree.child[name];
      if (input !== null && typeof output === "function") {
        createInterface({ input, crlfDelay: Number.POSITIVE_INFINITY }).on("line", (line) => output(name, line));
      }
    }
    return new Copy(options, tree);
  }

  private constructor({ region, port }: CopyOptions, tree: ProcessTree) {
    this.region = region;
    this.#port = port;
    this.tree = tree;
  }

  /** Of the server that a browser should open. */
  get url(): string | null {
    const servers = [...this.#servers.values()];
    const forBrowser = servers.filter(({ isForBrowser }) => isForBrowser);
    return (forBrowser.find(({ port }) => port === this.#port) ?? forBrowser[0] ?? servers[0])?.url ?? null;
  }

  get portTable(): PortTable {
    const servers = [...this.#servers.values()];
    return Object.fromEntries(
      servers.flatMap(({ namedPort, port }) => (namedPort === null ? [] : [[namedPort, port]])),
    );
  }

  get listening(): Promise<string> {
    return this.#listening.promise;
  }

  /** It listens, has exited, or has been silent for a while. */
  get ready(): Promise<unknown> {
    return Promise.race([this.listening, this.#silent.promise, this.tree.exitCode]);
  }

  observe(message: HookMessage): void {
    this.hasOpenedDatabase ||= message.kind === "open";
    if (message.kind === "listening") {
      this.#servers.set(message.namedPort ?? message.port, message);
    }
    if (message.kind === "listening" && message.isForBrowser) {
      this.#listening.resolve(message.url);
    } else if (
      message.kind === "open" ||
      message.kind === "listening" ||
      ("origin" in message && message.origin.trigger === "background")
    ) {
      // Calls outside a handler may be the start-up, such as seeding before the server listens.
      clearTimeout(this.#silenceTimer);
      this.#silenceTimer = setTimeout(this.#silent.resolve, READY_SILENCE_MS).unref();
    }
  }
}

function environmentOf({ region, port, setsPort, nodeOptions, invocation }: CopyOptions): NodeJS.ProcessEnv {
  return {
    ...Object.fromEntries(Object.entries(process.env).filter(([name]) => !UNSET_VARIABLES.includes(name))),
    NODE_OPTIONS: [nodeOptions, process.env.NODE_OPTIONS].filter(Boolean).join(" "),
    DENO_REGION: region,
    // An API that reads it would leave the port that the frontend forwards to.
    ...(setsPort && !invocation.hasSeparateFrontend && { PORT: `${port}` }),
    // Wherever the hook is missing, Deno's own openKv then refuses a local database.
    DENO_KV_REQUIRES_DISTRIBUTED_DATABASE: "error",
    ...invocation.environment,
  };
}
