// The report's CSS on top of DRAWING_STYLE, for desktop, phone and print.

/** Turns metrics tables into one list per region, side by side if there is space. For media narrower than the table. */
function regionLists(table: string): string {
  return `
  ${table} { display: block; }
  ${table} tbody { display: grid; grid-template-columns: repeat(auto-fit, minmax(15rem, 1fr)); column-gap: 2rem; }
  ${table} :is(thead, .none) { display: none; }
  ${table} tr { display: grid; grid-template-columns: 1fr auto auto; align-content: start; gap: 0.2rem 0.9rem; padding: 0.6rem 0; border-bottom: 1px solid var(--line); }
  ${table} tbody th { grid-column: 1 / -1; padding: 0; border: 0; }
  ${table} td { display: contents; }
  ${table} td::before { content: attr(data-label); color: var(--soft); font-weight: 400; text-align: left; }
  ${table} td.p99::before { content: none; }
  ${table} td > .figure { text-align: right; }
  ${table} .p99 > .figure { min-width: 3.5rem; }
  ${table} .cell { grid-column: 2 / -1; text-align: right; }`;
}

export const REPORT_STYLE = `
body { max-width: 68rem; margin: 0 auto; padding: 1rem 1.25rem 4rem; }
main { padding-top: 2rem; outline: none; }
#answer { margin-top: 1.75rem; }
#answer h2 { font-size: clamp(1.2rem, 4vw, 1.5rem); line-height: 1.3; text-wrap: balance; }
figure { margin: 1.5rem 0 0; break-inside: avoid; }
section { margin-top: 2.75rem; }
.eyebrow { font-size: 0.78rem; letter-spacing: 0.08em; text-transform: uppercase; color: var(--soft); margin: 0 0 0.75rem; }
.lede { font-size: 1.08rem; color: var(--soft); max-width: 44rem; text-wrap: pretty; }
.scroll + p { margin-top: 0.75rem; }
.verdict.open { background: var(--grid); color: var(--ink); }
.warning { padding: 0.6rem 0.9rem; border-radius: 0.5rem; background: var(--bad-wash); color: var(--bad); font-weight: 600; }
.facts { color: var(--soft); font-size: 0.9rem; }
nav ul { display: flex; gap: 1rem; margin: 0; padding: 0.6rem 0; border-bottom: 1px solid var(--line); list-style: none; font-size: 0.84rem; white-space: nowrap; }
.checks { list-style: none; margin: 0; padding: 0; border-top: 1px solid var(--line); }
.checks li { display: grid; grid-template-columns: 1.4rem 1fr; gap: 0 0.5rem; padding: 0.5rem 0; border-bottom: 1px solid var(--line); }
.checks .mark { font-weight: 700; }
.checks .detail { grid-column: 2; color: var(--soft); font-size: 0.92rem; }
@media (min-width: 48rem) {
  .checks li { grid-template-columns: 1.4rem 1fr auto; align-items: baseline; padding: 0.32rem 0; }
  .checks .detail { grid-column: 3; text-align: right; max-width: 24rem; }
}
.checks .good .mark { color: var(--good); }
.checks .bad .mark, .checks .bad .detail { color: var(--bad); }
.answer { list-style: none; margin: 1rem 0 0.75rem; padding: 0; border-top: 1px solid var(--line); }
.answer li { display: grid; grid-template-columns: 1fr auto; gap: 0.4rem 1.5rem; align-items: center; padding: 0.8rem 0; border-bottom: 1px solid var(--line); break-inside: avoid; }
.answer h3 { margin: 0; }
.answer h3 small { display: block; font-size: 0.8rem; }
.answer dl { grid-column: 1 / -1; grid-row: 2; margin: 0; font-size: 0.92rem; }
.answer dl div { display: grid; grid-template-columns: 7.5rem 1fr; align-items: center; }
.answer dt { color: var(--soft); }
.answer dd { display: flex; align-items: center; gap: 0.5rem; margin: 0; font-weight: 600; white-space: nowrap; }
.answer dd::before { content: ""; flex: none; width: calc(var(--share) * (100% - 4.5rem)); min-width: 2px; height: 0.85rem; border-radius: 0 0.2rem 0.2rem 0; background: var(--series); print-color-adjust: exact; }
.answer .replicationLagMs dd::before { opacity: 0.45; }
.answer li > p { margin: 0; font-size: 0.85rem; color: var(--soft); text-align: right; }
.answer li > p strong { display: block; font-size: 1.5rem; line-height: 1.2; letter-spacing: -0.02em; color: var(--ink); }
@media print, (min-width: 48rem) {
  .answer li { grid-template-columns: 9rem 1fr 11rem; }
  .answer dl { grid-column: 2; grid-row: 1; }
}
.scroll { margin-top: 0.75rem; }
thead .group { border-bottom: 0; padding-bottom: 0; color: var(--ink); font-size: 0.85rem; }
td.p50 { font-weight: 600; padding-right: 0.25rem; }
td.p99 { color: var(--soft); padding-left: 0.25rem; }
td.off { color: var(--bad); font-weight: 600; }
.charts { display: grid; gap: 2rem 1.5rem; margin-top: 1.5rem; }
.charts figure { margin: 0; min-width: 0; }
@media print, (min-width: 56rem) { .charts { grid-template-columns: 1fr 1fr; } }
.chart, .map { margin-top: 0.6rem; }
.faults, .outages, .examples, .workloads { padding-left: 1.4rem; font-size: 0.94rem; }
.examples li, .outages li { margin-bottom: 0.6rem; break-inside: avoid; }
.outages p { margin: 0; }
.workloads { list-style: none; padding: 0; }
.workloads li { padding: 0.6rem 0; border-bottom: 1px solid var(--line); }
.counts { display: flex; flex-wrap: wrap; gap: 0.15rem 1.5rem; margin: 0.25rem 0 0; }
.counts div { display: flex; gap: 0.4rem; }
.counts dt { color: var(--soft); }
.counts dd { margin: 0; font-weight: 600; }
.bar { display: block; width: 100%; height: 1.1rem; margin: 0.35rem 0; border-radius: 0.3rem; }
.bar rect { fill: var(--series); }
.matrix thead th { white-space: normal; }
.matrix small { color: var(--soft); }
.versionstamps code { font-size: 0.8rem; margin-right: 0.5rem; }
.numbers { display: flex; flex-wrap: wrap; gap: 1rem 3rem; margin: 0.75rem 0 0; }
.numbers div { min-width: 7rem; }
.numbers dt { color: var(--soft); font-size: 0.85rem; }
.numbers dd { margin: 0; font-size: 1.6rem; font-weight: 650; letter-spacing: -0.02em; }
.numbers dd.bad { color: var(--bad); }
pre { background: var(--card); border: 1px solid var(--line); border-radius: 0.5rem; padding: 0.75rem 1rem; white-space: pre-wrap; overflow-wrap: anywhere; font-size: 0.88rem; }
summary { margin-top: 0.75rem; }
.folded { margin-top: 0; border-bottom: 1px solid var(--line); }
:not(.folded) + .folded { margin-top: 2.75rem; border-top: 1px solid var(--line); }
.folded > details > summary { margin: 0; padding: 0.7rem 0; }
.folded > details > summary h2 { display: inline; color: var(--ink); }
.folded > details > div { padding-bottom: 2rem; scroll-margin-top: 4rem; }
footer { margin-top: 3rem; padding-top: 1rem; border-top: 1px solid var(--line); color: var(--soft); font-size: 0.85rem; }
@media (max-width: 34rem) {
  main { padding-top: 1.5rem; }
  ${regionLists("table.regions")}
}
@media print {
  body { max-width: none; padding: 0; }
  nav, .skip { display: none; }
  h2, h3, thead { break-after: avoid; }
  tr { break-inside: avoid; }
  details::details-content { content-visibility: visible; block-size: auto; }
  table { font-size: 0.72rem; }
  thead th, thead .group { font-size: 0.68rem; }
  th, td { padding: 0.25rem 0.3rem; }
  .matrix.wide, .matrix.wide th { font-size: 0.5rem; }
  ${regionLists("table.regions.wide")}
}`;
