// Reads a text stream as UTF-8. It may be gzip-compressed, or UTF-16 with a byte-order mark.
import { pipeline } from "node:stream";
import { createGunzip } from "node:zlib";
import { getBOMEncoding, KvorumError } from "@kvorum/base";
import { assertText, FILE_BEGINNING_BYTES, isGzip } from "@kvorum/runtime/files";

type Chunks = AsyncGenerator<Uint8Array>;

const BYTE_ORDER_MARK = Buffer.from("\uFEFF");

/**
 * Strips the byte-order mark, and reads lazily.
 * @param name of the source, for errors
 * @throws KvorumError invalid_argument — not text, or corrupt gzip data
 */
export async function* readUtf8(source: AsyncIterable<Uint8Array>, name: string): Chunks {
  const rest = chunksOf(source);
  const beginning = await readPrefix(rest);
  assertText(beginning, name);
  const encoding = getBOMEncoding(beginning) ?? "utf-8";
  if (isGzip(beginning)) {
    yield* readUtf8(unpack(joined(beginning, rest), name), name);
  } else if (encoding === "utf-8") {
    yield beginning.subarray(beginning.indexOf(BYTE_ORDER_MARK) === 0 ? BYTE_ORDER_MARK.length : 0);
    yield* rest;
  } else {
    for await (const text of decode(joined(beginning, rest), encoding, name)) {
      yield Buffer.from(text);
    }
  }
}

/** Yields each line as soon as it is complete, without its terminator. Reads and throws as `readUtf8` does. */
export async function* readUtf8Lines(source: AsyncIterable<Uint8Array>, name: string): AsyncGenerator<string> {
  let last = "";
  for await (const text of decode(readUtf8(source, name), "utf-8", name)) {
    const lines = `${last}${text}`.split(/\r?\n/);
    last = lines.pop() ?? "";
    yield* lines;
  }
  if (last !== "") {
    yield last;
  }
}

async function* chunksOf(source: AsyncIterable<Uint8Array>): Chunks {
  yield* source;
}

async function* joined(beginning: Uint8Array, rest: Chunks): Chunks {
  yield beginning;
  yield* rest;
}

const NEWLINE = 0x0a;

/** Reads enough to detect the format. One line suffices: the writer may wait for a response before sending more. */
async function readPrefix(chunks: Chunks): Promise<Buffer> {
  let taken = Buffer.alloc(0);
  while (taken.length < FILE_BEGINNING_BYTES && !taken.includes(NEWLINE)) {
    const next = await chunks.next();
    if (next.done) {
      break;
    }
    taken = Buffer.concat([taken, next.value]);
  }
  return taken;
}

async function* unpack(chunks: Chunks, name: string): Chunks {
  try {
    // Errors reach the reader of the stream, so the callback ignores them.
    yield* pipeline(chunks, createGunzip(), () => undefined);
  } catch (cause) {
    throw new KvorumError("invalid_argument", `${name} cannot be decompressed: it is truncated or corrupt`, { cause });
  }
}

async function* decode(chunks: Chunks, encoding: string, name: string): AsyncGenerator<string> {
  const decoder = new TextDecoder(encoding, { fatal: true });
  const textOf = (chunk?: Uint8Array): string => {
    try {
      return decoder.decode(chunk, { stream: chunk !== undefined });
    } catch (cause) {
      throw new KvorumError("invalid_argument", `${name}: not UTF-8; save the file as UTF-8`, { cause });
    }
  };
  for await (const chunk of chunks) {
    yield textOf(chunk);
  }
  yield textOf();
}
