// Reads user-supplied text, which may be gzip-compressed, from a file or a pipe such as /dev/stdin.
import { closeSync, openSync, readSync } from "node:fs";
import { gunzipSync } from "node:zlib";
import { codeOf, decodeText, KvorumError } from "@kvorum/base";
import { assertText, isGzip } from "./file-kind.ts";

/** Size limit of a hand-written file: the two million characters allowed for YAML (@kvorum/wan), also in UTF-16. */
export const TEXT_FILE_BYTES_MAX = 4 * 1024 * 1024;

/** Names that systems and shells have for standard input. */
export const STDIN_PATHS: readonly string[] = ["/dev/stdin", "/dev/fd/0"];

/**
 * Returns the text with \n line endings.
 * @param path absolute
 * @param name of the file in errors
 * @throws KvorumError invalid_argument — unreadable, larger than `bytesMax`, or a file of another type
 * @throws KvorumError invalid_config — neither UTF-8 nor UTF-16 with a byte-order mark
 */
export function readTextFile(path: string, name: string, bytesMax: number = TEXT_FILE_BYTES_MAX): string {
  const bytes = readBytes(path, name, bytesMax);
  assertText(bytes, name);
  return decodeText(isGzip(bytes) ? unpack(bytes, name, bytesMax) : bytes, name);
}

const PIECE_BYTES = 64 * 1024;

/** Reads in chunks: a pipe's size is not known in advance. */
function readBytes(path: string, name: string, bytesMax: number): Uint8Array {
  let descriptor: number | undefined;
  try {
    descriptor = open(path);
    const pieces: Uint8Array[] = [];
    for (let bytes = 0; bytes <= bytesMax;) {
      const piece = Buffer.allocUnsafe(PIECE_BYTES);
      const found = readSync(descriptor, piece);
      if (found === 0) {
        return Buffer.concat(pieces);
      }
      pieces.push(piece.subarray(0, found));
      bytes += found;
    }
  } catch (cause) {
    throw new KvorumError("invalid_argument", reasonOf(name, cause), { cause });
  } finally {
    if (descriptor !== undefined) {
      closeSync(descriptor);
    }
  }
  throw tooLong(name, bytesMax);
}

const STDIN_DESCRIPTOR = 0;

/** A child process's standard input may be a socket, which is already open and cannot be opened by path. */
function open(path: string): number {
  try {
    return openSync(path, "r");
  } catch (error) {
    if (codeOf(error) === "ENXIO" && STDIN_PATHS.includes(path)) {
      return STDIN_DESCRIPTOR;
    }
    throw error;
  }
}

function unpack(bytes: Uint8Array, name: string, bytesMax: number): Uint8Array {
  try {
    return gunzipSync(bytes, { maxOutputLength: bytesMax });
  } catch (cause) {
    const isTooLong = codeOf(cause) === "ERR_BUFFER_TOO_LARGE";
    throw isTooLong
      ? tooLong(name, bytesMax)
      : new KvorumError("invalid_argument", `${name} cannot be decompressed: it is truncated or corrupt`, { cause });
  }
}

function tooLong(name: string, bytesMax: number): KvorumError {
  return new KvorumError("invalid_argument", `${name} exceeds the limit of ${bytesMax} bytes`);
}

function reasonOf(name: string, cause: unknown): string {
  switch (codeOf(cause)) {
    case "ENOENT":
      return `there is no file ${name}`;
    case "EISDIR":
      return `${name} is a directory`;
    default:
      return `${name} cannot be read`;
  }
}
