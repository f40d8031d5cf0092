// An append-only list of JSON values that overflows to a temporary file. In a browser it stays in memory.
import { KvorumError } from "@kvorum/base";
import { SPOOL_CHUNK_CHARS, SPOOL_MEMORY_CHUNKS_MAX } from "../limits.ts";

export class Spool<T> implements Iterable<T> {
  /** Each returns a JSON array. */
  readonly #chunks: (() => string)[] = [];
  #pending: string[] = [];
  #pendingChars = 0;
  #file: number | null = null;
  #fileBytes = 0;
  /** Reported to the reader, because `add` runs inside a client's operation. */
  #failure: KvorumError | null = null;

  add(value: T): void {
    const text = JSON.stringify(value);
    this.#pending.push(text);
    this.#pendingChars += text.length;
    if (this.#pendingChars >= SPOOL_CHUNK_CHARS) {
      this.#flush();
    }
  }

  /** @throws KvorumError disk_full — the temporary file could not be written */
  *[Symbol.iterator](): Iterator<T> {
    this.#flush();
    if (this.#failure !== null) {
      throw this.#failure;
    }
    for (const read of this.#chunks) {
      yield* JSON.parse(read());
    }
  }

  close(): void {
    this.#chunks.length = 0;
    if (this.#file !== null) {
      process.getBuiltinModule("node:fs").closeSync(this.#file);
      this.#file = null;
    }
  }

  #flush(): void {
    const text = `[${this.#pending.join(",")}]`;
    [this.#pending, this.#pendingChars] = [[], 0];
    const staysInMemory =
      this.#chunks.length < SPOOL_MEMORY_CHUNKS_MAX || globalThis.process?.getBuiltinModule === undefined;
    try {
      this.#chunks.push(staysInMemory ? () => text : this.#write(text));
    } catch (cause) {
      const message = `cannot write the run's history to a temporary file (${cause}): free some space or set TMPDIR`;
      this.#failure ??= new KvorumError("disk_full", message, { cause });
    }
  }

  #write(text: string): () => string {
    const fs = process.getBuiltinModule("node:fs");
    if (this.#file === null) {
      const path = `${process.getBuiltinModule("node:os").tmpdir()}/kvorum-${crypto.randomUUID()}`;
      this.#file = fs.openSync(path, "wx+", 0o600);
      fs.unlinkSync(path); // so that a killed run leaves nothing behind
    }
    const [file, position, length] = [this.#file, this.#fileBytes, Buffer.byteLength(text)];
    fs.writeFileSync(file, text);
    this.#fileBytes += length;
    return () => {
      const bytes = Buffer.alloc(length);
      fs.readSync(file, bytes, { position });
      return bytes.toString();
    };
  }
}
