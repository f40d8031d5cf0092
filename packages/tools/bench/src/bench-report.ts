// The report of `kvorum bench` when there is no peer to compare with: each result against this machine's baseline
// (floor).
import { mustExist } from "@kvorum/base";
import type { EchoRates } from "./baselines/echo-client.ts";
import { type BenchReport, type BenchRow, comparedRows, rateRow } from "./bench-row.ts";
import type { Rate } from "./closed-loop.ts";
import { IN_FLIGHT_LEVELS } from "./limits.ts";
import type { SideRounds } from "./side-by-side/measure-side-by-side.ts";
import { medianRate } from "./side-by-side/side-by-side-report.ts";

export interface Baselines {
  readonly fdatasync: Rate;
  readonly lmdbPuts: readonly Rate[];
  readonly echo: EchoRates;
}

/**
 * Rates first, each with its p50 and p99, then the measured baselines. Writes are compared with plain LMDB, and reads
 * with an echo of the same responses through the library's codec. The raw echo shows what a custom codec could gain.
 */
export function baselinesReport(
  rounds: readonly SideRounds[],
  { baselines, skipped }: { readonly baselines: Baselines; readonly skipped: readonly string[] },
): BenchReport {
  const { fdatasync, lmdbPuts, echo } = baselines;
  return {
    beside: "floor",
    rows: [
      ...rounds.flatMap(({ operation, name, levels, kvorum }) =>
        comparedRows({
          what: name,
          levels,
          rates: kvorum.map(medianRate),
          baselines: operation === "set" ? lmdbPuts : echo.messages,
        }),
      ),
      rateRow("floor: 4 KiB append + fdatasync, alone", fdatasync, null),
      ...baselineRows("floor: LMDB put + flush", lmdbPuts),
      ...baselineRows("floor: gRPC echo, one call per operation", echo.unary),
      ...baselineRows("floor: gRPC echo, 64 operations a message, proto-loader", echo.messages),
      ...baselineRows("floor: gRPC echo, batched per loop iteration, raw bytes", echo.packed),
    ],
    skipped,
  };
}

function baselineRows(what: string, rates: readonly Rate[]): readonly BenchRow[] {
  return IN_FLIGHT_LEVELS.map((inFlight, i) =>
    rateRow(`${what}, ${inFlight} in flight`, mustExist(rates[i], `${what} at ${inFlight}`), null),
  );
}
