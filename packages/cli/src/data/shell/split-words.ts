// Splits a shell line into words. Whitespace separates words, except within a value: `set [ 'user', 1 ] Set(1) { 2 }` has three.
// Single quotes around a word, as other shells require, are removed unless the word is a string value.
import { KvorumError } from "@kvorum/base";
import { isQuotedValue, STRING_OR_REGEXP } from "@kvorum/sdk/value-text";

const OPENING = "[{(";
const CLOSING = "]})";
const LITERAL = new RegExp(STRING_OR_REGEXP, "y");
/** The beginnings of values that have a blank outside of any bracket. */
const TYPE_NAME =
  /new (?=[A-Z][\w.]+\()|(?:\w+\(\d+\)|KvU64 \[Deno\.KvU64\]|Deno\.KvU64|ArrayBuffer|DataView) (?=[[{])|Invalid (?=Date)|<ref \*\d+> /y;
/** Every argument of these commands is a key, a value, a versionstamp or the name of a step. */
const COMMANDS_WITH_VALUES = ["set", "enqueue", "atomic"];

/** @throws KvorumError invalid_argument — a quote or bracket that is not closed */
export function splitWords(line: string): readonly string[] {
  const words: string[] = [];
  for (let at = skipBlanks(line, 0); at < line.length;) {
    const end = endOfWord(line, at);
    if (end === null) {
      throw new KvorumError("invalid_argument", `a quote or bracket is not closed in: ${line.slice(at)}`);
    }
    const word = line.slice(at, end);
    const isString = isValueNext(words) && !isQuotedValue(word);
    words.push(/^'.*'$/s.test(word) && !isString ? word.slice(1, -1) : word);
    at = skipBlanks(line, end);
  }
  return words;
}

/** Whether `text` stops inside a value that is spread over lines, as `get` prints a large one. */
export function isUnfinished(text: string): boolean {
  if (!/^.*[[{,][ \t]*(?:\n|$)/.test(text)) {
    return false;
  }
  let at: number | null = 0;
  while (at !== null && at < text.length) {
    at = endOfWord(text, skipBlanks(text, at));
  }
  return at === null;
}

function isValueNext(before: readonly string[]): boolean {
  const isOptionValue = /^--(?!json$)[^=]+$/.test(before.at(-1) ?? "");
  return COMMANDS_WITH_VALUES.includes(before[0] ?? "") && !isOptionValue && before.at(-2) !== "check";
}

function skipBlanks(line: string, from: number): number {
  let at = from;
  while (isBlank(line[at])) {
    at += 1;
  }
  return at;
}

function isBlank(character: string | undefined): boolean {
  return character === " " || character === "\t" || character === "\n";
}

/** Null: a quote or bracket is not closed. */
function endOfWord(line: string, start: number): number | null {
  let depth = 0;
  let at = endOfMatch(TYPE_NAME, line, start) ?? start;
  while (at < line.length && (depth > 0 || !isBlank(line[at]))) {
    const character = line[at] ?? "";
    // An apostrophe or a slash within a plain word is an ordinary character.
    const mayBeLiteral = character === '"' || depth > 0 || at === start;
    const end = mayBeLiteral ? endOfMatch(LITERAL, line, at) : null;
    if (end === null && mayBeLiteral && "\"'`".includes(character)) {
      return null;
    }
    depth += Number(OPENING.includes(character)) - Number(CLOSING.includes(character));
    at = end ?? at + 1;
  }
  return depth > 0 ? null : at;
}

function endOfMatch(sticky: RegExp, line: string, at: number): number | null {
  sticky.lastIndex = at;
  return sticky.test(line) ? sticky.lastIndex : null;
}
