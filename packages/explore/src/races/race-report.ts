// The result of findRaces(), which is also the JSON of `kvorum races`, and its text.
import type { Cause } from "../report/diagnose.ts";
import { formatRows, type TraceRow } from "../report/format-trace.ts";
import { plural } from "../search/search.ts";

/**
 * - race: results or data that no serial order gives.
 * - conflict: an action reported a failed check to its caller, and the data is intact.
 * - stale-read: a result depends on a read that was allowed to be stale, and the data is intact.
 */
export type FindingKind = "race" | "conflict" | "stale-read";

export interface Finding {
  readonly kind: FindingKind;
  readonly cause: Cause | "stuck";
  /** `file:line` of the call to change. */
  readonly site: string;
  readonly explanation: string;
  readonly fix: string;
  /** The pairs of actions that show it. The schedule is of the first. */
  readonly pairs: readonly (readonly string[])[];
  readonly schedule: readonly TraceRow[];
  /** The parts of the outcome that differ from the closest serial order, and what that order gives. */
  readonly observed: readonly string[];
  readonly serial: readonly string[];
  /** What to list in `accept`: cause, action and key prefix, which survive edits of the code. */
  readonly ids: readonly string[];
  readonly isAccepted: boolean;
}

export interface RaceReport {
  /** No race was found, apart from accepted ones. */
  readonly ok: boolean;
  readonly findings: readonly Finding[];
  readonly pairs: number;
  /** Pairs of which every schedule was run. */
  readonly exhaustivePairs: number;
  readonly runs: number;
  readonly warnings: readonly string[];
}

const HEADINGS: Readonly<Record<FindingKind, string>> = {
  race: "Race",
  conflict: "Conflict error",
  "stale-read": "Legal stale read",
};
const PAIRS_SHOWN_MAX = 6;

export function formatRaceReport({ findings, pairs, exhaustivePairs, runs, warnings }: RaceReport): string {
  const open = findings.filter(({ isAccepted }) => !isAccepted);
  const count = (kind: FindingKind): number => open.filter((finding) => finding.kind === kind).length;
  const accepted = findings.length - open.length;
  const totals = [
    count("race") === 0 ? "No races" : plural(count("race"), "race"),
    ...(count("conflict") > 0 ? [plural(count("conflict"), "conflict error")] : []),
    ...(count("stale-read") > 0 ? [plural(count("stale-read"), "legal stale read")] : []),
    ...(accepted > 0 ? [`${accepted} accepted`] : []),
  ];
  const reach = exhaustivePairs === pairs ? "exhaustive" : `exhaustive for ${plural(exhaustivePairs, "pair")}`;
  const summary = `${totals.join(", ")} in ${plural(pairs, "pair")} of actions (${plural(runs, "schedule")}, ${reach}).`;
  return `${[...open.map(formatFinding), ...warnings.map((warning) => `Warning: ${warning}`), summary].join("\n\n")}\n`;
}

function formatFinding({
  kind,
  cause,
  site,
  explanation,
  fix,
  pairs,
  schedule,
  observed,
  serial,
  ids,
}: Finding): string {
  const more = pairs.length > PAIRS_SHOWN_MAX ? `, and ${pairs.length - PAIRS_SHOWN_MAX} more` : "";
  const labelled = (label: string, lines: readonly string[]): string[] =>
    lines.map((line, i) => `${(i === 0 ? label : "").padEnd(10)}${line}`);
  const body = [
    explanation,
    "",
    ...(kind === "race" ? [...formatRows(schedule).split("\n"), ""] : []),
    ...labelled("observed", observed),
    ...labelled("serial", serial),
    ...labelled("pairs", [
      `${pairs
        .slice(0, PAIRS_SHOWN_MAX)
        .map((pair) => pair.join(" + "))
        .join(", ")}${more}`,
    ]),
    ...labelled("fix", [fix]),
    ...labelled("accept", [ids.map((id) => JSON.stringify(id)).join(", ")]),
  ];
  const heading = `${HEADINGS[kind]}${kind === "race" ? `: ${cause}` : ""}${site === "" ? "" : ` at ${site}`}`;
  return [heading, ...body.map((line) => `  ${line}`.trimEnd())].join("\n");
}
