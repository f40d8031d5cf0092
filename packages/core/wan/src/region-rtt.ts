// The built-in round-trip times between all places of the clouds. A topology may override any of them.
//
// tools/round-trips writes region-rtt.json, and region-rtt.notice.txt credits its sources. A row has the times from its place to the
// places above it, in ms; ~ marks a derived one. Rows stay text until they are needed, so loading the table costs nothing.
import { findRegionPlace } from "./region-places.ts";
import table from "./region-rtt.json" with { type: "json" };

export interface BuiltInRoundTrip {
  readonly rttMs: number;
  /** `measured`: a source has this pair of places. `derived`: it follows from the routes between other pairs. */
  readonly origin: "measured" | "derived";
}

export const ROUND_TRIP_SOURCES = "Skyplane and Azure, 2022–2026";

/** The median error against tables of AWS and Google Cloud that the fit did not use. docs/reference/fidelity.md#error has the method. */
export const ROUND_TRIP_ERROR_PERCENT = { all: 6, derived: 8 } as const;

/** Two regions of one place are in different buildings, often of different clouds. */
const WITHIN_PLACE: BuiltInRoundTrip = { rttMs: 4, origin: "derived" };

const PLACE_NAMES = Object.keys(table);
const ROWS = Object.values(table);
const parsedRows: (readonly BuiltInRoundTrip[])[] = [];

/** Between two different regions; undefined if one is a custom region. */
export function findBuiltInRoundTrip(a: string, b: string): BuiltInRoundTrip | undefined {
  const from = rowOf(a);
  const to = rowOf(b);
  if (from === -1 || to === -1) {
    return undefined;
  }
  const row = Math.max(from, to);
  parsedRows[row] ??= (ROWS[row] ?? "").split(" ").map(parseCell);
  return from === to ? WITHIN_PLACE : parsedRows[row][Math.min(from, to)];
}

/** One key for both directions of a pair of names. */
export function pairKey(a: string, b: string): string {
  return a < b ? `${a} ${b}` : `${b} ${a}`;
}

function rowOf(region: string): number {
  return PLACE_NAMES.indexOf(findRegionPlace(region)?.name ?? "");
}

function parseCell(cell: string): BuiltInRoundTrip {
  return { rttMs: Number(cell.replace("~", "")), origin: cell.startsWith("~") ? "derived" : "measured" };
}
