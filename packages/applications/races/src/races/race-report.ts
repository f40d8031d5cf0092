// The result of findRaces(), which is also the JSON of `kvorum races`, and its text.

import { counted, mustExist } from "@kvorum/base";
import type { SavedRead } from "@kvorum/preload/recording";
import { GAPS_SHOWN_MAX } from "../limits.ts";
import type { Cause } from "../report/diagnose.ts";
import { formatRows, type TraceRow } from "../report/format-trace.ts";
import { type FailedCallResult, formatFailedCalls, mergeFailedCalls } from "./failed-call-results.ts";
import { formatReads, type ReadResult } from "./read-results.ts";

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
  /** The routes or actions of those pairs. */
  readonly routes: readonly string[];
  readonly schedule: readonly TraceRow[];
  /** The parts of the outcome that differ from the closest serial order, and what that order gives. */
  readonly observed: readonly string[];
  readonly serial: readonly string[];
  /** What to list in `accept`: cause, action and the key's fixed parts, which survive edits of the code. */
  readonly ids: readonly string[];
  readonly isAccepted: boolean;
}

export interface NotChecked {
  /** Of a pair, or of one request. */
  readonly names: readonly string[];
  readonly reason: string;
  /** The request wrote in the recording, and the application no longer has its route. */
  readonly isOutdated?: boolean;
  /** The pair shares only keys that most routes use, such as a rate limiter's, and so is searched last. */
  readonly isLowPriority?: boolean;
}

export interface WriteLine {
  /** `file:line` of a call that wrote, in the recording or in the search. */
  readonly site: string;
  /** `file:line` of the call to that line's function, if the stack shows it. A shared helper has one entry per caller. */
  readonly caller?: string | undefined;
  readonly routes: readonly string[];
  /** The fixed parts of the keys that it wrote in each route, such as `user/balance`. */
  readonly keys?: readonly { readonly route: string; readonly key: string }[] | undefined;
  /** These routes ran it in a pair that was checked. */
  readonly isSearched: boolean;
}

/** Of the route's replayed request with the most. */
export interface RouteRoundTrips {
  readonly route: string;
  /** Sequential round trips to the primary region. */
  readonly roundTrips: number;
  /** `file:line` of each call to that region. */
  readonly sites: readonly string[];
}

export interface RaceReport {
  /**
   * Some pair was checked, the recording is not outdated, and no race was found apart from accepted ones, nor a regression.
   * Without a baseline, `kvorum races` also requires a complete search.
   */
  readonly ok: boolean;
  readonly findings: readonly Finding[];
  /** Those that were checked. */
  readonly pairs: number;
  /** Pairs of which every schedule was run. */
  readonly exhaustivePairs: number;
  /** Pairs whose search the time limit ended or prevented. */
  readonly outOfTimePairs: number;
  readonly runs: number;
  readonly notChecked: readonly NotChecked[];
  readonly warnings: readonly string[];
  readonly writeLines?: readonly WriteLine[];
  /** How many recorded requests were replayed. Absent in a report about a file's actions alone. */
  readonly requests?: number;
  /** For each line of a recording that makes a strong read, whether it could be eventual. It does not affect `ok`. */
  readonly reads?: readonly ReadResult[];
  /** For each route of a recording, what a failed KV call leaves behind. It does not affect `ok`. */
  readonly failedCalls?: readonly FailedCallResult[];
  readonly routes?: readonly RouteRoundTrips[];
  /** The routes of which every recorded request got its recorded status when it was replayed alone. */
  readonly replayedRoutes?: readonly string[];
  /** The consistency levels of a recording's reads. Absent if it does not have them. */
  readonly readLevels?: readonly SavedRead[] | undefined;
  /** What is worse than in the baseline, apart from races. Absent without a baseline. */
  readonly regressions?: readonly string[];
}

/** The name under which all queue handlers are measured. */
export const QUEUE_ROUTE = "queue";
export const OUT_OF_TIME = "the time was used up: raise --time";

const HEADINGS: Readonly<Record<FindingKind, string>> = {
  race: "Race",
  conflict: "Conflict error",
  "stale-read": "Legal stale read",
};
const PAIRS_SHOWN_MAX = 6;

