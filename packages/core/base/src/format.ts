// Durations, sizes and counts for display. duration.ts has the syntax in which users write durations.

/** A measurement: 0.42 ms, 3.1 ms, 121 ms, 12.3 s. */
export function formatMs(durationMs: number): string {
  if (durationMs >= 600_000) {
    return durationMs >= 7_200_000
      ? `${formatNumber(durationMs / 3_600_000)} h`
      : `${formatNumber(durationMs / 60_000)} min`;
  }
  return durationMs >= 10_000 ? `${formatNumber(durationMs / 1_000)} s` : `${formatNumber(durationMs)} ms`;
}

/** A rounded duration, for sentences and labels: 1.2 ms, 86 ms, 1.4 s, 3 min. */
export function formatRoughMs(durationMs: number): string {
  if (durationMs < 999.5) {
    return `${durationMs < 9.95 ? Number(durationMs.toFixed(1)) : Math.round(durationMs)} ms`;
  }
  if (durationMs < 99_500) {
    return `${Number((durationMs / 1_000).toFixed(1))} s`;
  }
  return durationMs < 7_200_000 ? `${Math.round(durationMs / 60_000)} min` : formatMs(durationMs);
}

const UNIT_WORDS = [
  ["day", 86_400_000],
  ["hour", 3_600_000],
  ["minute", 60_000],
] as const;

/** A setting, not rounded: 250 ms, 1.25 s, 90 s, 30 minutes, 36 hours. Long units are words, since 30m is mistaken for months. */
export function formatExactMs(durationMs: number): string {
  if (durationMs < 1_000) {
    return `${durationMs} ms`;
  }
  const unit = UNIT_WORDS.find(([, unitMs]) => durationMs % unitMs === 0);
  return unit === undefined ? `${durationMs / 1_000} s` : counted(durationMs / unit[1], unit[0]);
}

/** A measured number with two or three digits: 0, 0.42, 3.1, 44.7, 121. */
export function formatNumber(value: number): string {
  const size = Math.abs(value);
  if (size === 0 || size >= 99.95) {
    return value.toFixed(0);
  }
  return value.toFixed(size >= 0.995 ? 1 : 2);
}

/** A size in decimal units: 512 B, 4.1 kB, 400 kB, 12.0 MB. */
export function formatBytes(bytes: number): string {
  const [unit, size] = bytes >= 1e9 ? ["GB", 1e9] : bytes >= 1e6 ? ["MB", 1e6] : ["kB", 1e3];
  return bytes < 1e3 ? `${Math.round(bytes)} B` : `${formatNumber(bytes / size)} ${unit}`;
}

/** A share in percent: 0%, 0.4%, 12.3%. */
export function formatPercent(part: number, whole: number): string {
  return `${whole === 0 ? 0 : formatNumber((100 * part) / whole)}%`;
}

/** A count with its noun: 1 read, 2 reads, 1,200 reads. */
export function formatCount(count: number, noun: string, plural = `${noun}s`): string {
  return `${count.toLocaleString("en-US")} ${count === 1 ? noun : plural}`;
}

/** A count with its noun and without separators, for output that a script may read: 1200 reads. */
export function counted(count: number, noun: string, plural = `${noun}s`): string {
  return `${count} ${count === 1 ? noun : plural}`;
}

/** Time since the start of a run: 9.13 s, or from ten minutes on, 02:33:10. */
export function formatMoment(atMs: number): string {
  return atMs >= 600_000 ? formatClock(atMs) : `${(atMs / 1_000).toFixed(2)} s`;
}

/** Elapsed time as hours, minutes and seconds: 02:33:10, 100:00:00. */
export function formatClock(atMs: number): string {
  const seconds = Math.round(atMs / 1_000);
  return [seconds / 3_600, (seconds / 60) % 60, seconds % 60]
    .map((part) => String(Math.floor(part)).padStart(2, "0"))
    .join(":");
}

/** `a`, `a and b`, `a, b and c`. */
export function formatList(items: readonly string[]): string {
  return items.length < 2 ? items.join("") : `${items.slice(0, -1).join(", ")} and ${items.at(-1)}`;
}
