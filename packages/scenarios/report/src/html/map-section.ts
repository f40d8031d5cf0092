// The regions on a world map.

import { formatMs } from "@kvorum/base";
import {
  arcBetween,
  type ColoredRegion,
  Land,
  layOutMap,
  type Markup,
  markup,
  type Point,
  placeLabels,
  regionClass,
  ringAround,
} from "@kvorum/drawing";
import { placeOf } from "@kvorum/wan";
import { rttMsOf } from "../links.ts";
import type { Report } from "../report.ts";
import { coloredRegions } from "./colored-regions.ts";

/** Of the dots for datacenters and clients. */
const DOT_RADIUS = 3.8;
/** The ring of a region's datacenters, and the outline around those of the primary region. */
const RING_RADIUS = 5;
const PRIMARY_RADIUS = 12;

export function mapSection(report: Report): Markup {
  const { primaryRegion } = report.topology;
  return markup`<p class="note">${placeOf(primaryRegion)} is the primary region. Filled: datacenters, with the configured round trip to it; hollow: regions with clients only.</p>
${regionMap(coloredRegions(report), primaryRegion, (region) => labelOf(report, region))}`;
}

export function regionMap(
  regions: readonly ColoredRegion[],
  primaryRegion: string,
  textOf: (region: string) => string,
): Markup {
  const { frame, regions: placed } = layOutMap(regions.map(({ region }) => region));
  const points = regions.flatMap((row) => {
    const point = placed.get(row.region);
    const replicaRadius = row.datacenters.length > 1 ? RING_RADIUS + DOT_RADIUS : DOT_RADIUS;
    const radius = row.region === primaryRegion ? PRIMARY_RADIUS : replicaRadius;
    return point === undefined ? [] : [{ ...row, ...point, radius, text: textOf(row.region) }];
  });
  const primary = placed.get(primaryRegion);
  const replicated = points.filter(({ region, datacenters }) => region !== primaryRegion && datacenters.length > 0);
  return markup`<svg class="map" viewBox="0 0 ${frame.width} ${frame.height}" role="img" aria-label="Map: ${points.map(({ text }) => text).join(", ")}">
${Land()}
${primary === undefined ? null : replicated.map((to) => markup`<path class="way" d="${arcBetween(primary, to).path}"/>`)}
${points.map((point) => markup`<g class="${regionClass(regions, point.region)}">${regionMark(point, point.region === primaryRegion)}</g>`)}
${placeLabels(points, frame).map(({ x, y, anchor, text, pointer }) => markup`${pointer === undefined ? null : markup`<path class="pointer" d="${pointer}"/>`}<text class="map-label" x="${x}" y="${y}" text-anchor="${anchor}">${text}</text>`)}
</svg>`;
}

/** A region's common name, and its distance from the primary region. */
function labelOf(report: Report, region: string): string {
  const rttMs = rttToPrimaryMs(report, region);
  return rttMs === null ? placeOf(region) : `${placeOf(region)} ${formatMs(rttMs)}`;
}

function rttToPrimaryMs({ topology, links }: Report, region: string): number | null {
  const datacentersIn = (name: string): readonly string[] =>
    topology.regions.find((row) => row.region === name)?.datacenters.map(({ datacenter }) => datacenter) ?? [];
  const sources = datacentersIn(topology.primaryRegion);
  const targets = datacentersIn(region);
  const link = links.find(({ from, to }) => sources.includes(from) && targets.includes(to));
  return link === undefined || region === topology.primaryRegion ? null : rttMsOf(link);
}

function regionMark({ region, datacenters, x, y }: ColoredRegion & Point, isPrimary: boolean): Markup {
  if (datacenters.length === 0) {
    return markup`<circle class="clients" cx="${x}" cy="${y}" r="${DOT_RADIUS}"><title>${region}: clients only</title></circle>`;
  }
  const ring = ringAround({ x, y }, { count: datacenters.length, radius: RING_RADIUS });
  return markup`${isPrimary ? markup`<circle class="ring" cx="${x}" cy="${y}" r="${PRIMARY_RADIUS}"/>` : null}
${ring.map((at, i) => markup`<circle class="datacenter" cx="${at.x}" cy="${at.y}" r="${DOT_RADIUS}"><title>${datacenters[i] ?? region}</title></circle>`)}`;
}
