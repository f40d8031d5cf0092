// The top of the page: the answer in words, and the tables of functions and medians.

import { type Markup, markup, regionClass, ScrollArea } from "@kvorum/drawing";
import { placeOf } from "@kvorum/wan";
import { answerOf, type Paragraph, paragraphText } from "../answer.ts";
import { resultText } from "../cells.ts";
import { exceptionLines, functionsTable, statusLines } from "../functions.ts";
import { EPISODES_SHOWN_MAX } from "../limits.ts";
import { mediansTable, roundTripsNote } from "../medians.ts";
import { isReportOk, type Report } from "../report.ts";
import { coloredRegions } from "./colored-regions.ts";
import { episodeLabel } from "./series-section.ts";

/** Result columns that fit beside a chart. More go in another table. */
const COLUMNS_MAX = 7;

/** Null when no client read or wrote anything, and nothing went wrong. */
export function answerSection(report: Report): Markup | null {
  const paragraphs = answerOf(report, { isComplete: false });
  const [first, ...others] = paragraphsOf(paragraphs);
  return first === undefined
    ? null
    : markup`<section id="answer">${isReportOk(report) ? first : markup`<div id="failed">${first}</div>`}${others}</section>`;
}

/** Null if the answer has all episodes. */
export function episodesSection(report: Report): Markup | null {
  const paragraphs = answerOf(report, { isComplete: true }).filter(({ episode }) => episode !== undefined);
  return paragraphs.length > EPISODES_SHOWN_MAX ? markup`${paragraphsOf(paragraphs)}` : null;
}

function paragraphsOf(paragraphs: readonly Paragraph[]): readonly Markup[] {
  const episodes = paragraphs.flatMap(({ episode }) => episode ?? []);
  return paragraphs.map(({ detail, episode, ...lead }) => {
    const headline = paragraphText({ ...lead, detail: "" });
    const label = episode && markup`<span class="episode">${episodeLabel(episodes.indexOf(episode))}</span> `;
    return markup`<p>${label ?? null}${headline === "" ? null : markup`<strong>${unbroken(headline)}</strong> `}${unbroken(detail)}</p>`;
  });
}

/** Keeps a number on the line of its unit. */
function unbroken(text: string): string {
  return text.replace(/(?<=\d) (?=(?:ms|s|min|h|[kMG]?B)\b)/g, "\u00a0");
}

/** The place, as sentences name it, and the code, as settings do. */
function regionLabel(region: string): Markup {
  const place = placeOf(region);
  return markup`<span class="dot"></span>${place}${place === region ? null : markup` <small>${region}</small>`}`;
}

/** Null without function workloads. */
export function functionsSection(report: Report): Markup | null {
  const table = functionsTable(report);
  if (table === null) {
    return null;
  }
  const { head, rows, labels } = table;
  const body = rows.map(
    ([name = "", region = "", ...cells]) =>
      markup`<tr class="${regionClass(coloredRegions(report), region)} first"><th scope="row">${name}</th><th scope="row" class="metric"><span class="dot"></span>${placeOf(region)}</th>${cells.map((cell, i) => (i + 2 < labels ? markup`<th scope="row" class="metric">${cell}</th>` : markup`<td>${unbroken(cell)}</td>`))}</tr>`,
  );
  const headings = head.map((heading, i) => markup`<th class=${i > 0 && i < labels ? "metric" : null}>${heading}</th>`);
  return markup`${ScrollArea({
    name: "Functions",
    children: markup`<table class="medians"><thead><tr>${headings}</tr></thead><tbody>${body}</tbody></table>`,
  })}<p class="note">From a function's scheduled start until it returns. Round trips are its calls to the primary region.</p>${statusLines(report).map((line) => markup`<p class="note">${line}</p>`)}${exceptionLines(report).map((line) => markup`<p class="note bad">${line}</p>`)}`;
}

export function mediansSection(report: Report): Markup {
  const { head, rows, note } = mediansTable(report);
  const labels = rows[0]?.labels.length ?? 1;
  const parts = Math.ceil((head.length - labels) / COLUMNS_MAX);
  const size = Math.ceil((head.length - labels) / parts);
  const tables = Array.from({ length: parts }, (_, part) => {
    const inPart = <T>(cells: readonly T[]): readonly T[] => cells.slice(part * size, (part + 1) * size);
    const headings = inPart(head.slice(labels));
    const body = rows.map(({ labels: [region = "", metric], results }, i) => {
      const isFirst = region !== rows[i - 1]?.labels[0];
      return markup`<tr class="${regionClass(coloredRegions(report), region)} ${isFirst ? "first" : ""}"><th scope="row">${isFirst ? regionLabel(region) : markup`<span class="unseen">${region}</span>`}</th>${metric === undefined ? null : markup`<th scope="row" class="metric">${metric}</th>`}${inPart(results).map((result, column) => markup`<td data-label=${headings[column] ?? ""}>${unbroken(resultText(result))}</td>`)}</tr>`;
    });
    return ScrollArea({
      name: `Medians, table ${part + 1}`,
      children: markup`<table class="medians by-region" data-label=${head[0] ?? ""}><thead><tr><th colspan=${labels}>${head[0] ?? ""}</th>${headings.map((heading) => markup`<th>${heading}</th>`)}</tr></thead><tbody>${body}</tbody></table>`,
    });
  });
  return markup`${tables}${[note, roundTripsNote(report), ...(report.warnings ?? [])].flatMap((text) => (text === "" ? [] : markup`<p class="note">${text}</p>`))}`;
}
