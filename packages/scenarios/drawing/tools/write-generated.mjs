// Writes what the sources of this package need as data: `npm run generate -w @kvorum/drawing`.
//
// - src/map/land-outline.json: the coasts of the world as one SVG path, so that drawing a map needs no data set.
// - src/map/land-outline.notice.txt: their licence, which the build copies to `third-party-licenses`.
// - src/style/style.json: the text of the style sheets, for pages that are rendered without a bundler.
import { readFileSync, writeFileSync } from "node:fs";
import { geoPath } from "d3-geo";
import { feature } from "topojson-client";
import topology from "world-atlas/land-110m.json" with { type: "json" };
import { projection } from "../src/map/projection.ts";

const source = new URL("../src/", import.meta.url);

const notice = `kvorum's coastlines are projected from Natural Earth (public domain), as converted by world-atlas under the ISC licence:

${readFileSync(new URL(import.meta.resolve("world-atlas/LICENSE")), "utf8")}`;

write("map/land-outline.json", { notice: notice.replaceAll(/\s+/g, " ").trim(), path: outline() });
writeFileSync(new URL("map/land-outline.notice.txt", source), notice);
write("style/style.json", {
  text: readFileSync(new URL("style/style.css", source), "utf8"),
  profile: readFileSync(new URL("style/profile.css", source), "utf8"),
});

function write(file, content) {
  writeFileSync(new URL(file, source), `${JSON.stringify(content, null, 2)}\n`);
}

/** Relative steps in tenths of a unit: a coast is many short ones. Islands of two points are nothing. */
function outline() {
  const rings = [];
  const pen = {
    moveTo: (x, y) => rings.push([tenths(x, y)]),
    lineTo: (x, y) => rings.at(-1).push(tenths(x, y)),
    closePath: () => {},
  };
  geoPath(projection, pen)(feature(topology, topology.objects.land));
  return rings.map(pathOfRing).join("");
}

function tenths(x, y) {
  return [Math.round(x * 10), Math.round(y * 10)];
}

function pathOfRing(ring) {
  const steps = ring
    .slice(1)
    .map(([x, y], i) => [x - ring[i][0], y - ring[i][1]])
    .filter(([dx, dy]) => dx !== 0 || dy !== 0);
  return steps.length < 3 ? "" : `M${numbers(ring[0])}l${numbers(steps.flat())}z`;
}

/** As short as SVG reads them: .5-1.2 */
function numbers(tenthsList) {
  return tenthsList
    .map((value) => String(value / 10).replace(/^(-?)0\./, "$1."))
    .reduce((text, number) => `${text}${text === "" || number.startsWith("-") ? "" : " "}${number}`, "");
}
