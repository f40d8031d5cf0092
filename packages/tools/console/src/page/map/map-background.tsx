// The static layer of the map: land, links and a circle for each region.
import { Land } from "@kvorum/drawing";
import type { Topology } from "@kvorum/wan";
import type { Scene } from "../../protocol/scene.ts";
import { linkStateOf } from "./link-state.ts";
import type { MapLayout, PlacedLink } from "./map-layout.ts";

interface MapGroundProps {
  readonly layout: MapLayout;
  readonly topology: Topology;
  readonly scene: Scene;
  readonly seriesOf: (region: string) => string;
}

export function MapBackground({ layout, topology, scene, seriesOf }: MapGroundProps) {
  const { width, height, view, regions } = layout;
  // A region without a geographic position has no display name other than its id.
  const isInWorld = regions.some(({ region, name }) => name !== region);
  return (
    <svg class="map-ground" viewBox={`0 0 ${width} ${height}`} aria-hidden="true">
      <g transform={`translate(${view.x} ${view.y}) scale(${view.scale})`}>{isInWorld ? <Land /> : null}</g>
      {layout.links.map((link) => (
        <Line key={`${link.a.region} ${link.b.region}`} link={link} topology={topology} scene={scene} />
      ))}
      {regions.map(({ region, x, y, radius }) => (
        <g key={region} class={seriesOf(region)}>
          <circle class="map-region" cx={x} cy={y} r={radius} />
          <circle class="map-people" cx={x} cy={y} r="2.5" />
        </g>
      ))}
    </svg>
  );
}

interface LineProps {
  readonly link: PlacedLink;
  readonly topology: Topology;
  readonly scene: Scene;
}

function Line({ link, topology, scene }: LineProps) {
  const { cut, rttMs, lossPercent, bytesPerSecond, isPartly } = linkStateOf(scene.links, topology, {
    a: link.a.region,
    b: link.b.region,
  });
  const looks = [
    "map-link",
    cut === "no" ? "" : "map-cut",
    rttMs === null ? "" : "map-slow",
    lossPercent === null ? "" : "map-lossy",
    bytesPerSecond === null ? "" : "map-narrow",
    isPartly ? "map-partly" : "",
  ];
  return <path class={looks.filter((look) => look !== "").join(" ")} d={link.arc.path} />;
}
