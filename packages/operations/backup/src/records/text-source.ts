// The records of an export's text, checked: header first, end last, and nothing malformed in between.
import { KvorumError } from "@kvorum/base";
import { convertNested } from "@kvorum/keyspace";
import type { SourcedRecord } from "./import-records.ts";
import { parseRecordsLine, type RecordsLine } from "./record-line.ts";
import { readRecords, STREAM_BEGINNING, type StreamPosition } from "./record-reader.ts";

/** An import's position in a text. */
export interface TextPosition extends StreamPosition {
  readonly records: number;
  /** Whether it began with an export's header, and so has an end. */
  readonly hasHeader: boolean;
}

export const TEXT_BEGINNING: TextPosition = { ...STREAM_BEGINNING, records: 0, hasHeader: false };

export interface TextSourceSummary {
  /** Total for the source, including records before the resume position. */
  records: number;
  /** `cut`: it has an export's header but no end marker. */
  form: "whole" | "cut" | "plain";
}

/**
 * @param chunks from that position on
 * @param summary is filled in while the source is read
 * @throws KvorumError invalid_argument — a malformed record, by its line
 */
export async function* textSource(
  chunks: AsyncIterable<Uint8Array>,
  from: TextPosition,
  summary: TextSourceSummary,
): AsyncGenerator<SourcedRecord<TextPosition>> {
  let { hasHeader } = from;
  summary.records = from.records;
  summary.form = hasHeader ? "cut" : "plain";
  for await (const { text, parsed, line, position } of readRecords(chunks, from, parseRecordsLine)) {
    // Whitespace that JSON does not recognize, such as a no-break space.
    if (text.trim() === "") {
      continue;
    }
    const found = parsed ?? parseAt(text, line);
    if (summary.form === "whole" || (found.kind === "header" && (hasHeader || summary.records > 0))) {
      throw refusal(line, summary.form === "whole" ? "comes after the end" : "is a second header");
    }
    if (found.kind === "header") {
      hasHeader = true;
      summary.form = "cut";
    } else if (found.kind === "end") {
      assertCount(line, found.records, summary.records);
      summary.form = "whole";
    } else {
      summary.records += 1;
      const { offset, lines, checksum, isInArray } = position;
      yield {
        record: found.record,
        versionstamp: found.versionstamp,
        position: { offset, lines, checksum, isInArray, records: summary.records, hasHeader },
      };
    }
  }
}

function parseAt(text: string, line: number): RecordsLine {
  try {
    return convertNested(() => parseRecordsLine(text));
  } catch (cause) {
    throw new KvorumError("invalid_argument", `line ${line}: ${KvorumError.from(cause).message}`, { cause });
  }
}

function assertCount(line: number, announced: number, found: number): void {
  if (announced !== found) {
    throw refusal(line, `says that there are ${announced} records, found ${found}`);
  }
}

function refusal(line: number, why: string): KvorumError {
  return new KvorumError("invalid_argument", `line ${line}: it ${why}`);
}
