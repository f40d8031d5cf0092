// JSON.parse, without what it changes in silence: a whole number that a double cannot hold is rounded, and of two members of one
// name the first is dropped. Ids of 64 bits and files edited by hand have both.
import { KvorumError } from "@kvorum/base";
import type { Json } from "./json-form.ts";

/** A number of more digits than every double holds. What only looks like one, in a text, costs time and nothing else. */
const LONG_INTEGER = /(?:^|[\s[{:,])-?\d{16}/;

/**
 * @throws SyntaxError — no JSON
 * @throws KvorumError invalid_argument — JSON.parse would have changed a number or dropped a member
 */
export function parseJson(text: string): Json {
  const document: Json = LONG_INTEGER.test(text) ? parseExactly(text) : JSON.parse(text);
  const repeated = findRepeatedName(text);
  if (repeated !== undefined) {
    throw new KvorumError("invalid_argument", `one object has ${repeated} twice: only one of them could be kept`);
  }
  return document;
}

/** With what JSON.parse tells its reviver since V8 11.4, and TypeScript's library does not know yet. */
type Reviver = (name: string, value: Json, context: { readonly source?: string }) => Json;

function parseExactly(text: string): Json {
  const keepNumber: Reviver = (_name, value, { source = "" }) => {
    if (typeof value === "number" && !isHeld(source, value)) {
      const wayOut = `write {"$bigint":"${source}"}, or "${source}" as a text`;
      throw new KvorumError("invalid_argument", `${source} is more than a number holds exactly: ${wayOut}`);
    }
    return value;
  };
  return JSON.parse(text, keepNumber as (name: string, value: Json) => Json);
}

/** Exactly, or in the digits that JavaScript itself writes for the number. Fractions are rounded everywhere. */
function isHeld(source: string, value: number): boolean {
  return !/^-?\d+$/.test(source) || source === `${value}` || BigInt(source) === BigInt(value);
}

const [QUOTE, COLON, BACKSLASH, BRACE_OPEN, BRACE_CLOSE] = [0x22, 0x3a, 0x5c, 0x7b, 0x7d];

/** A name, with its quotes, that an object in `text`, which is JSON, has twice. */
function findRepeatedName(text: string): string | undefined {
  const outer: Set<string>[] = [];
  let names = new Set<string>();
  let latest = "";
  for (let at = 0; at < text.length; at++) {
    const letter = text.charCodeAt(at);
    if (letter === QUOTE) {
      const end = endOfText(text, at);
      latest = text.slice(at, end + 1);
      at = end;
    } else if (letter === BRACE_OPEN) {
      outer.push(names);
      names = new Set();
    } else if (letter === BRACE_CLOSE) {
      names = outer.pop() ?? names;
    } else if (letter === COLON) {
      if (names.has(latest)) {
        return latest;
      }
      names.add(latest);
    }
  }
  return undefined;
}

/** Where the quote stands that ends the text which begins at `start`. */
function endOfText(text: string, start: number): number {
  for (let end = text.indexOf('"', start + 1); end !== -1; end = text.indexOf('"', end + 1)) {
    let escapes = 0;
    while (text.charCodeAt(end - 1 - escapes) === BACKSLASH) {
      escapes += 1;
    }
    if (escapes % 2 === 0) {
      return end;
    }
  }
  return text.length;
}
