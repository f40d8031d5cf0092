// Import inputs (a text file, a pipe, or a Deno KV SQLite file), and their resume state.
import { createReadStream, statSync } from "node:fs";
import type { Readable } from "node:stream";
import type { SourcedRecord } from "@kvorum/backup";
import {
  type DenoPosition,
  denoSource,
  TEXT_BEGINNING,
  type TextPosition,
  type TextSourceSummary,
  textSource,
} from "@kvorum/backup";
import { KvorumError } from "@kvorum/base";
import { readUtf8 } from "../../input/read-utf8.ts";
import { IMPORT_CHUNK_BYTES } from "../../limits.ts";
import { afterPosition, createPosition, type ImportPosition, PositionWriter } from "./import-position.ts";

export interface ImportInput<Position extends { readonly records: number }> {
  readonly name: string;
  readonly records: AsyncIterable<SourcedRecord<Position>>;
  /** Null if the input cannot be reread. */
  readonly memory: ImportMemory<Position> | null;
  /** The fraction read so far; null while unknown. */
  readonly fractionRead: () => number | null;
  /** Of what was read so far. `plain` for anything but an export. */
  readonly form: () => TextSourceSummary["form"];
}

/** Import progress, saved for --resume. */
export interface ImportMemory<Position> {
  readonly writer: PositionWriter;
  readonly positionAt: (position: Position) => ImportPosition;
}

/** A resumable file import. */
export interface FileImport {
  /** Absolute path. */
  readonly file: string;
  readonly target: { readonly cluster: string; readonly database: string };
  /** Of the earlier import that is resumed; null for a new one. */
  readonly saved: ImportPosition | null;
  /** Called once if progress cannot be saved. */
  readonly onForgotten: (positionFile: string) => void;
}

/** @throws KvorumError invalid_argument — the position is of a Deno file */
export function fileInput(options: FileImport, signal: AbortSignal): ImportInput<TextPosition> {
  const { file, target, saved } = options;
  const from = saved === null ? TEXT_BEGINNING : mustBeginAt(file, saved);
  const { size } = statSync(file);
  const stream = createReadStream(file, { signal, highWaterMark: IMPORT_CHUNK_BYTES });
  return {
    ...textInput(file, stream, from),
    memory: {
      writer: new PositionWriter(file, options.onForgotten),
      positionAt: ({ records, ...lines }) => createPosition({ ...target, records, lines }),
    },
    fractionRead: () => stream.bytesRead / size,
  };
}

function mustBeginAt(file: string, { lines, records }: ImportPosition): TextPosition {
  if (lines === undefined) {
    throw new KvorumError("invalid_argument", `${file} was imported with --from-deno before: import without --resume`);
  }
  return { ...lines, records };
}

/** @param stream standard input, or a named pipe */
export function pipeInput(name: string, stream: Readable, signal: AbortSignal): ImportInput<TextPosition> {
  signal.addEventListener("abort", () => stream.destroy(), { once: true });
  return { ...textInput(name, stream, TEXT_BEGINNING), memory: null, fractionRead: () => null };
}

function textInput(name: string, stream: Readable, from: TextPosition) {
  const summary: TextSourceSummary = { records: 0, form: "plain" };
  const chunks = afterPosition(readUtf8(stream, name), from, name);
  return { name, records: textSource(chunks, from, summary), form: () => summary.form };
}

export function denoInput({ file, target, saved, onForgotten }: FileImport): ImportInput<DenoPosition> {
  const from = saved?.after === undefined ? null : { after: saved.after, records: saved.records };
  return {
    name: file,
    records: denoSource(file, from),
    memory: {
      writer: new PositionWriter(file, onForgotten),
      positionAt: (position) => createPosition({ ...target, ...position }),
    },
    fractionRead: () => null,
    form: () => "plain",
  };
}
