// Human-readable durations: 250ms, 1.5s, 1m30s, 2h.

const UNIT_MS: ReadonlyMap<string, number> = new Map([
  ["ms", 1],
  ["s", 1_000],
  ["m", 60_000],
  ["h", 3_600_000],
  ["d", 86_400_000],
]);

/** Duration syntax: one or more numbers, each followed by a unit. */
export const DURATION_PATTERN = /^(\d+(\.\d+)? ?(ms|s|m|h|d) ?)+$/;

/**
 * Rounding resolution, in steps per millisecond: decimal fractions of a second are inexact in binary floating point.
 */
const STEPS_PER_MS = 1_000;

/** The duration in ms, or undefined if the text is not a duration. */
export function findDurationMs(text: string): number | undefined {
  if (!DURATION_PATTERN.test(text)) {
    return undefined;
  }
  const parts = [...text.matchAll(/([\d.]+) ?([a-z]+)/g)];
  const sum = parts.reduce((total, [, digits, unit]) => total + Number(digits) * (UNIT_MS.get(unit ?? "") ?? 0), 0);
  return Math.round(sum * STEPS_PER_MS) / STEPS_PER_MS;
}

/** Formats in the largest unit that needs no fraction: 1500ms, 2s, 1h. */
export function formatDuration(durationMs: number): string {
  const [unit, unitMs] = [...UNIT_MS].findLast(([, inMs]) => durationMs % inMs === 0 && durationMs >= inMs) ?? [
    "ms",
    1,
  ];
  return `${durationMs / unitMs}${unit}`;
}
