// report.html: one self-contained file without scripts, readable on a phone and printable. The answer, its charts, the medians
// and the checks fill the first screen, and details follow. Each number of the details carries its path in report.json (metric.ts).

import { formatMs } from "@kvorum/base";
import { DRAWING_STYLE, type Markup, markup, STATIC_PAGE_POLICY } from "@kvorum/drawing";
import { Fragment, h } from "preact";
import { renderToString } from "preact-render-to-string";
import { builtInTopicOf, checkTitle } from "../check-title.ts";
import { episodesOf } from "../episodes.ts";
import { isLinkAsConfigured } from "../links.ts";
import { type Check, isReportOk, outcomeOf, type Report, runVerdictOf, type Verdict } from "../report.ts";
import { failuresLine, verdictOf } from "../summary.ts";
import type { WorkloadRow } from "../trace-schema.ts";
import { answerSection, episodesSection, functionsSection, mediansSection } from "./answer-section.ts";
import { distributionsSection, visibilitySection } from "./distributions-section.ts";
import { linksSection } from "./links-section.ts";
import { mapSection } from "./map-section.ts";
import { count, member, metricValue, PAGE_REPORT } from "./metric.ts";
import { failoversSection, outagesSection, recoveriesSection } from "./outages-section.ts";
import { phasesSection, regionsSection } from "./regions-section.ts";
import { routesSection } from "./routes-section.ts";
import { leadingCharts, seriesSection } from "./series-section.ts";
import { spaceTimeSection } from "./space-time-section.ts";
import { staleSection } from "./stale-section.ts";
import { REPORT_STYLE } from "./style.ts";

/** The look of each verdict, in display order. */
const OUTCOMES: Readonly<Record<Verdict, { readonly mark: string; readonly tone: string }>> = {
  failed: { mark: "✗", tone: "bad" },
  inconclusive: { mark: "?", tone: "open" },
  passed: { mark: "✓", tone: "good" },
};

const hasFaults = ({ faults }: Report): boolean => faults.length > 0;
const never = (): boolean => false;

/** The sections below the summary and checks, in reading order. */
const SECTIONS: readonly PageSection[] = [
  { id: "episodes", label: "episodes", title: "All episodes", render: episodesSection },
  { id: "recovery", label: "recovery", title: "What each fault cost", render: recoveriesSection },
  { id: "regions", label: "metrics", title: "Metrics by region", render: regionsSection },
  {
    id: "phases",
    label: "phases",
    title: "Phase by phase",
    render: phasesSection,
    fold: { about: "the same metrics for each phase", isOpen: never },
  },
  {
    id: "series",
    label: "over time",
    title: "Over time",
    render: seriesSection,
    fold: { about: "more charts of latency, throughput, lag, and data at risk", isOpen: hasFaults },
  },
  {
    id: "distributions",
    label: "distributions",
    title: "Distributions",
    render: distributionsSection,
    fold: { about: "the definition and distribution of each metric", isOpen: never },
  },
  {
    id: "visible",
    label: "visible after t",
    title: "P(visible after t)",
    render: visibilitySection,
    fold: { about: "the probability that a write is visible after a given time", isOpen: never },
  },
  { id: "outages", label: "outages", title: "Outages", render: outagesSection },
  { id: "failovers", label: "failovers", title: "Failovers", render: failoversSection },
  { id: "stale", label: "stale reads", title: "Stale reads", render: staleSection },
  { id: "space-time", label: "space and time", title: "Space and time", render: spaceTimeSection },
  { id: "durability", label: "durability", title: "Durability", render: durabilitySection },
  {
    id: "workloads",
    label: "workloads",
    title: "Workloads",
    render: workloadsSection,
    fold: { about: "the counters of each workload", isOpen: never },
  },
  {
    id: "links",
    label: "links",
    title: "Links",
    render: linksSection,
    fold: {
      about: "traffic, and round trips measured against configured",
      isOpen: ({ links, saturation = [] }) => saturation.length > 0 || !links.every(isLinkAsConfigured),
    },
  },
  {
    id: "map",
    label: "map",
    title: "Where",
    render: mapSection,
    fold: { about: "the regions on a map", isOpen: never },
  },
  { id: "repeat", label: "repeat it", title: "Reproduce this run", render: reproductionSection },
];

