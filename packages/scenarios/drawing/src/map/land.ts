// The world's coastlines: the background of every map.
import { type Markup, markup } from "../markup.ts";
import outline from "./land-outline.json" with { type: "json" };

/** For an SVG in the units of `layOutMap`. It includes the licence, since a report is shared as one file. */
export function Land(): Markup {
  return markup`<path class="land" data-license="${outline.notice}" d="${outline.path}"/>`;
}
