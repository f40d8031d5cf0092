// The schedules of Deno.cron: five fields in UTC, or an object.
import { Cron } from "croner";

type Field = number | Partial<Record<"start" | "end" | "every", number> & { exact: number | readonly number[] }>;
type Fields = Partial<Record<"minute" | "hour" | "dayOfMonth" | "month" | "dayOfWeek", Field>>;

/** Gives the first time after a wall time, or null if there is none. */
type Schedule = (afterMs: number) => number | null;

/** The values of each field. In Deno, Sunday is 1. */
const UNITS: readonly { readonly first: number; readonly count: number; readonly names?: string }[] = [
  { first: 0, count: 60 },
  { first: 0, count: 24 },
  { first: 1, count: 31 },
  { first: 1, count: 12, names: "JAN FEB MAR APR MAY JUN JUL AUG SEP OCT NOV DEC" },
  { first: 1, count: 7, names: "SUN MON TUE WED THU FRI SAT" },
];
/** Includes a leap year. */
const MONTHS_SEARCHED = 49;

/** @throws TypeError — an invalid schedule */
export function parseCronSchedule(schedule: unknown): Schedule {
  const text = typeof schedule === "object" && schedule !== null ? textOf(schedule) : String(schedule);
  try {
    const fields = text.trim().split(/\s+/).map(withoutWrapping);
    const [, daysBeforeLast, nearestWeekday] = /^L-(\d+)(W?)$/i.exec(fields[2] ?? "") ?? [];
    if (daysBeforeLast === undefined) {
      return scheduleOf(fields);
    }
    const inMonthOf = (days: number): Schedule =>
      scheduleOf(fields.with(2, `${Math.max(1, days - Number(daysBeforeLast))}${nearestWeekday}`));
    inMonthOf(31);
    return (afterMs) => findByMonth(afterMs, (days) => (days > Number(daysBeforeLast) ? inMonthOf(days) : () => null));
  } catch (cause) {
    throw new TypeError(`Invalid cron schedule: ${text}`, { cause });
  }
}

function scheduleOf(fields: readonly string[]): Schedule {
  // In Deno, `5/15` is a valid range, and the last day of a week is Saturday.
  const text = fields.join(" ").replace(/ L$/i, " 7");
  const cron = new Cron(text, { mode: "5-part", utcOffset: 0, alternativeWeekdays: true, sloppyRanges: true });
  return (afterMs) => cron.nextRun(new Date(afterMs))?.getTime() ?? null;
}

/** Lists the values of each range that passes the end of its unit, such as the hours `22-2`. */
function withoutWrapping(field: string, unit: number): string {
  const { first = 0, count = 0, names = "" } = UNITS[unit] ?? {};
  const numberOf = (text: string): number =>
    /\d/.test(text) ? Number(text) : names.split(" ").indexOf(text.toUpperCase()) + 1;
  return field.replace(/(\d+|[a-z]{3})-(\d+|[a-z]{3})(?:\/(\d+))?/gi, (range, from, to, step = "1") => {
    const [start, end] = [numberOf(from), numberOf(to)];
    if (start <= end || end < first || start >= first + count || Number(step) === 0) {
      return range;
    }
    const length = Math.floor((end + count - start) / step) + 1;
    return Array.from({ length }, (_, i) => first + ((start - first + i * step) % count)).join();
  });
}

/** For a schedule that depends on the number of days in the month. */
function findByMonth(afterMs: number, inMonthOf: (days: number) => Schedule): number | null {
  const after = new Date(afterMs);
  const startOf = (months: number): number => Date.UTC(after.getUTCFullYear(), after.getUTCMonth() + months);
  for (let i = 0; i < MONTHS_SEARCHED; i++) {
    const days = new Date(startOf(i + 1) - 1).getUTCDate();
    const atMs = inMonthOf(days)(Math.max(afterMs, startOf(i) - 1));
    if (atMs !== null && atMs < startOf(i + 1)) {
      return atMs;
    }
  }
  return null;
}

/** The units below the smallest one that is given take their first value: `{ hour: 3 }` runs once a day. */
function textOf({ minute, hour, dayOfMonth, month, dayOfWeek }: Fields): string {
  const smallest = [minute, hour, dayOfMonth ?? dayOfWeek, month].findIndex((field) => field !== undefined);
  return [minute, hour, dayOfMonth, month, dayOfWeek]
    .map((field, unit) => fieldText(unit < smallest ? [0, 0, 1][unit] : field))
    .join(" ");
}

function fieldText(field: Field | undefined): string {
  if (typeof field !== "object") {
    return String(field ?? "*");
  }
  const { exact, start = "*", end, every = 1 } = field;
  return String(exact ?? `${start}${end === undefined ? "" : `-${end}`}/${every}`);
}