export function isPassing(findings: readonly Finding[], pairs: number, notChecked: readonly NotChecked[]): boolean {
  const isRaceFree = findings.every(({ kind, isAccepted }) => kind !== "race" || isAccepted);
  return pairs > 0 && isRaceFree && !notChecked.some(({ isOutdated }) => isOutdated);
}

/** In the order of the source. A line and its caller have two entries if they were searched in only some of their routes. */
export function mergeWriteLines(lines: readonly WriteLine[]): readonly WriteLine[] {
  const routesOf = (group: readonly WriteLine[]): string[] => [...new Set(group.flatMap((it) => it.routes))].sort();
  return [...Map.groupBy(lines, placeOf).values()]
    .flatMap((group) => {
      const { site, caller } = mustExist(group[0], "a line");
      const searched = routesOf(group.filter(({ isSearched }) => isSearched));
      const others = routesOf(group).filter((route) => !searched.includes(route));
      const keys = [
        ...new Map(group.flatMap((it) => it.keys ?? []).map((it) => [`${it.route}\n${it.key}`, it])).values(),
      ];
      return [
        { site, caller, routes: searched, isSearched: true },
        { site, caller, routes: others, isSearched: false },
      ]
        .filter(({ routes }) => routes.length > 0)
        .map((line) => ({ ...line, keys: keys.filter(({ route }) => line.routes.includes(route)) }));
    })
    .sort((a, b) => placeOf(a).localeCompare(placeOf(b), "en", { numeric: true }));
}

/** Such as `db.ts:2 < main.ts:7`, as in a request's profile. */
export function placeOf({ site, caller }: Pick<WriteLine, "site" | "caller">): string {
  return caller === undefined ? site : `${site} < ${caller}`;
}

/** A route or an id without the numbers of its secrets' placeholders, which each process assigns by itself. */
export function comparable(name: string): string {
  return name.replace(/<hidden \d+>/g, "<hidden>");
}

export function unusedIdWarnings(accept: readonly string[], findings: readonly Finding[]): string[] {
  return accept.filter((id) => !findings.some(({ ids }) => ids.includes(id))).map(unusedIdWarning);
}

/** For a caller that decides again whether these ids are unused. A report's JSON has its warnings only as text. */
export function withoutUnusedIdWarnings(warnings: readonly string[], ids: readonly string[]): string[] {
  const removed = new Set(ids.map(unusedIdWarning));
  return warnings.filter((warning) => !removed.has(warning));
}

function unusedIdWarning(id: string): string {
  return `the accepted id ${JSON.stringify(id)} matches no finding`;
}

/** @param accept the ids that all the searches were given */
export function mergeRaceReports(reports: readonly RaceReport[], accept: readonly string[]): RaceReport {
  const findings = mergeFindings(reports);
  const sum = (field: "pairs" | "exhaustivePairs" | "outOfTimePairs" | "runs" | "requests"): number =>
    reports.reduce((total, report) => total + (report[field] ?? 0), 0);
  // An id that one search did not use may match a finding of another.
  const warnings = withoutUnusedIdWarnings([...new Set(reports.flatMap((report) => report.warnings))], accept);
  const notChecked = reports.flatMap((report) => report.notChecked);
  return {
    ok: isPassing(findings, sum("pairs"), notChecked),
    findings,
    pairs: sum("pairs"),
    exhaustivePairs: sum("exhaustivePairs"),
    runs: sum("runs"),
    outOfTimePairs: sum("outOfTimePairs"),
    notChecked,
    writeLines: mergeWriteLines(reports.flatMap(({ writeLines = [] }) => writeLines)),
    warnings: [...warnings, ...unusedIdWarnings(accept, findings)],
    ...(reports.some(({ requests }) => requests !== undefined) && {
      requests: sum("requests"),
      reads: reports.flatMap(({ reads = [] }) => reads),
      failedCalls: mergeFailedCalls(reports.flatMap(({ failedCalls = [] }) => failedCalls)),
      routes: slowestByRoute(reports.flatMap(({ routes = [] }) => routes)),
      replayedRoutes: reports.flatMap(({ replayedRoutes = [] }) => replayedRoutes),
      readLevels: reports.some(({ readLevels }) => readLevels)
        ? reports.flatMap(({ readLevels = [] }) => readLevels)
        : undefined,
    }),
  };
}

