// The parent's side of a program that has a Kv open: one task at a time, one line each way.
import { type ChildProcessByStdio, spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface, type Interface } from "node:readline";
import type { Readable, Writable } from "node:stream";
import { fileURLToPath } from "node:url";
import { KvorumError } from "@kvorum/base";
import { addressesOf, type ClusterRecord } from "@kvorum/cluster";
import type { Rate } from "../closed-loop.ts";
import type { StoreTask } from "../workload/store-task.ts";

const DENO_PROGRAM = fileURLToPath(new URL("../kv-connect/deno-program.ts", import.meta.url));
const CLUSTER_PROGRAM = fileURLToPath(new URL("../workload/cluster-program.ts", import.meta.url));
const ETCD_PROGRAM = fileURLToPath(new URL("../etcd/etcd-program.ts", import.meta.url));
const EMBEDDED_PROGRAM = fileURLToPath(new URL("../embedded/embedded-program.ts", import.meta.url));
/** The error is at the end of a program's output. */
const COMPLAINT_CHARACTERS = 2_000;

/** The database that a Deno program opens by default. */
export interface DenoDatabase {
  /** The URL of a KV Connect server, or a file. */
  readonly path: string;
  /** Required for a URL. */
  readonly accessToken?: string;
}

/** @param deno the path of the Deno executable */
export function startDenoProgram(
  deno: string,
  { path, accessToken = "" }: DenoDatabase,
  signal: AbortSignal,
): ProgramClient {
  const words = ["run", "--unstable-kv", "--allow-all", "--no-lock", "--quiet", DENO_PROGRAM];
  const environment = { DENO_KV_DEFAULT_PATH: path, DENO_KV_ACCESS_TOKEN: accessToken, NO_COLOR: "1" };
  return new ProgramClient(deno, { words, environment, signal });
}

/** On the embedded store in `folder`. */
export function startEmbeddedProgram(folder: string, signal: AbortSignal): ProgramClient {
  return startNodeProgram(EMBEDDED_PROGRAM, folder, signal);
}

/** A client of the cluster, with TLS if the cluster has it. */
export function startClusterProgram({ datacenters, access }: ClusterRecord, signal: AbortSignal): ProgramClient {
  const ca = access?.tls?.ca;
  const addresses = addressesOf(datacenters).map((named) =>
    ca === undefined ? named : named.replace("=", "=kvorums://"),
  );
  const environment = ca === undefined ? {} : { KVORUM_TLS_CA: ca };
  return new ProgramClient(process.execPath, { words: [CLUSTER_PROGRAM, addresses.join()], environment, signal });
}

/** @param url of one node */
export function startEtcdProgram(url: string, signal: AbortSignal): ProgramClient {
  return startNodeProgram(ETCD_PROGRAM, url, signal);
}

/** A compiled program that takes its target as the only argument. */
export function startExecutable(file: string, target: string, signal: AbortSignal): ProgramClient {
  return new ProgramClient(file, { words: [target], environment: {}, signal });
}

function startNodeProgram(program: string, target: string, signal: AbortSignal): ProgramClient {
  return new ProgramClient(process.execPath, { words: [program, target], environment: {}, signal });
}

interface ProgramOptions {
  readonly words: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  readonly signal: AbortSignal;
}

/** A program that holds its database open; disposing of it ends the process. */
export class ProgramClient implements Disposable {
  readonly #process: ChildProcessByStdio<Writable, Readable, Readable>;
  readonly #lines: Interface;
  #complaint = "";

  constructor(file: string, { words, environment, signal }: ProgramOptions) {
    this.#process = spawn(file, words, {
      env: { ...process.env, ...environment },
      stdio: ["pipe", "pipe", "pipe"],
      signal,
      killSignal: "SIGKILL",
    });
    this.#process.on("error", (error) => this.#complain(error.message));
    // A write to an exited program fails; its exit reports the better error.
    this.#process.stdin.on("error", () => {});
    this.#process.stderr.on("data", (text: Buffer) => this.#complain(`${text}`));
    this.#lines = createInterface({ input: this.#process.stdout });
  }

  /** @throws KvorumError internal — the program has exited; includes its error output */
  measure(task: StoreTask): Promise<Rate> {
    return new Promise((resolve, reject) => {
      const onEnd = (): void => {
        reject(new KvorumError("internal", `the benchmark program exited: ${this.#complaint}`));
      };
      this.#lines.once("close", onEnd);
      this.#lines.once("line", (line) => {
        this.#lines.off("close", onEnd);
        resolve(JSON.parse(line) as Rate);
      });
      this.#process.stdin.write(`${JSON.stringify(task)}\n`);
    });
  }

  /** Resolves when the process has exited and released its database. */
  async kill(): Promise<void> {
    const ended = once(this.#process, "exit");
    this.#process.kill("SIGKILL");
    await ended;
  }

  [Symbol.dispose](): void {
    this.#process.kill("SIGKILL");
  }

  #complain(text: string): void {
    this.#complaint = `${this.#complaint}${text}`.slice(-COMPLAINT_CHARACTERS);
  }
}
