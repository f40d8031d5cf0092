// report.html: one self-contained file without scripts, readable on a phone and printable. Verdict, summary and
// expectations come first, and details are collapsed. Every number carries its path in report.json (metric.ts).
import { DRAWING_STYLE, type Markup, markup, STATIC_PAGE_POLICY } from "@kvorum/drawing";
import { Fragment, h } from "preact";
import { renderToString } from "preact-render-to-string";
import { isLinkAsConfigured } from "../links.ts";
import type { Report } from "../report.ts";
import { durabilitySection, footer, reproductionSection, workloadsSection } from "./closing-sections.ts";
import { distributionsSection, visibilitySection } from "./distributions-section.ts";
import { linksSection } from "./links-section.ts";
import { mapSection } from "./map-section.ts";
import { failoversSection, outagesSection } from "./outages-section.ts";
import { overviewSection } from "./overview-section.ts";
import { type PageSection, sectionMarkup } from "./page-section.ts";
import { phasesSection } from "./phases-section.ts";
import { recoveriesSection } from "./recoveries-section.ts";
import { regionsSection } from "./regions-section.ts";
import { seriesSection } from "./series-section.ts";
import { spaceTimeSection } from "./space-time-section.ts";
import { staleSection } from "./stale-section.ts";
import { REPORT_STYLE } from "./style.ts";
import { checksSection, headerSection } from "./verdict-section.ts";

const hasFaults = ({ faults }: Report): boolean => faults.length > 0;
const never = (): boolean => false;

/** The sections below the summary and checks, in reading order. */
const SECTIONS: readonly PageSection[] = [
  { id: "regions", word: "metrics", title: "Metrics by region", render: regionsSection },
  {
    id: "phases",
    word: "phases",
    title: "Phase by phase",
    render: phasesSection,
    fold: { about: "the same metrics for each phase", isOpen: hasFaults },
  },
  {
    id: "series",
    word: "over time",
    title: "Over time",
    render: seriesSection,
    fold: { about: "latency, throughput, lag, and data at risk", isOpen: hasFaults },
  },
  {
    id: "distributions",
    word: "distributions",
    title: "Distributions",
    render: distributionsSection,
    fold: { about: "the definition and distribution of each metric", isOpen: never },
  },
  {
    id: "visible",
    word: "visible after t",
    title: "P(visible after t)",
    render: visibilitySection,
    fold: { about: "the probability that a write is visible after a given time", isOpen: never },
  },
  { id: "outages", word: "outages", title: "Outages", render: outagesSection },
  { id: "failovers", word: "failovers", title: "Failovers", render: failoversSection },
  { id: "stale", word: "stale reads", title: "Stale reads", render: staleSection },
  { id: "space-time", word: "space and time", title: "Space and time", render: spaceTimeSection },
  { id: "durability", word: "durability", title: "Durability", render: durabilitySection },
  {
    id: "workloads",
    word: "workloads",
    title: "Workloads",
    render: workloadsSection,
    fold: { about: "the counters of each workload", isOpen: never },
  },
  {
    id: "links",
    word: "links",
    title: "Links",
    render: linksSection,
    fold: {
      about: "traffic, and round trips measured against configured",
      isOpen: ({ links, saturation = [] }) => saturation.length > 0 || !links.every(isLinkAsConfigured),
    },
  },
  {
    id: "map",
    word: "map",
    title: "Where",
    render: mapSection,
    fold: { about: "the regions on a map", isOpen: never },
  },
  { id: "repeat", word: "repeat it", title: "Reproduce this run", render: reproductionSection },
];

/** The whole page as text. The same report always gives the same page. */
export function renderReportPage(report: Report): string {
  const sections = SECTIONS.flatMap((section) => {
    const body = section.render(report);
    return body === null ? [] : [{ section, body }];
  });
  return `<!doctype html>${renderToString(markup`<html lang="en">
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
${contents([{ id: "checks", word: "checks" }, ...sections.map(({ section }) => section)])}
<main id="report" tabindex="-1">
${headerSection(report)}
${overviewSection(report)}
${recoveriesSection(report)}
${checksSection(report)}
${sections.map(({ section, body }) => sectionMarkup(section, body, report))}
</main>
${footer(report)}
</body>
</html>`)}\n`;
}

/** CSS must not be HTML-escaped: entities are not decoded in a style element. */
function style(): Markup {
  return h(Fragment, null, h("style", { dangerouslySetInnerHTML: { __html: `${DRAWING_STYLE}${REPORT_STYLE}` } }));
}

function contents(sections: readonly Pick<PageSection, "id" | "word">[]): Markup {
  return markup`<nav aria-label="Contents"><ul class="scroll">${sections.map(({ id, word }) => markup`<li><a href="#${id}">${word}</a></li>`)}</ul></nav>`;
}
