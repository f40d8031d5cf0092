// Replaces the identifiers in keys and paths, so that calls and requests can be grouped: `["note", *]`, `GET /notes/:id`.
import { hexToBytes } from "@kvorum/base";
import { decodeLeadingParts, type Key, type KeyPart } from "@kvorum/keyspace";
import { commonKeyParts, keyPartText } from "@kvorum/measurements";
import type { CallEvent } from "./events.ts";
import { KEY_PATTERNS_MAX, KEY_TEXT_LENGTH_MAX } from "./limits.ts";

/** Numbers, UUIDs, ULIDs, hashes and e-mail addresses; not `v2` or `oauth2`. */
const IDENTIFIER = /^\d+$|@|\d.*\d.*\d|^(?=.*\d).{16,}$/;

/** Null stands for a part that varies. */
type Pattern = readonly (KeyPart | null)[];

/** A part varies when it looks like an identifier, or when one call site has used different values for it. */
export class KeyPatterns {
  readonly #bySite = new Map<string, Pattern>();

  /** Learns from the key, and returns the pattern of its call site so far. */
  learn({ frames, method }: CallEvent, key: Key): Pattern {
    const own = key.map((part) => (typeof part === "string" && !IDENTIFIER.test(part) ? part : null));
    const site = `${frames[0]} ${method} ${key.length} ${own[0]}`;
    const known = this.#bySite.get(site);
    const pattern = known === undefined ? own : own.map((part, i) => (part === known[i] ? part : null));
    if (known !== undefined || this.#bySite.size < KEY_PATTERNS_MAX) {
      this.#bySite.set(site, pattern);
    }
    return pattern;
  }
}

/** The first key of a call, or the prefix of its range; null when it has neither. */
export function findKey(event: CallEvent): Key | null {
  const all = Number.POSITIVE_INFINITY;
  if (event.kind === "write") {
    return event.keys[0] === undefined ? null : decodeLeadingParts(hexToBytes(event.keys[0]), all);
  }
  const { requested } = event;
  return requested && commonKeyParts({ start: hexToBytes(requested.start), end: hexToBytes(requested.end) }, all);
}

export function patternText(pattern: Pattern): string {
  const text = `[${pattern.map((part) => (part === null ? "*" : keyPartText(part))).join(", ")}]`;
  const half = KEY_TEXT_LENGTH_MAX / 2;
  return text.length <= KEY_TEXT_LENGTH_MAX ? text : `${text.slice(0, half)}…${text.slice(1 - half)}`;
}

/** @param variableParts of the request's keys: a path segment that equals one is an identifier too */
export function routeOf(name: string, variableParts: ReadonlySet<string>): string {
  return name.replace(/(?<=\/)[^/]+/g, (segment) => {
    const text = decodeSegment(segment);
    return IDENTIFIER.test(text) || variableParts.has(text) ? ":id" : segment;
  });
}

function decodeSegment(segment: string): string {
  try {
    return decodeURIComponent(segment);
  } catch {
    return segment; // clients may send malformed escapes
  }
}
