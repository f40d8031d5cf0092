// Starts a worker's helper process, and calls it synchronously, since close() is synchronous.
//
// A pool lets an idle worker sleep in Atomics.wait, where it could serve no client. A worker can also be terminated at any moment, and
// lmdb-js (3.5.6 to 3.5.9) does not survive that: a native call then aborts the process, and a worker inside a write transaction never
// ends. The helper sees only that its connection has closed, and ends as a killed process does.
import { spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { closeSync, existsSync, openSync, readSync, writeSync } from "node:fs";
import type { Socket } from "node:net";
import { basename, dirname } from "node:path";
import { fileURLToPath } from "node:url";
import { deserialize, serialize } from "node:v8";
import { isMainThread } from "node:worker_threads";
import { codeOf, KvorumError } from "@kvorum/base";
import { realTime } from "@kvorum/runtime";
import { HELPER_START_TIMEOUT_MS } from "../limits.ts";
import { HELPER_BOOTSTRAP } from "./helper-bootstrap.ts";
import type { HelperCall } from "./helper-calls.ts";

/** How often the worker tries its helper's named pipe, in ms. */
const HELPER_POLL_INTERVAL_MS = 5;

/** A blocking, duplex connection. */
interface Connection {
  /** Undefined once it is closed. */
  findDescriptor(): number | undefined;
  close(): void;
}

const LENGTH_BYTES = 4;
const NODE_EXECUTABLE = /^node(?:js)?[-\d.]*(?:\.exe)?$/i;
const SHELL = "/bin/sh";

/**
 * Deno terminates a worker only between two tasks. A program that cannot start Node, because it is a single executable or an Electron
 * application or lacks the permission, has to hold the store in its worker.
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

  /** @throws KvorumError disk_failed */
  constructor(program: string) {
    this.#connection = process.platform === "win32" ? startOnNamedPipe() : startOnSocketPair();
    // The program looks for lmdb from this file. In a CommonJS bundle import.meta is empty.
    const filename = import.meta.url === undefined ? __filename : fileURLToPath(import.meta.url);
    this.#exchange({ program, filename, pid: process.pid });
  }

  get hasEnded(): boolean {
    return this.#connection.findDescriptor() === undefined;
  }

  /** @throws KvorumError disk_failed — the helper has ended */
  call(call: HelperCall): unknown {
    return this.#exchange(call);
  }

  /** @returns false if the helper has ended */
  tryCall(call: HelperCall): boolean {
    try {
      this.#exchange(call);
      return true;
    } catch {
      return false;
    }
  }

  #exchange(call: object): unknown {
    try {
      const descriptor = this.#connection.findDescriptor();
      if (descriptor === undefined) {
        throw new Error("its connection is closed");
      }
      const request = serialize(call);
      const message = Buffer.allocUnsafe(LENGTH_BYTES + request.length);
      request.copy(message, message.writeUInt32LE(request.length));
      for (let offset = 0; offset < message.length;) {
        offset += writeSync(descriptor, message, offset);
      }
      return deserialize(readExactly(descriptor, readExactly(descriptor, LENGTH_BYTES).readUInt32LE()));
    } catch (cause) {
      this.#connection.close();
      throw helperFailed("has ended", cause);
    }
  }
}

function readExactly(descriptor: number, sizeBytes: number): Buffer {
  const buffer = Buffer.allocUnsafe(sizeBytes);
  for (let filled = 0; filled < sizeBytes;) {
    try {
      const count = readSync(descriptor, buffer, filled, sizeBytes - filled, null);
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
  return buffer;
}

function startOnSocketPair(): Connection {
  const words = argumentsOf("");
  // A terminated worker cannot reap its child, which would remain a zombie. The shell ends at once and leaves the helper to init.
  const [program, ...rest] = existsSync(SHELL)
    ? [SHELL, "-c", '"$0" "$@" &', process.execPath, ...words]
    : [process.execPath, ...words];
  // Detached, so that the signals of a terminal do not reach it. Its warnings, as of a repair, go to the program's stderr.
  const child = spawn(program, rest, {
    ...spawnOptions(),
    detached: true,
    stdio: ["ignore", "ignore", "inherit", "pipe"],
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
function startOnNamedPipe(): Connection {
  const name = `\\\\.\\pipe\\kvorum-store-${randomUUID()}`;
  const child = spawn(process.execPath, argumentsOf(name), {
    ...spawnOptions(),
    stdio: ["ignore", "ignore", "inherit"],
  });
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

function argumentsOf(pipeName: string): readonly string[] {
  return ["--input-type=commonjs", "--eval", HELPER_BOOTSTRAP, pipeName, String(HELPER_START_TIMEOUT_MS)];
}

/** The program's preloads must not run in the helper, except under Yarn PnP, where they resolve lmdb-js. */
function spawnOptions(): { readonly cwd: string; readonly env: NodeJS.ProcessEnv; readonly windowsHide: true } {
  const env = "pnp" in process.versions ? process.env : { ...process.env, NODE_OPTIONS: "" };
  return { cwd: dirname(process.execPath), env, windowsHide: true };
}

function helperFailed(found: string, cause?: unknown): KvorumError {
  return new KvorumError(
    "disk_failed",
    `the process that holds stores for this worker thread (kvorum-store) ${found}`,
    {
      cause,
      remedy: "check the limits on memory and processes, and try again",
    },
  );
}
