// A Node worker never loads lmdb-js. A helper process runs it, and the worker calls that process synchronously.
//
// A worker can be terminated at any moment, and lmdb-js (3.5.6 to 3.5.9) does not survive that. Once the termination has begun, Node
// refuses to set properties, and a native call that tries it aborts the process: loading, opening, a new cursor, statistics. A worker
// that is inside a write transaction never ends, since its clean-up waits for a mutex that it holds itself. A nested worker would be
// terminated with its parent. The helper sees only that its connection has closed, and ends as a killed process does.
import { spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { closeSync, existsSync, openSync, readSync, writeSync } from "node:fs";
import type { Socket } from "node:net";
import { basename, dirname } from "node:path";
import { deserialize, serialize } from "node:v8";
import { isMainThread } from "node:worker_threads";
import { codeOf, KvorumError } from "@kvorum/base";
import { realTime } from "@kvorum/runtime";
import { HELPER_IDLE_MS, HELPER_POLL_INTERVAL_MS, HELPER_START_TIMEOUT_MS } from "../../limits.ts";
import { findLmdbModule, lmdbUnavailable } from "../load-lmdb.ts";
import { HELPER_PROGRAM } from "./helper-program.ts";

/** The id of an environment, the name of a function of the helper's program, and its arguments. */
export type Call = readonly [environment: number, name: string, ...values: unknown[]];

interface Answer {
  readonly result?: unknown;
  readonly error?: { readonly message: string; readonly code: unknown };
}

/** A blocking, duplex connection. */
interface Connection {
  /** Undefined once it is closed. */
  findDescriptor(): number | undefined;
  close(): void;
}

const LENGTH_BYTES = 4;
const READ_BYTES = 64 * 1024;
const NODE_EXECUTABLE = /^node(?:js)?[-\d.]*(?:\.exe)?$/i;
const SHELL = "/bin/sh";

let current: HelperProcess | undefined;

/**
 * Deno terminates a worker only between two tasks. A program that cannot start Node, because it is a single executable or an Electron
 * application or lacks the permission, has to run lmdb-js in its worker.
 */
export function needsHelper(): boolean {
  return (
    !isMainThread &&
    !("deno" in process.versions || "bun" in process.versions) &&
    NODE_EXECUTABLE.test(basename(process.execPath)) &&
    (process.permission?.has("child") ?? true)
  );
}

export class HelperProcess {
  readonly #connection: Connection;
  readonly #readBuffer = Buffer.allocUnsafeSlow(READ_BYTES);
  #deferred: Call[] = [];
  #users = 0;
  #idleTimer: NodeJS.Timeout | undefined;

  /** The running helper of this thread, or a new one. The caller releases it. @throws KvorumError invalid_config — lmdb is missing */
  static acquire(): HelperProcess {
    if (current === undefined || current.hasEnded) {
      current = new HelperProcess();
    }
    realTime.clearTimeout(current.#idleTimer);
    current.#users += 1;
    return current;
  }

  private constructor() {
    const lmdbPath = findLmdbModule();
    this.#connection = process.platform === "win32" ? startOnNamedPipe(lmdbPath) : startOnSocketPair(lmdbPath);
    try {
      this.call([0, "load"]);
    } catch (error) {
      this.#connection.close();
      throw error instanceof KvorumError ? error : lmdbUnavailable(error);
    }
  }

  get hasEnded(): boolean {
    return this.#connection.findDescriptor() === undefined;
  }

  /** It stays for a moment after its last user, for a program that opens a store for each request. */
  release(): void {
    this.#users -= 1;
    if (this.#users === 0) {
      this.#idleTimer = realTime.setTimeout(() => this.#connection.close(), HELPER_IDLE_MS).unref();
    }
  }

  /** Sends the call with the next one that needs an answer. Its bytes must not change until then. */
  defer(call: Call): void {
    this.#deferred.push(call);
  }

  /** @throws the error of lmdb-js, with its code; KvorumError disk_failed — the helper has ended */
  call(call: Call): unknown {
    const request = serialize([...this.#deferred, call]);
    this.#deferred = [];
    let answer: Answer;
    try {
      answer = deserialize(this.#exchange(request));
    } catch (cause) {
      this.#connection.close();
      throw helperFailed("has ended", cause);
    }
    if (answer.error !== undefined) {
      throw Object.assign(new Error(answer.error.message), { code: answer.error.code });
    }
    return answer.result;
  }

  #exchange(request: Buffer): Buffer {
    const descriptor = this.#connection.findDescriptor();
    if (descriptor === undefined) {
      throw new Error("its connection is closed");
    }
    const message = Buffer.allocUnsafe(LENGTH_BYTES + request.length);
    request.copy(message, message.writeUInt32LE(request.length));
    for (let offset = 0; offset < message.length; ) {
      offset += writeSync(descriptor, message, offset);
    }
    const filled = readAtLeast(descriptor, this.#readBuffer, { offset: 0, end: LENGTH_BYTES });
    // A new buffer, because the result refers to it.
    const answer = Buffer.allocUnsafe(this.#readBuffer.readUInt32LE());
    const offset = this.#readBuffer.copy(answer, 0, LENGTH_BYTES, filled);
    readAtLeast(descriptor, answer, { offset, end: answer.length });
    return answer;
  }
}

/** @returns the offset after the last byte that was read */
function readAtLeast(descriptor: number, buffer: Buffer, { offset, end }: { offset: number; end: number }): number {
  let filled = offset;
  while (filled < end) {
    try {
      const count = readSync(descriptor, buffer, filled, buffer.length - filled, null);
      if (count === 0) {
        throw new Error("its connection is closed");
      }
      filled += count;
    } catch (error) {
      if (codeOf(error) !== "EINTR") {
        throw error;
      }
    }
  }
  return filled;
}

function startOnSocketPair(lmdbPath: string): Connection {
  const words = argumentsOf(lmdbPath, "");
  // A terminated worker cannot reap its child, which would remain a zombie. The shell ends at once and leaves the helper to init.
  const [program, ...rest] = existsSync(SHELL)
    ? [SHELL, "-c", '"$0" "$@" &', process.execPath, ...words]
    : [process.execPath, ...words];
  // Detached, so that the signals of a terminal do not reach it.
  const child = spawn(program, rest, {
    ...spawnOptions(),
    detached: true,
    stdio: ["ignore", "ignore", "ignore", "pipe"],
  });
  child.on("error", () => undefined).unref();
  const socket = child.stdio?.[3] as Socket | undefined;
  if (child.pid === undefined || socket === undefined) {
    throw helperFailed("could not be started");
  }
  socket.on("error", () => undefined).unref();
  // Node has no public way to use a child's pipe synchronously.
  const findHandle = (): { fd: number; setBlocking(isBlocking: boolean): void } | null =>
    Reflect.get(socket, "_handle");
  findHandle()?.setBlocking(true);
  return { findDescriptor: () => (socket.destroyed ? undefined : findHandle()?.fd), close: () => socket.destroy() };
}

/** On Windows a child's pipe has no descriptor, but a named pipe can be opened as a file. */
function startOnNamedPipe(lmdbPath: string): Connection {
  const name = `\\\\.\\pipe\\kvorum-lmdb-${randomUUID()}`;
  const child = spawn(process.execPath, argumentsOf(lmdbPath, name), { ...spawnOptions(), stdio: "ignore" });
  child.on("error", () => undefined).unref();
  const deadlineMs = realTime.nowMs() + HELPER_START_TIMEOUT_MS;
  let descriptor: number | undefined;
  while (descriptor === undefined) {
    try {
      descriptor = openSync(name, "r+");
    } catch (error) {
      if (child.pid === undefined || realTime.nowMs() > deadlineMs) {
        throw helperFailed("could not be started", error);
      }
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, HELPER_POLL_INTERVAL_MS);
    }
  }
  const close = (): void => {
    if (descriptor !== undefined) {
      closeSync(descriptor);
      descriptor = undefined;
    }
  };
  return { findDescriptor: () => descriptor, close };
}

function argumentsOf(lmdbPath: string, pipeName: string): readonly string[] {
  return ["--input-type=commonjs", "--eval", HELPER_PROGRAM, lmdbPath, pipeName, String(HELPER_START_TIMEOUT_MS)];
}

/** The program's preloads must not run in the helper, except under Yarn PnP, where they resolve lmdb-js. */
function spawnOptions(): { readonly cwd: string; readonly env: NodeJS.ProcessEnv; readonly windowsHide: true } {
  const env = "pnp" in process.versions ? process.env : { ...process.env, NODE_OPTIONS: "" };
  return { cwd: dirname(process.execPath), env, windowsHide: true };
}

function helperFailed(found: string, cause?: unknown): KvorumError {
  return new KvorumError("disk_failed", `the process that runs LMDB for this worker thread (kvorum-lmdb) ${found}`, {
    cause,
    remedy: "check the limits on memory and processes, then close the store and open it again",
  });
}
