// The top of the page: the run, its verdict, and each expectation with its result.

import { formatMs, type Markup, markup } from "@kvorum/drawing";
import { checkTitle } from "../check-title.ts";
import { type Check, type CheckOutcome, isReportOk, outcomeOf, type Report } from "../report.ts";
import { notesOf, saturationWarning, verdictOf } from "../summary.ts";
import { metricValue } from "./metric.ts";

/** The visible and screen-reader labels of each outcome, in display order. */
const OUTCOMES: Readonly<
  Record<CheckOutcome, { readonly mark: string; readonly tone: string; readonly spoken: string }>
> = {
  failed: { mark: "✗", tone: "bad", spoken: "failed" },
  not_judged: { mark: "?", tone: "open", spoken: "inconclusive" },
  holds: { mark: "✓", tone: "good", spoken: "passed" },
};

/** Title, verdict, description, and one line on the kind of run. */
export function headerSection(report: Report): Markup {
  const ok = isReportOk(report);
  const warning = saturationWarning(report);
  return markup`<header>
<p class="eyebrow">kvorum scenario report</p>
<h1>${report.title}</h1>
${warning === "" ? null : markup`<p class="warning">${warning}</p>`}
${notesOf(report).map((note) => markup`<p class="note">${note}</p>`)}
<p class="verdict ${ok ? "good" : "bad"}"><span aria-hidden="true">${ok ? "✓" : "✗"}</span> ${verdictOf(report)}</p>
${report.aborted ? markup`<p class="note">The run was stopped early; its results are partial.</p>` : null}
<p class="lede">${report.description}</p>
<p class="facts">${report.mode === "live" ? "On processes" : "On virtual time"} · seed ${metricValue({ path: "seed", value: report.seed, text: String(report.seed) })} · ${metricValue({ path: "durationMs", value: report.durationMs, text: formatMs(report.durationMs) })} recorded · topology ${report.topology.name} · kvorum ${report.versions.kvorum}</p>
</header>`;
}

/** Each expectation and its result, failures first. */
export function checksSection(report: Report): Markup {
  const order = Object.keys(OUTCOMES);
  const rankOf = (check: Check): number => order.indexOf(outcomeOf(check));
  const failedFirst = report.checks.toSorted((a, b) => rankOf(a) - rankOf(b));
  return markup`<section id="checks">
<h2>Expectations and checks</h2>
<ul class="checks">${failedFirst.map(checkItem)}</ul>
</section>`;
}

function checkItem(check: Check): Markup {
  const { mark, tone, spoken } = OUTCOMES[outcomeOf(check)];
  return markup`<li class="${tone}"><span class="mark" role="img" aria-label="${spoken}">${mark}</span><span>${checkTitle(check.name)}</span><span class="detail">${check.detail}</span></li>`;
}
