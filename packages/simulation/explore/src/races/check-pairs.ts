// Checks pairs of actions within a time budget, and groups their anomalies into a report.
import { PAIR_RUNS_DEFAULT, PAIR_RUNS_MIN } from "../limits.ts";
import type { CommonOptions } from "../options.ts";
import { type Anomaly, checkPair } from "./check-pair.ts";
import { type Finding, isPassing, type NotChecked, type RaceReport, unusedIdWarnings } from "./race-report.ts";
import type { Subject } from "./serial-outcomes.ts";
import type { TimeBudget } from "./time-budget.ts";

export interface Pair extends Omit<Subject, "options"> {
  /** The relative time of one run. */
  readonly cost: number;
  readonly onAnomaly?: (anomaly: Anomaly) => void;
}

export interface PairsOptions extends CommonOptions {
  readonly accept: readonly string[];
  readonly budget: TimeBudget;
  readonly onPairDone: () => void;
  /** Why the pair was not checked. Absent: the error ends the search. */
  readonly reasonOf?: (error: unknown) => string;
}

export const OUT_OF_TIME = "the time was used up: raise --time";

export async function checkPairs(pairs: readonly Pair[], options: PairsOptions): Promise<RaceReport> {
  const { accept, budget, reasonOf, runs: runsMax = PAIR_RUNS_DEFAULT, seed = 1 } = options;
  const found: { anomaly: Anomaly; pair: readonly string[] }[] = [];
  const notChecked: NotChecked[] = [];
  const totals = { pairs: 0, exhaustivePairs: 0, runs: 0 };
  for (const [i, pair] of pairs.entries()) {
    const names = pair.actions.map(({ name }) => name);
    const shouldHurry = budget.share(pair.cost / pairs.slice(i).reduce((sum, { cost }) => sum + cost, 0));
    const foundBefore = found.length;
    const hasEnough = (runs: number): boolean => runs >= Math.min(PAIR_RUNS_MIN, runsMax) || found.length > foundBefore;
    const onAnomaly = (given: Anomaly): void => {
      const anomaly = accept.includes(given.releasedId) ? { ...given, id: given.releasedId } : given;
      found.push({ anomaly, pair: names });
      pair.onAnomaly?.(anomaly);
    };
    const shouldStop = (runs: number): boolean => budget.isSpent || (hasEnough(runs) && shouldHurry());
    try {
      const subject = { ...pair, options: { runs: runsMax, seed, shouldHurry } };
      const coverage = budget.isSpent ? undefined : await checkPair(subject, { onAnomaly, shouldStop });
      if (coverage !== undefined && (coverage.isExhaustive || hasEnough(coverage.runs))) {
        totals.pairs++;
        totals.runs += coverage.runs;
        totals.exhaustivePairs += coverage.isExhaustive ? 1 : 0;
      } else {
        notChecked.push({ names, reason: OUT_OF_TIME });
      }
    } catch (error) {
      if (reasonOf === undefined) {
        throw error;
      }
      notChecked.push({ names, reason: reasonOf(error) });
    }
    options.onPairDone();
  }
  const findings = groupByCause(found, accept);
  const warnings = unusedIdWarnings(accept, findings);
  return { ok: isPassing(findings, totals.pairs), findings, ...totals, notChecked, warnings };
}

function groupByCause(
  found: readonly { anomaly: Anomaly; pair: readonly string[] }[],
  accept: readonly string[],
): readonly Finding[] {
  const groups = Map.groupBy(found, ({ anomaly: { kind, cause, site, id } }) =>
    [kind, cause, site || id, accept.includes(id)].join(" "),
  );
  const findings = [...groups.values()].flatMap((group): Finding[] => {
    if (group[0] === undefined) {
      return [];
    }
    const { id, releasedId, ...example } = group[0].anomaly;
    const pairs = [...new Map(group.map(({ pair }) => [pair.join("\n"), pair])).values()];
    const ids = [...new Set(group.map(({ anomaly }) => anomaly.id))];
    return [{ ...example, pairs, ids, isAccepted: accept.includes(id) }];
  });
  return findings.sort((a, b) => Number(b.kind === "race") - Number(a.kind === "race"));
}
