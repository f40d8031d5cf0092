// The result of a search for races as one HTML file, for `--out`.
import { markup } from "../markup.ts";
import { renderStaticPage } from "../static-page.ts";
import { RaceFindings, type RaceView } from "./race-findings.ts";

export type { RaceView };

export function renderRacePage(view: RaceView): string {
  const content = markup`<header><h1>Races</h1></header><section class="pane">${RaceFindings({ view })}</section>`;
  return renderStaticPage("Races · kvorum races", content);
}
