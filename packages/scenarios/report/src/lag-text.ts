// What the `lag` faults of an episode did to clients, in words.
import { sumOf } from "@kvorum/base";
import { placeOf } from "@kvorum/wan";
import { countText } from "./cells.ts";
import type { Citations } from "./citations.ts";
import type { Report } from "./report.ts";
import type { FaultRow, LagPeriod } from "./trace-schema.ts";

type ClientCounts = LagPeriod["clients"][number];

/** One clause per client region, the most affected first. Empty without a lag among the faults. */
export function lagClauses(
  faults: readonly FaultRow[],
  { lagPeriods = [] }: Report,
  cite: Citations,
): readonly string[] {
  const clients = lagPeriods
    .filter(({ fromMs, toMs }) => faults.some(({ kind, atMs }) => kind === "lag" && fromMs <= atMs && atMs <= toMs))
    .flatMap((period) => period.clients);
  const harmOf = (rows: readonly ClientCounts[]): number => sumOf(rows, ({ failed, staleMax }) => failed + staleMax);
  return [...Map.groupBy(clients, ({ region }) => region)]
    .sort(([, a], [, b]) => harmOf(b) - harmOf(a))
    .map(([region, rows], i) => `${i === 0 ? "during the lag, " : ""}${regionText(region, rows, cite)}`);
}

function regionText(region: string, rows: readonly ClientCounts[], cite: Citations): string {
  const sum = (field: Exclude<keyof ClientCounts, "region">): number => sumOf(rows, (row) => row[field]);
  const count = (name: string, { low, high }: Readonly<Record<"low" | "high", number>>, noun?: string): string =>
    countText(cite.range(`lagPeriod.${name}`, { value: high, low, high }, { region }), noun);
  const exact = (name: string, value: number, noun?: string): string => count(name, { low: value, high: value }, noun);
  const operations = sum("succeeded") + sum("failed");
  const failed = `${exact("failed", sum("failed"))} of ${exact("operations", operations, "operation")} in ${placeOf(region)} failed`;
  if (sum("eventualReads") === 0) {
    return failed;
  }
  const stale = count("stale", { low: sum("staleMin"), high: sum("staleMax") });
  return `${failed}, and ${stale} of ${exact("eventualReads", sum("eventualReads"), "eventual read")} returned stale data`;
}