/** The whole page as text. The same report always gives the same page. */
export function renderReportPage(report: Report): string {
  const sections = SECTIONS.flatMap((section) => {
    const body = section.render(report);
    return body === null ? [] : [{ section, body }];
  });
  const page = markup`<html lang="en">
<head>
<meta charset="utf-8"/>
<meta http-equiv="Content-Security-Policy" content=${STATIC_PAGE_POLICY}/>
<meta name="viewport" content="width=device-width, initial-scale=1"/>
<meta name="color-scheme" content="light dark"/>
<title>${report.title} · kvorum</title>
${style()}
</head>
<body>
<a class="skip" href="#report">Skip to the report</a>
${contents([{ id: "checks", label: "checks" }, ...sections.map(({ section }) => section)])}
<main id="report" tabindex="-1">
${headerSection(report)}
${answerSection(report)}
${routesSection(report)}
<div class="lead">
<div id="timeline">${leadingCharts(report)}</div>
<div>${functionsSection(report)}${mediansSection(report)}${checksSection(report)}</div>
</div>
${sections.map(({ section, body }) => sectionMarkup(section, body, report))}
</main>
${footer(report)}
</body>
</html>`;
  return `<!doctype html>${renderToString(h(PAGE_REPORT.Provider, { value: report }, page))}\n`;
}

/** CSS must not be HTML-escaped: entities are not decoded in a style element. */
function style(): Markup {
  return h(Fragment, null, h("style", { dangerouslySetInnerHTML: { __html: `${DRAWING_STYLE}${REPORT_STYLE}` } }));
}

function contents(sections: readonly Pick<PageSection, "id" | "label">[]): Markup {
  return markup`<nav aria-label="Contents"><ul class="scroll">${sections.map(({ id, label }) => markup`<li><a href="#${id}">${label}</a></li>`)}</ul></nav>`;
}

/** The durability guarantee, and whether it was met. */
function durabilitySection({ durability, scale }: Report): Markup {
  const { acknowledged, lost, lostUncertified, datacentersDurableAtAckMin } = durability;
  return markup`<p class="note">After the run, every ${scale === undefined ? "acknowledged" : "simulated"} write was looked up in the leader's log. Writes that a forced failover discarded count as lost, and are listed in its certificate.</p>
<dl class="numbers">
<div><dt>acknowledged</dt><dd>${count("durability.acknowledged", acknowledged)}</dd></div>
<div><dt>lost</dt><dd class="${lost > 0 ? "bad" : "good"}">${count("durability.lost", lost)}</dd></div>
<div><dt>lost and uncertified</dt><dd class="${lostUncertified > 0 ? "bad" : "good"}">${count("durability.lostUncertified", lostUncertified)}</dd></div>
<div><dt>minimum durable copies at acknowledgement</dt><dd>${count("durability.datacentersDurableAtAckMin", datacentersDurableAtAckMin)}</dd></div>
</dl>`;
}

/** Null without workloads. */
function workloadsSection({ workloads }: Report): Markup | null {
  return workloads.length === 0
    ? null
    : markup`<ul class="workloads">${workloads.map((workload, i) => workloadItem(workload, `workloads[${i}]`))}</ul>`;
}

function workloadItem({ name, kind, region, counts }: WorkloadRow, path: string): Markup {
  const numbers = Object.entries(counts).map(
    ([what, value]) => markup`<div><dt>${what}</dt><dd>${count(member(`${path}.counts`, what), value)}</dd></div>`,
  );
  return markup`<li><strong>${name}</strong> <small>${kind}, in ${region}</small><dl class="counts">${numbers}</dl></li>`;
}

