// Turns the ramps that name a file into points, and gives the run their length if the scenario sets none. The caller reads the files.
//
// A row of an export is the mean of a period, so its rate is held until the next row. Interpolating between rows would shorten every peak.
import { countBefore, formatCount, formatDuration, formatExactMs, KvorumError } from "@kvorum/base";
import { DURATION_MS_MAX, RAMP_POINTS_MAX } from "../limits.ts";
import { planRun } from "../run-plan.ts";
import type { RampFile, RampPoint } from "../workload/load-schema.ts";
import { findTimestamp, formatTimestamp } from "../workload/timestamp.ts";
import type { ReportProblem } from "./checked-scenario.ts";
import { phasesOf } from "./phases.ts";
import type { ScenarioFields } from "./scenario-fields.ts";

/** One column of a file. */
export interface RateTable {
  readonly heading: string;
  /** The time zone of the first row; null if the file has none. */
  readonly offsetMs: number | null;
  /** Set if the cells have a unit, such as req/s. */
  readonly perMs: number | null;
  /** In the order of time, one per time. A value is null if its cell is blank. */
  readonly rows: readonly {
    readonly atMs: number;
    readonly value: number | null;
    /** The numbers of two rows that have this time and different values, as when clocks are set back. */
    readonly conflictingRows?: readonly number[];
  }[];
}

/** @throws KvorumError */
export type ReadRateTable = (ramp: Pick<RampFile, "file" | "column">) => RateTable;

/** A file with the interval of its rows, and where the run starts in it. */
interface Source {
  readonly ramp: RampFile;
  readonly table: RateTable;
  readonly stepMs: number;
  readonly startMs: number;
  readonly endMs: number;
}

/** The step is this quantile of the distances between rows: few are shorter by accident, but most may be longer if rows are missing. */
const STEP_QUANTILE = 0.1;

/** Returns null after it has reported a problem. */
export function withRampFiles(
  scenario: ScenarioFields,
  readTable: ReadRateTable,
  reportProblem: ReportProblem,
): ScenarioFields | null {
  let isValid = true;
  const attempt = <T>(workload: number, action: () => T): T | undefined => {
    try {
      return action();
    } catch (thrown) {
      if (!(thrown instanceof KvorumError)) {
        throw thrown;
      }
      isValid = false;
      reportProblem(["workloads", workload, "ramp"], thrown.message);
      return undefined;
    }
  };
  const tables = scenario.workloads.map(({ ramp }, i) =>
    ramp !== undefined && "file" in ramp ? attempt(i, () => ({ ramp, table: readTable(ramp) })) : undefined,
  );
  // One `from` is the same instant in all files, so the first file with a time zone gives it to the others.
  const [zoneMs = null] = tables.flatMap((it) => it?.table.offsetMs ?? []);
  const inZone = (table: RateTable): RateTable => (table.offsetMs === null ? table : { ...table, offsetMs: zoneMs });
  const files = tables.map((it, i) => it && attempt(i, () => sourceOf(it.ramp, inZone(it.table))));
  // Files that begin at different times stay aligned.
  const sharedStartMs = Math.max(...files.flatMap((it) => (it && it.ramp.from === undefined ? it.startMs : [])));
  const sources = files.map((it) => (it && it.ramp.from === undefined ? { ...it, startMs: sharedStartMs } : it));
  const totalMsOf = (fields: ScenarioFields): number => planRun({ phases: phasesOf(fields) }).totalMs;
  const lengthsMs =
    scenario.duration !== undefined || scenario.phases !== undefined
      ? []
      : sources.flatMap((it, i) => (it && attempt(i, () => wholeLengthMs(it))) ?? []);
  const timed =
    lengthsMs.length === 0
      ? scenario
      : { ...scenario, duration: Math.max(1, Math.min(...lengthsMs) - totalMsOf(scenario)) };
  const workloads = scenario.workloads.map((workload, i) => {
    const source = isValid ? sources[i] : undefined;
    const ramp = source && attempt(i, () => readRamp(source, workload.rampRepeatsEvery ?? totalMsOf(timed)));
    return ramp === undefined ? workload : { ...workload, ramp };
  });
  return isValid ? { ...timed, workloads } : null;
}

function refuse({ file }: RampFile, message: string): never {
  throw new KvorumError("invalid_config", `${file} ${message}`);
}

function sourceOf(ramp: RampFile, table: RateTable): Source {
  const { rows, heading, offsetMs, perMs } = table;
  const values = rows.flatMap(({ value }) => value ?? []);
  if (values.length < 2) {
    refuse(ramp, `has ${formatCount(values.length, "value")} in ${heading}; a ramp needs at least 2`);
  }
  if (perMs !== null && perMs !== ramp.per) {
    refuse(ramp, `has values per ${formatDuration(perMs)}, but the ramp has per: ${formatDuration(ramp.per)}`);
  }
  if (/^\w+_(?:total|count)\b/.test(heading) && values.every((value, i) => value >= (values[i - 1] ?? 0))) {
    refuse(ramp, `has a cumulative counter, since ${heading} never decreases; export its rate() instead`);
  }
  const distancesMs = Float64Array.from(rows.slice(1), ({ atMs }, i) => atMs - (rows[i]?.atMs ?? 0)).sort();
  const shortMs = distancesMs[Math.floor(STEP_QUANTILE * distancesMs.length)] ?? 0;
  // Scrapes are a few ms early or late.
  const stepMs = shortMs < 1_000 ? shortMs : 1_000 * Math.round(shortMs / 1_000);
  const from = findTimestamp(ramp.from ?? "", "day-first");
  if (from?.offsetMs != null && offsetMs === null) {
    refuse(ramp, `has no time zone, so from cannot have one; found ${ramp.from}`);
  }
  const startMs = from === null ? (rows[0]?.atMs ?? 0) : from.atMs - (from.offsetMs === null ? (offsetMs ?? 0) : 0);
  return { ramp, table, stepMs, startMs, endMs: (rows.at(-1)?.atMs ?? 0) + stepMs };
}

