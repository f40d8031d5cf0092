// The writer of every file that a user names as output. A regular file is written as FILE.partial and renamed when it is complete,
// so a failed command leaves the previous one. `-` is standard output, pipes and devices are written directly, and `.gz` is compressed.
//
// The file is opened at once, so that no work starts without a place for its result. A write error is thrown by `throwIfFailed` and
// `close`: an unhandled error event would end the process.
import {
  accessSync,
  type BigIntStats,
  closeSync,
  constants,
  createWriteStream,
  existsSync,
  openSync,
  readSync,
  realpathSync,
  writeFile,
} from "node:fs";
import { resolve, sep } from "node:path";
import { PassThrough, Writable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { promisify } from "node:util";
import { createGzip, gunzipSync, constants as zlib } from "node:zlib";
import { codeOf, KvorumError } from "@kvorum/base";
import { AtomicFile, OWNER_ONLY_MODE, READABLE_MODE } from "./atomic-file.ts";
import { assertReplaceable, isGzip } from "./file-kind.ts";
import { findStats } from "./find-stats.ts";
import { noSuchPlace, writeFailure } from "./write-failure.ts";

export interface OutputFile {
  readonly stream: Writable;
  /** For writes at a position, in place of `stream`; null unless it is an uncompressed regular file. */
  readonly seekableFd: number | null;
  /** Call after each write to `seekableFd`: flushes at intervals. @throws the errors of node:fs */
  wrote(bytes: number): Promise<void>;
  /** @throws KvorumError disk_full, disk_failed — an earlier write failed */
  throwIfFailed(): void;
  /**
   * Resolves when every byte is flushed and the file has its name.
   * @throws KvorumError disk_full, disk_failed — the previous file is unchanged
   */
  close(): Promise<void>;
  /** Gives up, and leaves the previous file unchanged. Does nothing after `close`. Never rejects. */
  abort(options?: { readonly keepPartial: boolean }): Promise<void>;
}

export interface OutputFileOptions {
  /** The file holds a database's contents: other users must not read it. */
  readonly isPrivate?: boolean;
}

export const STDOUT_PATH = "-";
const STDOUT_NAMES = [STDOUT_PATH, "/dev/stdout", "/dev/fd/1"];
/** Descriptors that the shell opened. One may be a regular file, and must not be replaced. */
const DESCRIPTOR_PATH = /^\/(?:dev\/(?:stderr$|fd\/)|proc\/self\/fd\/)/;
/** Enough of a compressed file to decompress its signature. */
const PEEK_BYTES = 4096;

/** The path for a name on the command line: STDOUT_PATH, or absolute. A trailing slash is kept, as it means a directory. */
export function resolveOutputPath(directory: string, name: string): string {
  if (STDOUT_NAMES.includes(name)) {
    return STDOUT_PATH;
  }
  return resolve(directory, name) + (name.endsWith("/") || name.endsWith(sep) ? sep : "");
}

export function isCompressedPath(path: string): boolean {
  return path.toLowerCase().endsWith(".gz");
}

/** What flag `a` continues: the partial file that an aborted command kept, else the file itself. */
export function resumedPathOf(path: string): string {
  const partial = partialPathOf(existsSync(path) ? realpathSync(path) : path);
  return existsSync(partial) ? partial : path;
}

/**
 * @param flags w: replace a file of the same name; a: append to `resumedPathOf(path)`
 * @throws KvorumError invalid_argument — the file cannot be created, or it is a backup or a database
 */
export function openOutputFile(path: string, flags: "w" | "a", options: OutputFileOptions = {}): OutputFile {
  const { sink, file } = openDestination(path, flags, options);
  const isCompressed = isCompressedPath(path);
  const stream = isCompressed ? createGzip() : new PassThrough();
  const written = pipeline(stream, sink);
  written.catch(() => undefined); // thrown by `close`
  const finish = (): Promise<void> => {
    stream.end();
    return written;
  };
  return {
    stream,
    seekableFd: isCompressed ? null : (file?.fd ?? null),
    wrote: async (bytes) => await file?.wrote(bytes),
    throwIfFailed: () => {
      if (sink.errored !== null) {
        throw writeFailure(path, sink.errored);
      }
    },
    close: async () => {
      try {
        await finish();
        await file?.commit();
      } catch (error) {
        await (flags === "a" ? file?.close() : file?.discard());
        throw writeFailure(path, error);
      }
    },
    abort: async ({ keepPartial } = { keepPartial: false }) => {
      const finished = finish().catch(() => undefined);
      if (file === null) {
        return; // the reader of a pipe may have stalled
      }
      await finished;
      await (keepPartial || flags === "a" ? file.close() : file.discard()).catch(() => undefined);
    },
  };
}

/** @throws as openOutputFile and `close` do, and what `content` throws */
export async function writeOutputFile(
  path: string,
  content: string | AsyncIterable<string>,
  options: OutputFileOptions = {},
): Promise<void> {
  const file = openOutputFile(path, "w", options);
  try {
    for await (const text of typeof content === "string" ? [content] : content) {
      await writeChunk(file, text);
    }
    await file.close();
  } finally {
    await file.abort();
  }
}

/**
 * Writes with backpressure: waits for a slow disk or reader, until `signal` aborts.
 * @throws KvorumError disk_full, disk_failed
 */
export async function writeChunk(
  { stream, throwIfFailed }: OutputFile,
  chunk: string | Uint8Array,
  signal?: AbortSignal,
): Promise<void> {
  throwIfFailed();
  if (!stream.write(chunk) && !stream.destroyed && signal?.aborted !== true) {
    const { promise, resolve: resume } = Promise.withResolvers<void>();
    const onReady = (): void => resume();
    stream.on("drain", onReady).on("close", onReady);
    signal?.addEventListener("abort", onReady);
    await promise;
    stream.off("drain", onReady).off("close", onReady);
    signal?.removeEventListener("abort", onReady);
  }
}

interface Destination {
  readonly sink: Writable;
  /** Null: standard output, a pipe or a device. */
  readonly file: AtomicFile | null;
}

function openDestination(path: string, flags: "w" | "a", { isPrivate = false }: OutputFileOptions): Destination {
  if (path === STDOUT_PATH) {
    return { sink: createStdoutSink(), file: null };
  }
  try {
    const existing = findStats(path);
    if (existing?.isDirectory() === true || path.endsWith(sep)) {
      throw new KvorumError("invalid_argument", `nothing can be written to ${path}: it names a directory, not a file`);
    }
    if (existing !== undefined && (!existing.isFile() || DESCRIPTOR_PATH.test(path))) {
      accessSync(path, constants.W_OK);
      return { sink: createWriteStream(path, { flags: "a" }), file: null };
    }
    const target = existing === undefined ? path : mustBeReplaceable(path);
    const file = new AtomicFile(
      flags === "a"
        ? { path: target, temporaryPath: resumedPathOf(target), mode: null }
        : { path: target, temporaryPath: partialPathOf(target), mode: modeOf(existing, isPrivate) },
    );
    return { sink: createFileSink(file), file };
  } catch (cause) {
    throw cause instanceof KvorumError ? cause : noSuchPlace(path, cause);
  }
}

/** Ending it leaves standard output open. */
function createStdoutSink(): Writable {
  return new Writable({
    write: (chunk: Buffer, _encoding, done) => {
      // A closed pipe (`| head`) interrupts the command, and is not a write error.
      process.stdout.write(chunk, (error) => done(codeOf(error) === "EPIPE" ? null : error));
    },
  });
}

/** Ending or destroying it leaves the descriptor open. */
function createFileSink(file: AtomicFile): Writable {
  return new Writable({
    writev: (chunks, done) => {
      const bytes = Buffer.concat(chunks.map(({ chunk }) => chunk));
      promisify(writeFile)(file.fd, bytes)
        .then(() => file.wrote(bytes.length))
        .then(() => done(), done);
    },
  });
}

/** @returns the real path, so that a symbolic link stays one */
function mustBeReplaceable(path: string): string {
  accessSync(path, constants.W_OK);
  assertReplaceable(readBeginning(path), path);
  return realpathSync(path);
}

function readBeginning(path: string): Uint8Array {
  using opened = new DisposableStack();
  const buffer = Buffer.alloc(PEEK_BYTES);
  const bytes = buffer.subarray(0, readSync(opened.adopt(openSync(path, "r"), closeSync), buffer));
  try {
    return isGzip(bytes) ? gunzipSync(bytes, { finishFlush: zlib.Z_SYNC_FLUSH }) : bytes;
  } catch {
    return bytes; // not gzip after all
  }
}

/** A replaced file keeps its mode, but private data is never open to all users. */
function modeOf(existing: BigIntStats | undefined, isPrivate: boolean): number {
  if (existing === undefined) {
    return isPrivate ? OWNER_ONLY_MODE : READABLE_MODE;
  }
  return Number(existing.mode) & (isPrivate ? 0o770 : 0o777);
}

function partialPathOf(path: string): string {
  return `${path}.partial`;
}
