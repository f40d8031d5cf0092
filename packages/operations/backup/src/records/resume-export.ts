// Finds where to resume an interrupted export: after the last complete record of its file.
import { createReadStream } from "node:fs";
import { appendFile, truncate } from "node:fs/promises";
import { isDeepStrictEqual } from "node:util";
import { KvorumError } from "@kvorum/base";
import { parseRecordsLine, type RecordsHeader, type RecordsLine } from "./record-line.ts";
import { readRecords } from "./record-reader.ts";

export interface ExportPosition {
  readonly records: number;
  /** Of the last record; null while there is none. */
  readonly after: Uint8Array | null;
  /** The export is already complete. */
  readonly isWhole: boolean;
}

/**
 * Reads the file and truncates an incomplete last record.
 * @throws KvorumError invalid_argument — not an export, or an export of another database or prefix
 */
export async function resumeExport(file: string, wanted: RecordsHeader): Promise<ExportPosition> {
  let position: ExportPosition = { records: 0, after: null, isWhole: false };
  let wholeBytes = 0;
  for await (const { text, line, isWhole, position: end } of readRecords(createReadStream(file))) {
    if (!isWhole) {
      break;
    }
    const found = parseAt(file, text, line);
    if ((wholeBytes === 0) !== (found.kind === "header")) {
      throw notResumable(file, line);
    }
    if (found.kind === "header") {
      assertSame(file, found.header, wanted);
    } else if (found.kind === "record") {
      position = { ...position, records: position.records + 1, after: found.record.key };
    } else {
      position = { ...position, isWhole: true };
    }
    wholeBytes = end.offset;
  }
  if (wholeBytes === 0) {
    throw new KvorumError("invalid_argument", `${file} has no header: start over without --resume`);
  }
  await truncate(file, wholeBytes);
  await appendFile(file, "\n");
  return position;
}

function parseAt(file: string, text: string, line: number): RecordsLine {
  try {
    return parseRecordsLine(text);
  } catch (cause) {
    throw notResumable(file, line, cause);
  }
}

function notResumable(file: string, line: number, cause?: unknown): KvorumError {
  return new KvorumError("invalid_argument", `${file} is not a resumable export: see its line ${line}`, {
    cause,
  });
}

function assertSame(file: string, found: RecordsHeader, wanted: RecordsHeader): void {
  if (!isDeepStrictEqual(found, wanted)) {
    const described = ({ database, prefix }: RecordsHeader): string =>
      `database ${JSON.stringify(database)}, prefix ${prefix === null ? "none" : `of ${prefix.length} parts`}`;
    throw new KvorumError(
      "invalid_argument",
      `${file} is an export of ${described(found)}; --resume was given with ${described(wanted)}`,
    );
  }
}