/** Findings with one cause at one line become one. Races come first. */
function mergeFindings(reports: readonly RaceReport[]): readonly Finding[] {
  const causeOf = ({ kind, cause, site, ids, isAccepted }: Finding): string =>
    [kind, cause, site || ids, isAccepted].join(" ");
  const merged: Finding[] = [];
  for (const { findings } of reports) {
    // Two findings of one report have different causes, even at the same line.
    const earlier = merged.map(causeOf);
    for (const finding of findings) {
      const at = earlier.indexOf(causeOf(finding));
      const same = merged[at];
      if (same === undefined) {
        merged.push(combineFindings([finding]));
      } else {
        merged[at] = combineFindings([same, finding]);
      }
    }
  }
  return merged.sort((a, b) => Number(b.kind === "race") - Number(a.kind === "race"));
}

/** The first finding, with the pairs, routes and ids of all. */
function combineFindings(findings: readonly [Finding, ...Finding[]]): Finding {
  return {
    ...findings[0],
    pairs: findings.flatMap(({ pairs }) => pairs),
    routes: [...new Set(findings.flatMap(({ routes }) => routes))],
    ids: [...new Set(findings.flatMap(({ ids }) => ids))],
  };
}

function slowestByRoute(all: readonly RouteRoundTrips[]): readonly RouteRoundTrips[] {
  const ascending = all.toSorted((a, b) => a.roundTrips - b.roundTrips || a.sites.length - b.sites.length);
  return [...new Map(ascending.map((it) => [it.route, it])).values()].sort((a, b) => (a.route < b.route ? -1 : 1));
}

/** The summary is the last line, so that it stays on the screen. */
export function formatRaceReport(report: RaceReport): string {
  return formatRaceReportWith(report, []);
}

/** @param notes paragraphs that precede the summary */
export function formatRaceReportWith(report: RaceReport, notes: readonly string[]): string {
  const open = report.findings.filter(({ isAccepted }) => !isAccepted);
  const sites = [...new Set(open.flatMap(({ kind, site }) => (kind === "race" && site !== "" ? site : [])))];
  const paragraphs = [
    ...open.map((it) => formatFinding(it, report)),
    formatReads(report.reads ?? []),
    formatFailedCalls(report.failedCalls ?? []),
    formatGaps(gapsOf(report)),
    ...report.warnings.map((warning) => `Warning: ${warning}`),
    ...notes,
    (report.regressions ?? []).map((regression) => `Regression: ${regression}`).join("\n"),
    summaryOfRaceReport(report) + (sites.length === 0 ? "" : ` To fix: ${sites.join(", ")}.`),
  ];
  return `${paragraphs.filter(Boolean).join("\n\n")}\n`;
}

function formatGaps(gaps: readonly string[]): string {
  const omitted = gaps.length - GAPS_SHOWN_MAX;
  const shown = omitted > 1 ? [...gaps.slice(0, GAPS_SHOWN_MAX), `${omitted} more; --json and --out list all`] : gaps;
  return shown.map((gap) => `Not checked: ${gap}`).join("\n");
}

/** The requests, pairs and lines that the search left out. */
export function gapsOf({ notChecked, writeLines = [] }: RaceReport): readonly string[] {
  const late = notChecked.filter(({ reason }) => reason === OUT_OF_TIME);
  const others = notChecked.filter(({ reason }) => reason !== OUT_OF_TIME);
  return [
    ...new Set(others.map(({ names, reason }) => `${names.join(" + ")}: ${reason}`)),
    ...(late.length === 0 ? [] : [`${formatPairs(late.map(({ names }) => names))}: ${OUT_OF_TIME}`]),
    ...writeLines
      .filter(({ isSearched }) => !isSearched)
      .map(
        (line) => `${placeOf(line)}, which writes in ${line.routes.join(", ")}: no checked pair ran this line there`,
      ),
  ];
}

export function isCompleteSearch(report: RaceReport): boolean {
  return report.outOfTimePairs === 0 && gapsOf(report).length === 0;
}

export function summaryOfRaceReport(report: RaceReport): string {
  const { regressions, ok } = report;
  const count = regressions?.length ? `${counted(regressions.length, "regression")}. ` : "";
  const gate = ok ? "Passed against the baseline. " : `Failed against the baseline. ${count}`;
  return (regressions === undefined ? "" : gate) + summaryOfSearch(report);
}