/** An export of a week often has the rows at both of its ends. */
function wholeLengthMs(source: Source): number {
  const lengthMs = source.endMs - source.startMs;
  if (lengthMs - source.stepMs > DURATION_MS_MAX) {
    const remedy = "set the scenario's duration, and the ramp's from if it should not start at the first row";
    refuse(
      source.ramp,
      `${coverageText(source)}, and a run takes at most ${formatDuration(DURATION_MS_MAX)}; ${remedy}`,
    );
  }
  return Math.min(lengthMs, DURATION_MS_MAX);
}

function coverageText({ table: { rows, offsetMs }, endMs }: Source): string {
  const [first, last] = [rows[0]?.atMs ?? 0, endMs].map((atMs) => formatTimestamp({ atMs, offsetMs }));
  return `covers ${first} to ${last}`;
}

function readRamp(source: Source, lengthMs: number): RampFile {
  const { ramp, table, stepMs, startMs, endMs } = source;
  const timeText = (atMs: number): string => formatTimestamp({ atMs, offsetMs: table.offsetMs });
  if (startMs < (table.rows[0]?.atMs ?? 0) || startMs >= endMs || startMs + lengthMs > endMs + stepMs / 2) {
    const needed = startMs >= endMs ? timeText(startMs) : `${timeText(startMs)} to ${timeText(startMs + lengthMs)}`;
    refuse(
      ramp,
      `${coverageText(source)}, but the run needs ${needed}; change from or the duration, or set rampRepeatsEvery`,
    );
  }
  const rows = rowsIn(source, lengthMs);
  const missing = rows.filter(({ value }) => value === null);
  if (missing[0] !== undefined && ramp.missing === undefined) {
    const found = `${formatCount(missing.length, "point")} at steps of ${formatExactMs(stepMs)}, the first at ${timeText(missing[0].atMs)}`;
    refuse(ramp, `lacks ${found}; add missing: interpolate, or missing: zero if there was no traffic then`);
  }
  const known = table.rows.filter(({ value, conflictingRows }) => value !== null && conflictingRows === undefined);
  const points = rows.map(({ atMs, value }): RampPoint => {
    const count = value ?? (ramp.missing === "zero" ? 0 : interpolate(known, atMs));
    return { atMs: Math.max(0, atMs - startMs), ratePerSecond: (1_000 * count * ramp.multiplier) / ramp.per };
  });
  return {
    ...ramp,
    read: { points, heading: table.heading, startsAt: timeText(startMs), stepMs, missingPoints: missing.length },
  };
}

/** The rows that apply during this time from the start, with a blank one for each that the file leaves out. */
function rowsIn({ ramp, table: { rows }, stepMs, startMs }: Source, lengthMs: number): RateTable["rows"] {
  const [first = 0, end] = [startMs + 1, startMs + lengthMs].map((limitMs) =>
    countBefore(rows, ({ atMs }) => atMs < limitMs),
  );
  const own = rows.slice(first - 1, end);
  const conflict = own.find((row) => row.conflictingRows)?.conflictingRows;
  if (conflict !== undefined) {
    const remedy = "export one series per column, and use UTC if the clocks were set back";
    refuse(ramp, `has the same time and different values in rows ${conflict.join(" and ")}; ${remedy}`);
  }
  const count = Math.max(own.length, Math.ceil(lengthMs / stepMs));
  if (count > RAMP_POINTS_MAX) {
    const found = `${formatCount(count, "point")} at steps of ${formatExactMs(stepMs)}`;
    refuse(ramp, `has ${found} in the run, and a ramp at most ${RAMP_POINTS_MAX}; export it with a longer step`);
  }
  return own.flatMap(({ atMs, value }, i) => {
    const steps = Math.max(1, Math.round(((rows[first + i]?.atMs ?? atMs) - atMs) / stepMs));
    const from = Math.min(steps - 1, Math.max(0, Math.floor((startMs - atMs) / stepMs)));
    const to = Math.min(steps, Math.ceil((startMs + lengthMs - atMs) / stepMs));
    return Array.from({ length: to - from }, (_, k) => ({
      atMs: atMs + (from + k) * stepMs,
      value: from + k === 0 ? value : null,
    }));
  });
}

/** Before the first value and after the last, the nearest one. */
function interpolate(known: RateTable["rows"], atMs: number): number {
  const next = countBefore(known, (row) => row.atMs < atMs);
  const before = known[next - 1];
  const after = known[next];
  if (before?.value == null || after?.value == null) {
    return (before ?? after)?.value ?? 0;
  }
  return before.value + ((after.value - before.value) * (atMs - before.atMs)) / (after.atMs - before.atMs);
}
