// The curves as one self-contained HTML file.
import { DRAWING_STYLE, GrowthChart, markup } from "@kvorum/drawing";
import { renderToString } from "preact-render-to-string";
import type { GrowthCurve } from "./growth-curve.ts";

const PAGE_STYLE = "main{max-width:68rem;margin:auto;padding:2rem 1.25rem}figure{margin:2rem 0}svg{max-width:40rem}";

export function growthPage(curves: readonly GrowthCurve[]): string {
  const body = markup`<main>
<h1>How kvorum grows</h1>
${curves.map(
  ({ name, against, unit, points }) => markup`<figure>
<figcaption>${name}, against ${against}</figcaption>
${GrowthChart({ description: points.map(({ size, value }) => `${size} ${against}: ${value.toFixed(0)} ${unit}`).join(", "), unit, points })}
</figure>`,
)}
</main>`;
  return `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>How kvorum grows</title>
<style>${DRAWING_STYLE}${PAGE_STYLE}</style>
${renderToString(body)}
</html>
`;
}
