// Replaces the identifiers in keys and paths, so that calls and requests can be grouped: `["note", *]`, `GET /notes/:id`.
import { hexToBytes } from "@kvorum/base";
import { decodeLeadingParts, type Key, type KeyPart } from "@kvorum/keyspace";
import { commonKeyParts, keyPartText } from "@kvorum/measurements";
import type { ReadSource } from "./advice.ts";
import type { CallEvent, ReadEvent, WriteEvent } from "./events.ts";
import { KEY_PATTERNS_MAX, KEY_TEXT_LENGTH_MAX } from "./limits.ts";

/** Numbers, UUIDs, ULIDs, hashes and e-mail addresses; not `v2` or `oauth2`. */
const IDENTIFIER = /^\d+$|@|\d.*\d.*\d|^(?=.*\d).{16,}$/;

/** Few fixed segments have as many words as `my-first-post`. */
const SLUG = /^[^-]+(?:-[^-]+){2,}$/;
/** The part of a request's name that precedes its first resource. */
const PATH_START = /^\S+ (?:\/api|\/v\d+)*\/$/;

/** The keys of a rate limiter name routes, and not records. */
const LIMITER = /^(?:rl|rate|(?:rate.?)?limit(?:s|er)?|throttle)$/i;
/** Such as `"/api/login"` and `"POST /login"` in a router, and not the target of a link. */
const PATH_LITERAL = /(?<=(?<!\w=)["'`](?:[A-Z]+ )?)\/[\w/:.*-]+(?=["'`])/g;

/** Null stands for a part that varies. */
type Pattern = readonly (KeyPart | null)[];

/** A part varies when it looks like an identifier, or when one call site has used different values for it. */
export class KeyPatterns {
  readonly #bySite = new Map<string, Pattern>();

  /** Learns from the key, and returns the pattern of its call site so far. */
  learn({ frames, method }: Pick<CallEvent, "frames" | "method">, key: Key): Pattern {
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
export function findKey(event: Pick<WriteEvent, "kind" | "keys"> | Pick<ReadEvent, "kind" | "requested">): Key | null {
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

/** A key of a request, with the pattern of its call site. */
interface PatternedKey {
  readonly key: Key;
  readonly pattern: Pattern;
}

interface PatternedCall extends Pick<CallEvent, "frames"> {
  readonly key: Key | null;
  readonly pattern: Pattern;
}

/**
 * A path segment is an identifier if it looks like one, names a record, or equals a part of a key that varies.
 * @param name such as `GET /notes/7`
 */
export function routeOf(name: string, calls: readonly PatternedCall[] = [], readSource: ReadSource = () => []): string {
  const allKeys = calls.flatMap(({ key, pattern }) => (key === null ? [] : { key, pattern }));
  const readCode = (): string => {
    const files = new Set(calls.flatMap(({ frames }) => frames.map(fileOfFrame)));
    return [...files].flatMap((file) => readSource(file)).join("\n");
  };
  let previous = "";
  return name.replace(/(?<=\/)[^/]+/g, (segment, at: number) => {
    const text = decodeSegment(segment);
    const parent = PATH_START.test(name.slice(0, at)) || previous === ":id" ? undefined : previous;
    const isOfParent = ({ key }: PatternedKey): boolean => isSameNoun(key[0], parent);
    const isLimiter = ({ key }: PatternedKey): boolean =>
      key.slice(0, 2).some((part) => part !== text && LIMITER.test(String(part)));
    const keys = allKeys.filter(
      (it) =>
        (isOfParent(it) || !isLimiter(it)) &&
        (variablePartsOf(it).includes(text) ||
          namesRecord(it.key, text, parent) ||
          (SLUG.test(text) && isOfParent(it))),
    );
    // One helper may get several constants, which then look like a part that varies.
    const isFixed = (): boolean =>
      PATH_START.test(`${name.slice(0, at)}${segment}/`) ||
      hasPathLiteral(readCode(), keys.some(isOfParent) ? `${parent}/${text}` : text);
    previous = IDENTIFIER.test(text) || (keys.length > 0 && !isFixed()) ? ":id" : segment;
    return previous;
  });
}

export function fileOfFrame(frame: string): string {
  return frame.replace(/:\d+$/, "");
}

/** kvdex encodes the values of an index as JSON bytes. */
function variablePartsOf({ key, pattern }: PatternedKey): readonly string[] {
  return key
    .filter((_, i) => pattern[i] === null)
    .map((part) => (part instanceof Uint8Array ? new TextDecoder().decode(part).replaceAll('"', "") : String(part)));
}

function hasPathLiteral(code: string, segments: string): boolean {
  return [...code.matchAll(PATH_LITERAL)].some(([path]) => `${path}/`.includes(`/${segments}/`));
}

/** As `hello` does in `/posts/hello` with the key `["post", "hello"]`. @param parent the segment before it, if that may name a collection */
function namesRecord(key: Key, segment: string, parent: string | undefined): boolean {
  const at = key.findIndex(
    (part, i) => i > 0 && typeof part === "string" && part.toLowerCase() === segment.toLowerCase(),
  );
  const isLast = at === key.length - 1;
  return (
    at > 0 &&
    (key.slice(0, at).some((part) => isSameNoun(part, parent)) ||
      (isLast && (segment.includes("-") || (at === 1 && parent !== undefined))))
  );
}

/** Such as `posts` and `post_by_slug`. */
function isSameNoun(part: KeyPart | undefined, segment: string | undefined): boolean {
  return typeof part === "string" && segment !== undefined && part.startsWith(segment.replace(/(?<=.)(?:ie)?s$/, ""));
}

function decodeSegment(segment: string): string {
  try {
    return decodeURIComponent(segment);
  } catch {
    return segment; // clients may send malformed escapes
  }
}
