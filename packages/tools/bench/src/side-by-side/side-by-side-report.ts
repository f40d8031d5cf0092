// The report of two interleaved programs: each kvorum result next to the peer's.
import { assert, mustExist } from "@kvorum/base";
import { type BenchReport, type BenchRow, comparedRows } from "../bench-row.ts";
import type { Rate } from "../closed-loop.ts";
import type { SideRounds } from "./measure-side-by-side.ts";

/** Reports each side's median round for every operation and level. */
export function sideBySideReport(
  rounds: readonly SideRounds[],
  { beside, skipped }: Pick<BenchReport, "beside" | "skipped">,
): BenchReport {
  return { beside, rows: rounds.flatMap(rowsOf), skipped };
}

function rowsOf({ name, levels, kvorum, peer }: SideRounds): readonly BenchRow[] {
  const rowsFrom = (pick: (rates: readonly Rate[]) => Rate): readonly BenchRow[] =>
    comparedRows({ what: name, levels, rates: kvorum.map(pick), baselines: peer?.map(pick) ?? null });
  const byRound = (kvorum[0] ?? []).map((_, round) => rowsFrom((rates) => mustExist(rates[round], `round ${round}`)));
  return rowsFrom(medianRate).map((row, i) => {
    const ratios = byRound.flatMap((rows) => rows[i]?.ratio ?? []);
    return Math.min(...ratios) <= 1 && Math.max(...ratios) >= 1 ? { ...row, isAboutLevel: true } : row;
  });
}

export function medianRate(rates: readonly Rate[]): Rate {
  assert(rates.length % 2 === 1, `an odd number of rounds has a middle one, found ${rates.length}`);
  const ordered = rates.toSorted((a, b) => a.perSecond - b.perSecond);
  return mustExist(ordered[(rates.length - 1) / 2], "the middle round");
}
