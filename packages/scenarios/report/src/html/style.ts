// The report's CSS on top of DRAWING_STYLE, for desktop, phone and print.

export const REPORT_STYLE = `
body { max-width: 80rem; margin: 0 auto; padding: 0 1.25rem 4rem; }
main { padding-top: 1rem; outline: none; }
header.run { display: flex; flex-wrap: wrap; gap: 0.25rem 1.5rem; align-items: baseline; justify-content: space-between; }
header.run h1 { margin: 0; font-size: 1.15rem; letter-spacing: -0.01em; }
header.run .verdict { text-decoration: none; gap: 0.3rem; margin: 0; padding: 0.15rem 0.8rem; font-size: 0.88rem; }
header.run .facts { flex-basis: 100%; margin: 0; }
header.run .facts > span { display: inline-block; font-size: 0.8rem; }
#answer { margin-top: 0.9rem; }
#answer p { margin-bottom: 0.4rem; line-height: 1.4; }
#answer p:first-child strong { display: block; margin-bottom: 0.2rem; font-size: clamp(1.1rem, 4vw, 1.3rem); line-height: 1.3; letter-spacing: -0.01em; }
:is(#answer, #episodes) p:has(.episode) { position: relative; padding-left: 2.1rem; }
.episode { position: absolute; left: 0; min-width: 1.5rem; border-radius: 0.3rem; background: var(--ink); color: var(--paper); font-weight: 700; text-align: center; }
.lead { display: grid; gap: 1rem 2.5rem; margin-top: 0.9rem; padding-top: 0.6rem; border-top: 1px solid var(--line); }
.lead > div { min-width: 0; }
@media (min-width: 64rem) { .lead { grid-template-columns: 5fr 7fr; } }
.lead figure { margin: 0; }
.lead figure ~ figure { margin-top: 1.25rem; }
.lead :is(figcaption, .legend, .note) { max-width: none; font-size: 0.82rem; }
.lead .chart { max-height: 18rem; margin-top: 0.2rem; }
.lead .legend { gap: 0 1rem; margin-top: 0.2rem; }
.lead .scroll:first-child { margin-top: 0; }
.of-faults b { color: var(--bad); }
.medians, .regions { font-size: 0.88rem; }
:is(.medians, .regions) :is(th, td) { padding-block: 0.12rem; }
.medians tbody :is(th, td) { border-bottom: 0; }
.medians td { padding-inline: 0.5rem 0; }
.medians thead th { padding-right: 0; }
.medians small { color: var(--soft); font-size: 0.72rem; font-weight: 400; }
@media (min-width: 48rem) { .medians small { display: block; } }
.medians .first :is(th, td) { padding-top: 0.25rem; border-top: 1px solid var(--line); }
.regions tbody th { vertical-align: top; }
tr > th.metric { padding-left: 0.6rem; color: var(--soft); font-weight: 400; text-align: left; }
@media screen and (width < 48rem) {
  :is(.regions, .by-region), :is(.regions, .by-region) tbody { display: block; }
  :is(.regions, .by-region) thead { position: absolute; width: 1px; overflow: hidden; clip-path: inset(50%); }
  :is(.regions, .by-region) tbody tr { display: grid; grid-template-columns: repeat(4, 1fr); padding-block: 0.25rem; border-bottom: 1px solid var(--line); }
  :is(.regions, .by-region) tbody tr > :is(th, td) { padding-inline: 0; border: 0; text-align: left; white-space: normal; }
  :is(.regions, .by-region) :is(tbody th, td[colspan]) { grid-column: 1 / -1; }
  .medians.by-region tbody tr > :is(th, td) { border: 0; }
  .by-region::before, :is(.regions, .by-region) td[data-label]::before { content: attr(data-label); display: block; color: var(--soft); font-size: 0.72rem; }
}
#failed strong { color: var(--bad); }
#checks { margin-top: 1.1rem; }
#checks h2 { font-size: 0.95rem; }
@media print, (min-width: 48rem) { td, thead th, .medians thead th { white-space: normal; } }
figure { margin: 1.5rem 0 0; break-inside: avoid; }
section { margin-top: 2.75rem; }
.eyebrow { font-size: 0.78rem; letter-spacing: 0.08em; text-transform: uppercase; color: var(--soft); margin: 0 0 0.75rem; }
.scroll + p { margin-top: 0.75rem; }
.verdict.open { background: var(--grid); color: var(--ink); }
.facts { color: var(--soft); font-size: 0.9rem; }
nav ul { display: flex; gap: 1rem; margin: 0; padding: 0.6rem 0; border-bottom: 1px solid var(--line); list-style: none; font-size: 0.84rem; white-space: nowrap; }
.checks { list-style: none; margin: 0; padding: 0; font-size: 0.86rem; border-top: 1px solid var(--line); }
.checks li { display: grid; grid-template-columns: 1.4rem 1fr; gap: 0 0.5rem; padding: 0.5rem 0; border-bottom: 1px solid var(--line); }
.checks .mark { font-weight: 700; }
.checks .detail { grid-column: 2; color: var(--soft); }
@media (min-width: 48rem) {
  .checks li { grid-template-columns: 1.4rem 1fr auto; align-items: baseline; padding: 0.15rem 0; }
  .checks .detail { grid-column: 3; text-align: right; max-width: 20rem; }
}
.checks .good .mark { color: var(--good); }
.checks .bad .mark, .checks .bad .detail { color: var(--bad); }
.scroll { margin-top: 0.75rem; }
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
@media print {
  body { max-width: none; padding: 0; }
  nav, .skip { display: none; }
  h2, h3, thead { break-after: avoid; }
  tr { break-inside: avoid; }
  details::details-content { content-visibility: visible; block-size: auto; }
  table, .medians, .regions { font-size: 0.72rem; }
  thead th { font-size: 0.68rem; }
  th, td { padding: 0.25rem 0.3rem; }
  .matrix.wide, .matrix.wide th { font-size: 0.5rem; }
}`;
