// The parent's side of a benchmark program: one task at a time, one line of JSON each way (serve-tasks.ts).
import { type ChildProcessByStdio, spawn } from "node:child_process";
import { createInterface, type Interface } from "node:readline";
import type { Readable, Writable } from "node:stream";
import { fileURLToPath } from "node:url";
import { isErrorCode, KvorumError, mustExist } from "@kvorum/base";
import { addressesOf, type ClusterRecord } from "@kvorum/launchers";
import type { Rate } from "../closed-loop.ts";
import type { StoreTask } from "../store-task.ts";

const CLUSTER_PROGRAM = fileURLToPath(new URL("../workload/cluster-program.ts", import.meta.url));
const ETCD_PROGRAM = fileURLToPath(new URL("../etcd/etcd-program.ts", import.meta.url));
const EMBEDDED_PROGRAM = fileURLToPath(new URL("../workload/embedded-program.ts", import.meta.url));
/** The error is at the end of a program's output. */
const ERROR_OUTPUT_CHARACTERS_MAX = 2_000;

/** On the embedded store in `directory`. */
export function startEmbeddedProgram(directory: string, signal: AbortSignal): ProgramClient {
  return startNodeProgram(EMBEDDED_PROGRAM, directory, signal);
}

/** A client of the cluster, with TLS if the cluster has it. */
export function startClusterProgram({ datacenters, access }: ClusterRecord, signal: AbortSignal): ProgramClient {
  const ca = access?.tls?.ca;
  const addresses = addressesOf(datacenters).map((named) =>
    ca === undefined ? named : named.replace("=", "=kvorums://"),
  );
  const environment = ca === undefined ? {} : { KVORUM_TLS_CA: ca };
  return new ProgramClient(process.execPath, { args: [CLUSTER_PROGRAM, addresses.join()], environment, signal });
}

/** @param url of one node */
export function startEtcdProgram(url: string, signal: AbortSignal): ProgramClient {
  return startNodeProgram(ETCD_PROGRAM, url, signal);
}

/** etcd's Go client. @param url of one node */
export function startGoProgram(file: string, url: string, signal: AbortSignal): ProgramClient {
  return new ProgramClient(file, { args: ["rates", url], environment: {}, signal });
}

function startNodeProgram(program: string, target: string, signal: AbortSignal): ProgramClient {
  return new ProgramClient(process.execPath, { args: [program, target], environment: {}, signal });
}

interface ProgramOptions {
  readonly args: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  readonly signal: AbortSignal;
}

/** Disposing of a program ends the process. */
export class ProgramClient implements Disposable {
  readonly #process: ChildProcessByStdio<Writable, Readable, Readable>;
  readonly #lines: Interface;
  readonly #closed: Promise<unknown>;
  #errorOutput = "";

  constructor(file: string, { args, environment, signal }: ProgramOptions) {
    this.#process = spawn(file, args, {
      env: { ...process.env, ...environment },
      stdio: ["pipe", "pipe", "pipe"],
      signal,
      killSignal: "SIGKILL",
    });
    this.#process.on("error", (error) => this.#appendErrorOutput(error.message));
    // A write to an exited program fails; its exit reports the better error.
    this.#process.stdin.on("error", () => {});
    this.#process.stderr.on("data", (text: Buffer) => this.#appendErrorOutput(`${text}`));
    this.#closed = new Promise((resolve) => this.#process.once("close", resolve));
    this.#lines = createInterface({ input: this.#process.stdout });
  }

  get pid(): number {
    return mustExist(this.#process.pid, "the pid of a benchmark program");
  }

  measure(task: StoreTask): Promise<Rate> {
    return this.request(task, task.operation);
  }

  /** @throws KvorumError with the program's error code; internal — it has exited, with its error output */
  async request<Result>(task: object, name: string): Promise<Result> {
    const line = await new Promise<string | null>((resolve) => {
      this.#lines.once("line", resolve);
      void this.#closed.then(() => resolve(null));
      this.#process.stdin.write(`${JSON.stringify(task)}\n`);
    });
    if (line === null) {
      throw new KvorumError("internal", `the benchmark program exited: ${this.#errorOutput}`);
    }
    const answer = JSON.parse(line);
    if (answer.error !== undefined) {
      const { code, message } = answer.error;
      throw new KvorumError(isErrorCode(code) ? code : "internal", `measuring ${name} failed: ${message}`);
    }
    return answer;
  }

  /** Resolves when the process has exited and released its database. */
  async kill(): Promise<void> {
    this.#process.kill("SIGKILL");
    await this.#closed;
  }

  [Symbol.dispose](): void {
    this.#process.kill("SIGKILL");
  }

  #appendErrorOutput(text: string): void {
    this.#errorOutput = `${this.#errorOutput}${text}`.slice(-ERROR_OUTPUT_CHARACTERS_MAX);
  }
}
