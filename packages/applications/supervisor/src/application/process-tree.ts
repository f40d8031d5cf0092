// A command with the processes that it starts. Everything in `kvorum dev` that depends on the operating system is here.
import { type ChildProcess, type SpawnOptions, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { setTimeout as delay } from "node:timers/promises";
import { convertProcessSignalToExitCode } from "node:util";
import { KvorumError } from "@kvorum/base";
import { DRAIN_TIMEOUT_MS, STOP_TIMEOUT_MS } from "./limits.ts";

const IS_WINDOWS = process.platform === "win32";
const POLL_INTERVAL_MS = 20;

export class ProcessTree {
  readonly child: ChildProcess;
  /** Of the command itself, as a shell would report it. */
  readonly exitCode: Promise<number>;
  readonly #closed: Promise<unknown>;
  /** Once the group is empty, its id may be reused. */
  #isGone = false;

  /** @throws KvorumError invalid_argument — the program cannot be started */
  static async start(
    args: readonly string[],
    options: Pick<SpawnOptions, "cwd" | "env" | "stdio">,
  ): Promise<ProcessTree> {
    const [program = "", ...rest] = args;
    // On Windows npm installs commands as .cmd files, which only a shell can run. Elsewhere `detached` makes a process group.
    const child = IS_WINDOWS
      ? spawn(args.map(quoteForCmd).join(" "), { ...options, shell: true })
      : spawn(program, rest, { ...options, detached: true });
    const tree = new ProcessTree(child);
    await once(child, "spawn").catch((cause: NodeJS.ErrnoException) => {
      const reason = cause.code === "ENOENT" ? "command not found" : cause.message;
      const remedy = "give the command that starts your application after --, as separate words";
      throw new KvorumError("invalid_argument", `cannot run ${JSON.stringify(program)}: ${reason}`, { cause, remedy });
    });
    return tree;
  }

  private constructor(child: ChildProcess) {
    this.child = child;
    this.#closed = new Promise((resolve) => child.once("close", resolve));
    this.exitCode = new Promise((resolve) => {
      child.once("exit", (code, signal) => resolve(signal ? convertProcessSignalToExitCode(signal) : Number(code)));
    });
  }

  /** As Ctrl-C would, then by force. */
  async stop(): Promise<void> {
    const deadlineAtMs = performance.now() + STOP_TIMEOUT_MS;
    this.#signal("SIGINT");
    while (this.#signal(0) && performance.now() < deadlineAtMs) {
      await delay(POLL_INTERVAL_MS);
    }
    this.kill();
    await Promise.race([this.#closed, delay(DRAIN_TIMEOUT_MS, undefined, { ref: false })]);
  }

  kill(): void {
    this.#signal("SIGKILL");
    this.#isGone = true;
  }

  /** @returns whether a process received it */
  #signal(signal: NodeJS.Signals | 0): boolean {
    const { pid, exitCode } = this.child;
    if (pid === undefined || this.#isGone) {
      return false;
    }
    if (IS_WINDOWS) {
      // The console has passed Ctrl-C on to every process already.
      if (signal === "SIGKILL" && exitCode === null) {
        spawnSync("taskkill", ["/pid", `${pid}`, "/t", "/f"]);
      }
      return exitCode === null;
    }
    try {
      return process.kill(-pid, signal);
    } catch {
      this.#isGone = true;
      return false;
    }
  }
}

function quoteForCmd(word: string): string {
  return /^[\w./\\:=@-]+$/.test(word) ? word : `"${word.replaceAll('"', '""')}"`;
}
