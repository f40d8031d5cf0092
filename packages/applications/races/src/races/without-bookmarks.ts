// A bookmark is a position in the log, like a versionstamp, so it differs between correct schedules. Its text may as well be a score or
// a time of day, so only those that the run's sessions handed out are masked.
import { Words } from "../report/format-value.ts";
import type { RunOutcome } from "./outcome.ts";

export function withoutBookmarks(outcome: RunOutcome, bookmarks: ReadonlySet<string>): RunOutcome {
  if (bookmarks.size === 0) {
    return outcome;
  }
  // A cookie or a URL has the encoded form, which may follow another encoded character.
  const forms = [...bookmarks].flatMap((it) => [it, encodeURIComponent(it)]).sort((a, b) => b.length - a.length);
  const pattern = new RegExp(`(?:(?<=%[0-9A-F]{2})|(?<!\\d:?))(?:${forms.join("|")})(?!:?\\d)`, "g");
  const mask = <T extends object>(part: T): T =>
    "value" in part ? { ...part, value: mapTexts(part.value, (text) => text.replace(pattern, "<bookmark>")) } : part;
  return { ...outcome, results: outcome.results.map(mask), changes: outcome.changes.map(mask) };
}

function mapTexts(value: unknown, map: (text: string) => string, parents: readonly unknown[] = []): unknown {
  const inner = (part: unknown): unknown =>
    parents.includes(part) ? "<cycle>" : mapTexts(part, map, [...parents, value]);
  if (typeof value === "string") {
    return map(value);
  }
  if (value instanceof Words) {
    return new Words(map(value.text));
  }
  if (Array.isArray(value)) {
    return value.map(inner);
  }
  const isPlain = typeof value === "object" && value !== null && Object.getPrototypeOf(value) === Object.prototype;
  return isPlain ? Object.fromEntries(Object.entries(value).map(([name, part]) => [name, inner(part)])) : value;
}
