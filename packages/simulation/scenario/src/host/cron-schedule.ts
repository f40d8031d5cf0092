// The schedules of Deno.cron: five fields in UTC, or an object.
import { Cron } from "croner";

type Field = number | Partial<Record<"start" | "end" | "every", number> & { exact: number | readonly number[] }>;
type Fields = Partial<Record<"minute" | "hour" | "dayOfMonth" | "month" | "dayOfWeek", Field>>;

/**
 * @returns a function that gives the first time after a wall time, or null if there is none
 * @throws TypeError — an invalid schedule
 */
export function parseCronSchedule(schedule: unknown): (afterMs: number) => number | null {
  const text = typeof schedule === "object" && schedule !== null ? textOf(schedule) : String(schedule);
  try {
    // In Deno, Sunday is 1, and `5/15` is a valid range.
    const cron = new Cron(text, { mode: "5-part", utcOffset: 0, alternativeWeekdays: true, sloppyRanges: true });
    return (afterMs) => cron.nextRun(new Date(afterMs))?.getTime() ?? null;
  } catch (cause) {
    throw new TypeError(`Invalid cron schedule: ${text}`, { cause });
  }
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
