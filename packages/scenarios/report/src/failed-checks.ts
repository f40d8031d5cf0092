// The paragraph that a report with a failed check opens with: the check, when and where it failed, and what coincided with that.
import { formatCount, formatList } from "@kvorum/base";
import { placeOf } from "@kvorum/wan";
import { checkTitle } from "./check-title.ts";
import { Citations } from "./citations.ts";
import type { EpisodeText } from "./episode-text.ts";
import { periodOfOverload } from "./episodes.ts";
import { faultsText } from "./faults-text.ts";
import { FAILED_CHECKS_SHOWN_MAX } from "./limits.ts";
import { momentText } from "./moments.ts";
import { periodText } from "./period-text.ts";
import { failedChecksOf, type Report } from "./report.ts";
import { resourceOf } from "./summary.ts";
import type { Violation } from "./trace-schema.ts";

/** Empty if no check failed. Only the first check has its detail, since the list of checks repeats them all. */
export function failedChecksParagraphs(report: Report, isComplete: boolean): readonly EpisodeText[] {
  const failed = failedChecksOf(report);
  const shown = isComplete ? failed : failed.slice(0, FAILED_CHECKS_SHOWN_MAX);
  const [first] = shown;
  if (first === undefined) {
    return [];
  }
  const cite = new Citations();
  const [headline, ...others] = shown.map(
    ({ name, violation }) =>
      `The check "${checkTitle(name)}" failed${violation === undefined ? "" : violationText(violation, report, cite)}`,
  );
  const more =
    failed.length > shown.length ? [`${formatCount(failed.length - shown.length, "more check")} failed`] : [];
  const detail = [first.detail, ...others, ...more].map((text) => (/[.!?]$/.test(text) ? text : `${text}.`)).join(" ");
  return [{ headline: `${headline}:`, detail, results: cite.results }];
}

function violationText(violation: Violation, report: Report, cite: Citations): string {
  const { regions, fromMs, hasOthers } = violation;
  const period = cite.period("violation", { fromMs, toMs: violation.toMs ?? Infinity });
  const faults = violation.faults.flatMap((i) => report.faults[i] ?? []);
  const overloads = (report.saturation ?? []).filter((row) => {
    const overload = periodOfOverload(report, row);
    return overload.fromMs <= period.toMs && fromMs <= overload.toMs;
  });
  const full = [...new Set(overloads.map(resourceOf))];
  const causes = [
    ...(full.length === 0 ? [] : [`while ${formatList(full)} ${full.length === 1 ? "was" : "were"} full`]),
    ...(faults.length === 0 ? [] : [`during ${faultsText(faults, cite)}`]),
  ];
  const where = regions.length === 0 ? "" : ` in ${formatList(regions.map(placeOf))}`;
  const when = period.toMs === fromMs ? `at ${momentText(fromMs, report)}` : periodText(period, report);
  return [
    `${where} ${when}`,
    ...(causes.length === 0 && report.faults.length > 0 ? ["while no fault was active"] : causes),
    ...(hasOthers ? ["and at other times"] : []),
  ].join(", ");
}
