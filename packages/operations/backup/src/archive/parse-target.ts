// Parses the target of a restore. Date libraries guess at a missing zone or the order of day and month; this refuses them.
import { KvorumError } from "@kvorum/base";

export type Target = (
  | { readonly kind: "newest" }
  | { readonly kind: "time"; readonly atMs: number }
  | { readonly kind: "versionstamp"; readonly epoch: number; readonly index: number; readonly position: number }
) & {
  /** Its name or id. Required if several histories could be meant. */
  readonly history?: string | undefined;
};

const VERSIONSTAMP = /^([\da-f]{4})([\da-f]{12})([\da-f]{4})$/i;
const NUMBERS = "zero one two three four five six seven eight nine ten eleven twelve".split(" ");
const MONTHS = "jan feb mar apr may jun jul aug sep oct nov dec".split(" ");
const UNITS: readonly (readonly [RegExp, number])[] = [
  [/^(?:ms|milliseconds?)$/, 1],
  [/^(?:s|secs?|seconds?)$/, 1_000],
  [/^(?:m|mins?|minutes?)$/, 60_000],
  [/^(?:h|hrs?|hours?)$/, 3_600_000],
  [/^(?:d|days?)$/, 86_400_000],
  [/^(?:w|wks?|weeks?)$/, 604_800_000],
];
const AMOUNT = /(\d+(?:\.\d+)?) ?([a-z]+),? ?(?:and )?/g;

const CLOCK = String.raw`(?<hour>\d\d?):(?<minute>\d\d)(?::(?<second>\d\d)(?:[.,](?<fraction>\d+))?)?`;
const ZONE = String.raw`(?:z|utc|gmt|(?<offset>[+-]\d\d)(?::?(?<offsetMinutes>\d\d))?|\+0000 utc)`;
/** ISO 8601 and SQL; HTTP and mail; `date -u`. */
const TIME_FORMATS = [
  String.raw`(?<year>\d{4})[-/](?<month>\d\d)[-/](?<day>\d\d)[t ]${CLOCK} ?${ZONE}`,
  String.raw`(?:[a-z]{3},? )?(?<day>\d\d?) (?<month>[a-z]{3}) (?<year>\d{4}) ${CLOCK} ${ZONE}`,
  String.raw`[a-z]{3} (?<month>[a-z]{3}) (?<day>\d\d?) ${CLOCK} ${ZONE} (?<year>\d{4})`,
].map((format) => new RegExp(`^${format}$`));

/** The first that matches explains a refusal. */
const REASONS: readonly (readonly [RegExp, string])[] = [
  [/^(?:now|latest|newest)$/, "for the newest point, leave out --to"],
  [/month|year|\d ?(?:mo|y)\b/, "months and years differ in length, so use days or weeks"],
  [/^[\d.]+ ago$/, "the number has no unit"],
  [/^\d+$/, "a number could be seconds, milliseconds or part of a versionstamp"],
  [/^\d\d?[/.-]\d\d?[/.-]\d+/, "the order of day and month is ambiguous"],
  [/^(?:yesterday|today|last )/, "which day that is depends on the time zone"],
  [/^\d{4}-\d\d-\d\d(?: ?[a-z]+)?$/, "a date needs a time of day and a zone"],
  [/^\d\d?:\d\d/, "a time of day needs a date"],
  [/\d ?[ap]m\b/, "use the 24-hour clock"],
  [
    /(?:utc|gmt) ?[+-]/,
    "UTC+1 is east of Greenwich in common use and west in POSIX, so write only the offset, as in +01:00",
  ],
  [/[t ]\d\d?:[\d:.,]+$/, "the time has no zone, so add UTC or an offset"],
  [/:[\d.]+ ?(?!utc|gmt)[a-z]{2,}/, "a zone's name can mean several offsets, so use UTC or an offset"],
  [/^[\d.]+ ?[a-z]+$/, 'a duration needs "ago"'],
];

/** @throws KvorumError invalid_argument — with the reason, if the text is ambiguous */
export function parseTarget(given: string | undefined, nowMs: number): Target {
  if (given === undefined) {
    return { kind: "newest" };
  }
  const text = given.trim().replace(/\s+/g, " ").toLowerCase();
  const [, ...fields] = VERSIONSTAMP.exec(text) ?? [];
  const [epoch, index = 0, position = 0] = fields.map((field) => Number.parseInt(field, 16));
  if (epoch !== undefined) {
    return { kind: "versionstamp", epoch, index, position };
  }
  const atMs = text.endsWith(" ago") ? nowMs - parseDurationMs(text.slice(0, -" ago".length)) : parseTime(text);
  if (Number.isNaN(new Date(atMs).getTime())) {
    const expected =
      '"10 minutes ago", a time with its zone such as "2026-01-31 14:05 UTC", or a versionstamp of 20 hex digits';
    const reason = REASONS.find(([pattern]) => pattern.test(text))?.[1] ?? "that is not a valid time";
    throw new KvorumError("invalid_argument", `--to takes ${expected}; found ${JSON.stringify(given)}: ${reason}`);
  }
  return { kind: "time", atMs };
}

/** NaN if it is none. */
function parseDurationMs(words: string): number {
  const text = words
    .replace(/^half an? /, "0.5 ")
    .replace(/\ban? /g, "1 ")
    .replace(/\b[a-z]+/g, (word) => (NUMBERS.includes(word) ? String(NUMBERS.indexOf(word)) : word));
  const amounts = [...text.matchAll(AMOUNT)].map(
    ([, count, unit = ""]) => Number(count) * (UNITS.find(([names]) => names.test(unit))?.[1] ?? Number.NaN),
  );
  return text.replace(AMOUNT, "") === "" ? amounts.reduce((sum, amount) => sum + amount, 0) : Number.NaN;
}

/** NaN if it is none. */
function parseTime(text: string): number {
  const fields = TIME_FORMATS.map((format) => format.exec(text)?.groups).find(Boolean) ?? {};
  const { year, month = "", day = "", hour = "", minute, second = "00", fraction = "0" } = fields;
  const { offset = "+00", offsetMinutes = "00" } = fields;
  const date = `${year}-${String(MONTHS.indexOf(month) + 1 || month).padStart(2, "0")}-${day.padStart(2, "0")}`;
  // Date.parse takes February 30 for a day in March.
  return new Date(date).toJSON()?.startsWith(date) === true
    ? Date.parse(`${date}T${hour.padStart(2, "0")}:${minute}:${second}.${fraction}${offset}:${offsetMinutes}`)
    : Number.NaN;
}
