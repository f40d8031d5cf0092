// Decodes a text file: UTF-8 or UTF-16, with or without a byte-order mark, with any line endings. An ambiguous encoding
// is reported, not guessed: a wrong guess would silently corrupt names and keys.
import { KvorumError } from "./errors.ts";

export type TextEncoding = "utf-8" | "utf-16le" | "utf-16be";

const NEWLINE = 0x0a;
const ASCII_END = 0x80;

/** Detects by the byte-order mark, or by a zero byte next to the first character. Defaults to UTF-8. */
export function detectEncoding(beginning: Uint8Array): TextEncoding {
  const [first = 0, second = 0] = beginning;
  if ((first === 0xff && second === 0xfe) || (isLetter(first) && second === 0 && beginning.length > 1)) {
    return "utf-16le";
  }
  return (first === 0xfe && second === 0xff) || (first === 0 && isLetter(second)) ? "utf-16be" : "utf-8";
}

function isLetter(byte: number): boolean {
  return byte === 0x09 || byte === NEWLINE || byte === 0x0d || (byte >= 0x20 && byte < 0x7f);
}

/**
 * Returns the text without a byte-order mark and with \n line endings.
 * @param fileName precedes the line number in errors
 * @throws KvorumError invalid_config — the input is binary, or its encoding is ambiguous
 */
export function decodeText(bytes: Uint8Array, fileName: string): string {
  const encoding = detectEncoding(bytes);
  try {
    const text = new TextDecoder(encoding, { fatal: true }).decode(bytes);
    if (!text.includes("\0")) {
      return text.replace(/\r\n?/g, "\n");
    }
  } catch {
    // The cause is determined below.
  }
  const foreign = encoding === "utf-8" ? findForeignLine(bytes) : undefined;
  const { line, problem } = foreign ?? { line: 1, problem: "it starts like UTF-16 but is not valid UTF-16" };
  throw new KvorumError("invalid_config", `${fileName}:${line}:1: ${problem}`);
}

export interface ForeignLine {
  /** 1-based. */
  readonly line: number;
  readonly problem: string;
}

/** The first line that is not valid UTF-8 text, or undefined if there is none. */
export function findForeignLine(bytes: Uint8Array): ForeignLine | undefined {
  if (bytes.includes(0)) {
    return { line: 1 + count(bytes.subarray(0, bytes.indexOf(0)), NEWLINE), problem: "a zero byte: this is not text" };
  }
  for (let line = 1, start = 0; start < bytes.length; line++) {
    const end = bytes.indexOf(NEWLINE, start);
    const lineBytes = bytes.subarray(start, end === -1 ? bytes.length : end);
    if (!isUtf8(lineBytes)) {
      return { line, problem: `not UTF-8; ${guessAt(lineBytes)}; save the file as UTF-8` };
    }
    start += lineBytes.length + 1;
  }
  return undefined;
}

function count(bytes: Uint8Array, wanted: number): number {
  return bytes.reduce((sum, byte) => sum + (byte === wanted ? 1 : 0), 0);
}

function isUtf8(bytes: Uint8Array): boolean {
  try {
    new TextDecoder("utf-8", { fatal: true }).decode(bytes);
    return true;
  } catch {
    return false;
  }
}

/** Letters shown on either side of the first one that is not ASCII. */
const CONTEXT_LETTERS = 24;

/**
 * Decodes with the legacy encoding of Windows editors, so that the user can see whether that is the file's encoding.
 */
function guessAt(lineBytes: Uint8Array): string {
  const at = lineBytes.findIndex((byte) => byte >= ASCII_END);
  const around = lineBytes.subarray(Math.max(0, at - CONTEXT_LETTERS), at + CONTEXT_LETTERS);
  return `as Windows-1252 (Latin-1) it reads: ${new TextDecoder("windows-1252").decode(around).trim()}`;
}
