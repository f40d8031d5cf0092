// A labelled horizontal grid line. Static SVG.
import { type Markup, markup } from "../markup.ts";
import { PLOT, type Scale, tickText, yOf } from "./axis.ts";

/** One line per tick; the top one has the unit. */
export function valueLines({ ticks, shareOf }: Scale, unit: string): readonly Markup[] {
  return ticks.map((tick, i) => {
    const y = yOf(shareOf(tick));
    return markup`<line class="grid" x1="${PLOT.left}" x2="${PLOT.width - PLOT.right}" y1="${y}" y2="${y}"/>
<text class="tick" x="${PLOT.left - 8}" y="${y + 4}" text-anchor="end">${tickText(tick)}</text>${i < ticks.length - 1 || unit === "" ? null : markup`<text class="tick" x="${PLOT.left}" y="${y - 6}">${unit}</text>`}`;
  });
}
