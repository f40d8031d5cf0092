// Saves import progress for --resume in a small file next to the input, or for a URL in the working directory. A stale position is
// harmless, since writing a record is idempotent.
import { existsSync, readFileSync } from "node:fs";
import { rm } from "node:fs/promises";
import type { StreamPosition } from "@kvorum/backup";
import { crc32Of, KvorumError } from "@kvorum/base";
import { writeJsonAtomic } from "@kvorum/runtime/files";
import { z } from "zod";

/** How often an import saves its position: --resume rewrites the records after it. */
const IMPORT_POSITION_INTERVAL_MS = 500;
const POSITION_VERSION = 1;

/** What an import knows of its target. Versionstamps are in hex. */
const targetSchema = z.object({
  /** The database had no records when the import began. */
  wasEmpty: z.boolean(),
  /** It is an embedded store that nothing had written to, so the import may raise its versionstamps. */
  isNewStore: z.boolean(),
  /** Of the source's versionstamps so far; "" if it has none. */
  highest: z.string(),
  firstCommit: z.string().optional(),
  lastCommit: z.string().optional(),
});

/** Neither the URL nor a token is saved. */
const urlSchema = z.object({
  databaseId: z.string(),
  /** The durations of --expire-in count from it. */
  startedAtMs: z.number().int(),
  expireIn: z.array(z.string()),
  /** The records so far that were given no expiry. */
  permanent: z.number().int(),
});

const positionSchema = z.object({
  version: z.literal(POSITION_VERSION),
  cluster: z.string(),
  database: z.string(),
  records: z.number().int(),
  /** For text input: the UTF-8 position, and whether it has a header. */
  lines: z
    .object({
      offset: z.number().int(),
      lines: z.number().int(),
      checksum: z.number().int(),
      hasHeader: z.boolean(),
      isInArray: z.boolean().default(false),
    })
    .optional(),
  /** Of a Deno file or a URL: the last key, encoded, in hex. */
  after: z.string().optional(),
  /** Absent up to release 0.10.0. */
  target: targetSchema.optional(),
  url: urlSchema.optional(),
});

export type TargetState = z.output<typeof targetSchema>;
export type UrlState = z.output<typeof urlSchema>;
export type ImportPosition = z.output<typeof positionSchema>;

export function createPosition(position: Omit<ImportPosition, "version">): ImportPosition {
  return { version: POSITION_VERSION, ...position };
}

function positionFileOf(input: string): string {
  return `${input}.import-position`;
}

/** @throws KvorumError invalid_argument — there is no saved position, or it is for another cluster or database */
export function mustReadPosition(input: string, target: { cluster: string; database: string }): ImportPosition {
  const file = positionFileOf(input);
  if (!existsSync(file)) {
    throw new KvorumError("invalid_argument", `nothing to resume: there is no ${file}; import without --resume`);
  }
  const position = parsePosition(file);
  if (position.cluster !== target.cluster || position.database !== target.database) {
    const names = `${position.cluster}, database ${JSON.stringify(position.database)}`;
    throw new KvorumError("invalid_argument", `${file} is of an import into ${names}: import without --resume`);
  }
  return position;
}

function parsePosition(file: string): ImportPosition {
  try {
    return positionSchema.parse(JSON.parse(readFileSync(file, "utf8")));
  } catch (cause) {
    throw new KvorumError("invalid_argument", `${file} is unreadable: import without --resume`, {
      cause,
    });
  }
}

/** Periodically rewrites the whole file. If it is not writable, the import continues without it. */
export class PositionWriter {
  readonly #file: string;
  readonly #onFailure: (file: string) => void;
  #latest: ImportPosition | null = null;
  #writtenAtMs = Number.NEGATIVE_INFINITY;
  #hasFailed = false;

  /** @param onFailure is called once, when the file cannot be written */
  constructor(input: string, onFailure: (file: string) => void) {
    this.#file = positionFileOf(input);
    this.#onFailure = onFailure;
  }

  /** Whether the position was saved for --resume. */
  get isKept(): boolean {
    return !this.#hasFailed;
  }

  async note(position: ImportPosition): Promise<void> {
    this.#latest = position;
    if (performance.now() - this.#writtenAtMs >= IMPORT_POSITION_INTERVAL_MS) {
      await this.settle();
    }
  }

  /** Writes the latest position. */
  async settle(): Promise<void> {
    if (this.#latest === null || this.#hasFailed) {
      return;
    }
    try {
      await writeJsonAtomic(this.#file, this.#latest);
      this.#latest = null;
      this.#writtenAtMs = performance.now();
    } catch {
      this.#hasFailed = true;
      this.#onFailure(this.#file);
    }
  }

  /** Removes the file once the import is complete. */
  async remove(): Promise<void> {
    if (existsSync(this.#file)) {
      // Another import of the same input may remove it first.
      await rm(this.#file, { force: true });
    }
  }
}

/**
 * Yields the input after a position, once the preceding bytes are verified to be unchanged.
 * @param input its name, for errors
 * @throws KvorumError invalid_argument — the input has changed
 */
export async function* afterPosition(
  chunks: AsyncIterable<Uint8Array>,
  { offset, checksum }: Pick<StreamPosition, "offset" | "checksum">,
  input: string,
): AsyncGenerator<Uint8Array> {
  let left = offset;
  let found = 0;
  for await (const chunk of chunks) {
    const before = chunk.subarray(0, left);
    found = crc32Of(before, found);
    left -= before.length;
    if (left === 0 && found !== checksum) {
      break;
    }
    yield chunk.subarray(before.length);
  }
  if (left > 0 || found !== checksum) {
    throw new KvorumError("invalid_argument", `${input} has changed since its import began: import without --resume`);
  }
}
