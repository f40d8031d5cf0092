// The text of a start date, in a scenario or in createCluster().

/** A time without an offset would depend on the machine's time zone. `git log` and `date` put a space before the offset. */
const DATE = /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d(?::\d\d(?:\.\d+)?)?) ?(?:Z|([+-]\d\d)(?::?(\d\d))?))?$/;

/** Parses an ISO 8601 day, or a day and a time with `Z` or an offset. @returns ms since 1970; NaN for any other text */
export function parseDate(text: string): number {
  const [, day, time = "00:00", hours = "+00", minutes = "00"] = DATE.exec(text) ?? [];
  // Date.parse would guess at other formats, and take February 30 for a day in March.
  const exists = day !== undefined && new Date(day).toJSON()?.startsWith(day);
  return exists ? Date.parse(`${day}T${time}${hours}:${minutes}`) : Number.NaN;
}
