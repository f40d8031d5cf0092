// The values of a setting as the command line gives them: a list, or a range of numbers or durations.
import { findDurationMs, KvorumError } from "@kvorum/base";
import { SWEEP_POINTS_MAX } from "../limits.ts";

/** Points of a range without a step: enough to show the shape of a curve. */
const SWEEP_RANGE_POINTS = 8;
/** A range whose ends differ by this factor is spaced and drawn logarithmically. */
const SWEEP_LOGARITHMIC_RATIO = 20;

export type SettingValue = number | string | boolean;

/** One value per path. */
export type Settings = Readonly<Record<string, SettingValue>>;

export interface SettingRange {
  readonly low: number;
  readonly high: number;
  /** Durations are whole ms. */
  readonly kind: "number" | "integer" | "duration";
}

const NUMBER = /^-?(\d+\.?\d*|\.\d+)(e[+-]?\d+)?$/i;

/** `a,b,c`, `LOW..HIGH` or `LOW..HIGH:STEP`. Numbers and durations come back in ascending order, without duplicates. */
export function parseValues(text: string, { isInteger }: { readonly isInteger: boolean }): readonly SettingValue[] {
  const isRange = /^[^,/]*\d[a-z]*\.\.|^\.\.\d/.test(text);
  const values = [...new Set(isRange ? rangeValues(text, isInteger) : text.split(",").map(parseValue))];
  if (values.includes("")) {
    throw new KvorumError("invalid_argument", `expected values such as 25,50,100 or 25..100, found "${text}"`);
  }
  return values.every((value) => magnitudeOf(value) !== null)
    ? values.toSorted((a, b) => (magnitudeOf(a) ?? 0) - (magnitudeOf(b) ?? 0))
    : values;
}

/** @throws KvorumError invalid_argument — not `LOW..HIGH` of two numbers or two durations, with LOW below HIGH */
export function parseRange(text: string, { isInteger }: { readonly isInteger: boolean }): SettingRange {
  // Zero needs no unit, as in 0..5s.
  const ends = text
    .replace(/^0(?=\.\..*[a-z]$)/, "0s")
    .split("..")
    .map(parseValue);
  const [low = null, high = null] = ends.map(magnitudeOf);
  if (ends.length !== 2 || low === null || high === null || typeof ends[0] !== typeof ends[1] || low >= high) {
    throw new KvorumError("invalid_argument", `expected a range LOW..HIGH such as 10..200 or 5s..1m, found "${text}"`);
  }
  return { low, high, kind: typeof ends[0] === "string" ? "duration" : isInteger ? "integer" : "number" };
}

/** The last value of a path counts. @throws KvorumError invalid_argument — a text is not `PATH=VALUE` */
export function parseSettings(assignments: readonly string[]): Settings {
  const entries = assignments.map((assignment) => {
    const [path = "", value = ""] = assignment.split(/=(.*)/s).map((part) => part.trim());
    if (path === "" || value === "") {
      throw new KvorumError("invalid_argument", `--set takes PATH=VALUE, such as duration=30s, found "${assignment}"`);
    }
    return [path, parseValue(value)];
  });
  return Object.fromEntries(entries);
}

/** The position of a number or a duration on an axis; null for any other value. */
export function magnitudeOf(value: SettingValue): number | null {
  return typeof value === "number" ? value : typeof value === "string" ? (findDurationMs(value) ?? null) : null;
}

export function isLogarithmic({ low, high }: Pick<SettingRange, "low" | "high">): boolean {
  return low > 0 && high / low >= SWEEP_LOGARITHMIC_RATIO;
}

/** So many values from one end to the other, both included; fewer where rounding makes some equal. */
export function spreadOver(range: SettingRange, count: number): readonly SettingValue[] {
  const { low, high, kind } = range;
  const at = (share: number): number =>
    isLogarithmic(range) ? low * (high / low) ** share : low + (high - low) * share;
  // Three digits, or as many more as a narrow range needs.
  const digits = Math.min(15, 2 + Math.max(1, Math.floor(Math.log10(Math.abs(high) / (high - low)))));
  const inner = Array.from({ length: count - 2 }, (_, i) => Number(at((i + 1) / (count - 1)).toPrecision(digits)));
  const rounded = kind === "number" ? inner : inner.map(Math.round);
  return [...new Set([low, ...rounded, high])].map((magnitude) => settingValueOf(magnitude, kind));
}

function rangeValues(text: string, isInteger: boolean): readonly SettingValue[] {
  const [ends = "", stepText, ...surplus] = text.split(":");
  const range = parseRange(ends, { isInteger });
  if (stepText === undefined) {
    return spreadOver(range, SWEEP_RANGE_POINTS);
  }
  const step = magnitudeOf(parseValue(stepText)) ?? 0;
  if (step <= 0 || surplus.length > 0) {
    throw new KvorumError("invalid_argument", `expected LOW..HIGH:STEP with a step above 0, found "${text}"`);
  }
  const count = Math.floor((range.high - range.low) / step + 1e-9) + 1;
  if (count > SWEEP_POINTS_MAX) {
    throw new KvorumError("invalid_argument", `a sweep has at most ${SWEEP_POINTS_MAX} points, ${text} has ${count}`);
  }
  return Array.from({ length: count }, (_, i) =>
    settingValueOf(Number((range.low + i * step).toPrecision(12)), range.kind),
  );
}

export function settingValueOf(magnitude: number, kind: SettingRange["kind"]): SettingValue {
  if (kind !== "duration") {
    return magnitude;
  }
  return magnitude % 1_000 === 0 ? `${magnitude / 1_000}s` : `${magnitude}ms`;
}

function parseValue(written: string): SettingValue {
  const text = written.trim();
  if (text === "true" || text === "false") {
    return text === "true";
  }
  return NUMBER.test(text) ? Number(text) : text;
}