/** How to reproduce the run. */
function reproductionSection(report: Report): Markup {
  return markup`<pre>${report.command}</pre>
<p class="note">Seed ${metricValue({ path: "seed", value: report.seed, text: String(report.seed) })} fixes the schedule, the keys and the emulated links; ${report.mode === "live" ? "real processes add their own timing" : "virtual time repeats exactly"}.</p>`;
}

/** Names the scenario, topology and versions that produced the report. */
function footer(report: Report): Markup {
  return markup`<footer>${report.scenario} · topology ${report.topology.name} · started ${report.startedAt} · ${metricValue({ path: "durationMs", value: report.durationMs, text: formatMs(report.durationMs) })} recorded · kvorum ${report.versions.kvorum} · Node ${report.versions.node}</footer>`;
}

export interface PageSection {
  /** The anchor id. */
  readonly id: string;
  /** The label in the table of contents. */
  readonly label: string;
  readonly title: string;
  /** The body; null if there is nothing to show. */
  readonly render: (report: Report) => Markup | null;
  /** Absent if it cannot be collapsed. */
  readonly fold?: {
    /** Describes the content while it is collapsed. */
    readonly about: string;
    /** Whether it starts expanded for this run. */
    readonly isOpen: (report: Report) => boolean;
  };
}

/** Browsers expand a collapsed element when navigating to an id inside it, so the id goes inside. */
function sectionMarkup({ id, title, fold }: PageSection, body: Markup, report: Report): Markup {
  return fold === undefined
    ? markup`<section id="${id}">
<h2>${title}</h2>
${body}
</section>`
    : markup`<section class="folded"><details open=${fold.isOpen(report)}>
<summary><h2>${title}</h2> <small>${fold.about}</small></summary>
<div id="${id}">
${body}
</div>
</details></section>`;
}

/** Title, verdict, description, and the kind of run. A verdict is green only if nothing went wrong. */
function headerSection(report: Report): Markup {
  const isCalm = failuresLine(report) === "" && runVerdictOf(report) === "passed" && episodesOf(report).length === 0;
  const passedStyle = isCalm ? { tone: "good", mark: "✓ " } : { tone: "open", mark: "" };
  const { tone, mark } = isReportOk(report) ? passedStyle : { tone: "bad", mark: "✗ " };
  return markup`<header class="run">
<h1>${report.title}</h1>
<a class="verdict ${tone}" href=${isReportOk(report) ? "#checks" : "#failed"}><span aria-hidden="true">${mark}</span>${verdictOf(report)}</a>
<p class="facts">${report.description} ${report.aborted ? "The run was stopped early; its results are partial. " : ""}<span>${report.mode === "live" ? "On processes" : "On virtual time"}${report.scale === undefined ? "" : ", sampled"} · seed ${metricValue({ path: "seed", value: report.seed, text: String(report.seed) })} · ${metricValue({ path: "durationMs", value: report.durationMs, text: formatMs(report.durationMs) })} recorded</span></p>
</header>`;
}

/** Each check and its result, failures first. The built-in ones that passed are collapsed. */
function checksSection(report: Report): Markup {
  const order = Object.keys(OUTCOMES);
  const rankOf = (check: Check): number => order.indexOf(outcomeOf(check));
  const routine = report.checks.filter(
    (check) => outcomeOf(check) === "passed" && builtInTopicOf(check.name) !== undefined,
  );
  const others = report.checks.filter((check) => !routine.includes(check)).toSorted((a, b) => rankOf(a) - rankOf(b));
  return markup`<section id="checks">
<h2>Expectations and checks</h2>
<ul class="checks">${others.map(checkItem)}</ul>
${routine.length === 0 ? null : markup`<details><summary>Built-in checks that passed: ${routine.map(({ name }) => builtInTopicOf(name)).join(", ")}</summary><ul class="checks">${routine.map(checkItem)}</ul></details>`}
</section>`;
}

function checkItem(check: Check): Markup {
  const { mark, tone } = OUTCOMES[outcomeOf(check)];
  return markup`<li class="${tone}"><span class="mark" role="img" aria-label="${outcomeOf(check)}">${mark}</span><span>${checkTitle(check.name)}</span><span class="detail">${check.detail}</span></li>`;
}
