// The table of routes. It has a column per region, so it takes the page's whole width.
import { type Markup, markup, ScrollArea } from "@kvorum/drawing";
import type { Report } from "../report.ts";
import { routesTable } from "../routes-table.ts";

/** Null without routes. */
export function routesSection(report: Report): Markup | null {
  const table = routesTable(report, { isComplete: true });
  if (table === null) {
    return null;
  }
  const { head, rows, labels, note } = table;
  const headings = head.map((heading, i) => markup`<th class=${i > 0 && i < labels ? "metric" : null}>${heading}</th>`);
  const cellOf = (cell: string, i: number): Markup =>
    i < labels
      ? markup`<th scope="row" class=${i > 0 ? "metric" : null}>${cell}</th>`
      : markup`<td>${cell.replaceAll(" ", "\u00a0")}</td>`;
  const body = rows.map((cells) => markup`<tr class="first">${cells.map(cellOf)}</tr>`);
  return markup`<div id="routes">${ScrollArea({
    name: "Routes",
    children: markup`<table class="medians"><thead><tr>${headings}</tr></thead><tbody>${body}</tbody></table>`,
  })}<p class="note">${note}</p></div>`;
}