function summaryOfSearch(report: RaceReport): string {
  const { findings, pairs, exhaustivePairs, outOfTimePairs, runs, notChecked, requests, writeLines = [] } = report;
  const further = outOfTimePairs === 0 ? "" : ` ${describeUnfinished(report)}`;
  const outdated = notChecked.some(({ isOutdated }) => isOutdated) ? " The recording is outdated: record again." : "";
  const noRace = isCompleteSearch(report) ? "No races" : "Incomplete search: 0 races so far";
  if (pairs === 0 && findings.length === 0) {
    return `Nothing was checked.${further}${outdated}`;
  }
  const open = findings.filter(({ isAccepted }) => !isAccepted);
  const count = (kind: FindingKind): number => open.filter((finding) => finding.kind === kind).length;
  const accepted = findings.length - open.length;
  const totals = [
    count("race") === 0 ? noRace : counted(count("race"), "race"),
    ...(count("conflict") > 0 ? [counted(count("conflict"), "conflict error")] : []),
    ...(count("stale-read") > 0 ? [counted(count("stale-read"), "legal stale read")] : []),
    ...(accepted > 0 ? [`${accepted} accepted`] : []),
  ];
  const reach = exhaustivePairs === pairs ? "exhaustive" : `exhaustive for ${counted(exhaustivePairs, "pair")}`;
  const subject = `${counted(pairs, "pair")} of ${requests === undefined ? "actions" : "requests"}`;
  const rest = notChecked.length === 0 ? "" : `; ${notChecked.length} not checked`;
  const searched = writeLines.filter(({ isSearched }) => isSearched).length;
  const total = counted(writeLines.length, "line that writes", "lines that write");
  const lines = requests === undefined ? "" : ` Searched ${searched} of ${total}.`;
  const schedules = `${counted(runs, "schedule")}, ${reach}`;
  return `${totals.join(", ")} in ${subject} (${schedules})${rest}.${lines}${further}${outdated}`;
}

function describeUnfinished({ outOfTimePairs, notChecked }: RaceReport): string {
  const late = notChecked.filter(({ reason }) => reason === OUT_OF_TIME);
  const common = late.filter(({ isLowPriority }) => isLowPriority).length;
  const additions = [
    [outOfTimePairs - late.length, "more schedules of ", ""],
    [late.length - common, "", " not yet checked"],
    [common, "", " sharing only keys that most routes use"],
  ] as const;
  const texts = additions.flatMap(([count, before, after]) =>
    count > 0 ? before + counted(count, "pair") + after : [],
  );
  return `The time ran out with ${counted(outOfTimePairs, "pair")} unfinished. A larger --time would add ${texts.join(", and ")}.`;
}

function formatPairs(pairs: Finding["pairs"]): string {
  const more = pairs.length > PAIRS_SHOWN_MAX ? `, and ${pairs.length - PAIRS_SHOWN_MAX} more` : "";
  return (
    pairs
      .slice(0, PAIRS_SHOWN_MAX)
      .map((pair) => pair.join(" + "))
      .join(", ") + more
  );
}

function formatFinding(finding: Finding, report: RaceReport): string {
  const { kind, explanation, fix, pairs, schedule, observed, serial, ids } = finding;
  const labelled = (label: string, lines: readonly string[]): string[] =>
    lines.map((line, i) => `${(i === 0 ? label : "").padEnd(10)}${line}`);
  const body = [
    explanation,
    "",
    ...(kind === "race" ? [...formatRows(schedule).split("\n"), ""] : []),
    ...labelled("observed", observed),
    ...labelled("serial", serial),
    ...labelled("pairs", [formatPairs(pairs)]),
    ...labelled("routes", pairs.length > PAIRS_SHOWN_MAX ? [finding.routes.join(", ")] : []),
    ...labelled("fix", [fix]),
    ...labelled("accept", [ids.map((id) => JSON.stringify(id)).join(", ")]),
  ];
  return [headingOf(finding, report), ...body.map((line) => `  ${line}`.trimEnd())].join("\n");
}

export function headingOf({ kind, cause, site, pairs }: Finding, { requests }: RaceReport): string {
  const heading = `${HEADINGS[kind]}${kind === "race" ? `: ${cause}` : ""}${site === "" ? "" : ` at ${site}`}`;
  return requests === undefined ? heading : `${heading}, between ${pairs[0]?.join(" and ")}`;
}
