// Renders a run's progress as terminal lines: a bar, a row per client region, and the active faults. Pure; no line is
// wider than the terminal.

import { formatCount, formatMoment, formatMs } from "@kvorum/base";
import type { LiveRegion, Progress } from "@kvorum/scenario";
import type { Paint } from "../../output/paint.ts";
import { BAR_COLUMNS, formatBar } from "../../output/progress-line.ts";

const BLOCKS = ["▁", "▂", "▃", "▄", "▅", "▆", "▇", "█"];

export interface BlockOptions {
  readonly columns: number;
  readonly paint: Paint;
  /** Follows the step. */
  readonly note?: string;
}

/** What the steps of a run are called. */
export const STEP_TEXTS = {
  links: "warming up, and checking every link",
  clients: "opening clients",
  load: "load",
  rest: "healing, and waiting for the replicas",
  collect: "comparing acknowledged writes with the log",
  done: "done",
} as const satisfies Record<Progress["step"], string>;

/** More do not fit a small screen. */
const REGIONS_SHOWN_MAX = 12;
const FAULTS_SHOWN_MAX = 4;
const REGION_COLUMNS_MAX = 18;
const NUMBER_COLUMNS = 10;
const SPARK_COLUMNS_MIN = 6;
const SPARK_COLUMNS_MAX = 30;
const GAP = "  ";

interface Column {
  readonly title: string;
  readonly number: (region: LiveRegion) => string;
  readonly series: (region: LiveRegion) => readonly (number | null)[];
  readonly isBad: (region: LiveRegion) => boolean;
}

const WRITE: Column = {
  title: "write p50",
  number: ({ writeMsP50 }) => durationCell(writeMsP50),
  series: ({ points }) => points.map((point) => point.writeMsP50),
  isBad: () => false,
};
const EVENTUAL: Column = {
  title: "eventual",
  number: ({ eventualReadMsP50 }) => durationCell(eventualReadMsP50),
  series: ({ points }) => points.map((point) => point.eventualReadMsP50),
  isBad: () => false,
};
const FAILED: Column = {
  title: "failed",
  number: ({ failed }) => String(failed),
  series: ({ points }) => points.map((point) => point.failed),
  isBad: ({ failed }) => failed > 0,
};

/** The first set that fits is used. */
const COLUMN_SETS: readonly (readonly Column[])[] = [[WRITE, EVENTUAL, FAILED], [WRITE, FAILED], [WRITE]];

/** The run's current step, as one line. */
export function formatStep({ step, phase, loadMs, acknowledgedWrites, awaitedRequest }: Progress): string {
  if (step !== "load") {
    return STEP_TEXTS[step];
  }
  if (awaitedRequest !== undefined) {
    return `${phase} · ${formatMoment(loadMs)} · waiting for ${awaitedRequest}`;
  }
  // The count is that of the workloads, so 0 would be wrong for a script that writes.
  return `${phase} · ${formatMoment(loadMs)}${acknowledgedWrites > 0 ? ` · ${formatCount(acknowledgedWrites, "write")}` : ""}`;
}

export function formatBlock(progress: Progress, options: BlockOptions): readonly string[] {
  const { columns, paint } = options;
  const hasSpaceForBar = columns > BAR_COLUMNS + NUMBER_COLUMNS;
  const bar = hasSpaceForBar ? `${formatBar(progress.fraction, paint)}${GAP}` : "";
  const available = columns - 1 - (hasSpaceForBar ? BAR_COLUMNS + GAP.length : 0);
  return [
    `${bar}${cut(`${formatStep(progress)}${options.note ?? ""}`, available)}`,
    ...regionLines(progress.regions, options),
    ...faultLines(progress.faults, options),
  ];
}

/** Of the regions with clients. */
function regionLines(all: readonly LiveRegion[], { columns, paint }: BlockOptions): readonly string[] {
  const regions = all.filter(({ succeeded, failed }) => succeeded + failed > 0);
  if (regions.length === 0) {
    return [];
  }
  const longest = Math.max("region".length, ...regions.map(({ region }) => region.length));
  const nameColumns = Math.min(longest, REGION_COLUMNS_MAX, columns - 1);
  const { set, sparkColumns } = layOut(columns - 1 - nameColumns);
  const cell = (text: string, width: number): string => cut(text, width).padStart(width);
  const width = NUMBER_COLUMNS + sparkColumns;
  const title = set.map((column) => `${GAP}${cell(column.title, NUMBER_COLUMNS).padEnd(width)}`).join("");
  const shown = regions.slice(0, REGIONS_SHOWN_MAX);
  const rows = shown.map((region) => {
    const cells = set.map((column) => {
      const spark = sparkColumns === 0 ? "" : ` ${formatSparkline(column.series(region), sparkColumns - 1)}`;
      const text = `${cell(column.number(region), NUMBER_COLUMNS)}${spark}`;
      return `${GAP}${column.isBad(region) ? paint.bad(text) : text}`;
    });
    return `${cut(region.region, nameColumns).padEnd(nameColumns)}${cells.join("")}`;
  });
  const left = regions.length - shown.length;
  return [
    paint.faint(`${cut("region", nameColumns).padEnd(nameColumns)}${title}`.trimEnd()),
    ...rows,
    ...(left > 0 ? [paint.faint(cut(`and ${left} more`, columns - 1))] : []),
  ];
}

/** The columns that fit next to the region's name, and the width of their sparklines; 0: none. */
function layOut(available: number): { readonly set: readonly Column[]; readonly sparkColumns: number } {
  const sparkIn = (set: readonly Column[]): number => Math.floor(available / set.length) - NUMBER_COLUMNS - GAP.length;
  const withSparks = COLUMN_SETS.find((set) => sparkIn(set) >= SPARK_COLUMNS_MIN);
  if (withSparks !== undefined) {
    return { set: withSparks, sparkColumns: Math.min(SPARK_COLUMNS_MAX, sparkIn(withSparks)) };
  }
  return { set: COLUMN_SETS.find((set) => sparkIn(set) >= 0) ?? [], sparkColumns: 0 };
}

function faultLines(faults: readonly string[], { columns, paint }: BlockOptions): readonly string[] {
  const left = faults.length - FAULTS_SHOWN_MAX;
  const shown = faults.slice(0, FAULTS_SHOWN_MAX).map((fault) => paint.warning(cut(`⚡ ${fault}`, columns - 2)));
  return left > 0 ? [...shown, paint.warning(cut(`and ${left} more faults`, columns - 1))] : shown;
}

function durationCell(durationMs: number): string {
  return durationMs === 0 ? "–" : formatMs(durationMs);
}

function cut(text: string, width: number): string {
  return text.length <= width ? text : `${text.slice(0, Math.max(0, width - 1))}${width > 0 ? "…" : ""}`;
}

/**
 * A series of numbers as a row of blocks, the latest at the right.
 * The last `width` values, from 0 to their largest; a gap where there was none. Exactly `width` characters.
 */
function formatSparkline(values: readonly (number | null)[], width: number): string {
  const shown = values.slice(Math.max(0, values.length - width));
  const largest = Math.max(0, ...shown.map((value) => value ?? 0));
  return shown
    .map((value) => (value === null ? " " : blockOf(value, largest)))
    .join("")
    .padStart(width);
}

function blockOf(value: number, largest: number): string {
  const height = largest === 0 ? 0 : Math.ceil((value / largest) * BLOCKS.length) - 1;
  return BLOCKS[Math.max(0, height)] ?? "";
}
