// The map: replicas, links and messages in flight.
import { Land, regionClass } from "@kvorum/drawing";
import type { Topology } from "@kvorum/wan";
import type { ComponentChildren } from "preact";
import { useEffect, useMemo, useRef, useState } from "preact/hooks";
import type { RoundTripsMs } from "../../protocol/round-trips.ts";
import type { Role, Scene } from "../../protocol/scene.ts";
import type { OpenMenu } from "../faults/open-menu.ts";
import type { Model } from "../model.ts";
import { FlowCanvas } from "./flow-canvas.tsx";
import { FlowCounts } from "./flow-counts.tsx";
import { FLOW_STYLES, type FlowStyle, HIDDEN_AT_FIRST, hiddenKinds } from "./flow-kinds.ts";
import { layoutMap, type MapLayout, mapHeightMin } from "./map-layout.ts";
import { MapPaths } from "./map-paths.tsx";
import { MapPlaces } from "./map-places.tsx";
import "./map.css";
import { useMedia } from "../hooks/use-media.ts";
import { useSize } from "../hooks/use-size.ts";
import { ROLE_HINTS, ROLE_LABELS } from "../labels/place-labels.ts";
import { DatacenterMark } from "./datacenter-mark.tsx";
import { type DrawnLink, drawnLinksOf } from "./drawn-links.ts";
import { linkFaultAt } from "./place-faults.ts";
import { PlaceTable } from "./place-table.tsx";

const PARTS: readonly Role[] = ["leader", "voter", "relay", "learner"];

interface MapLegendProps {
  /** Whether there are regions without datacenters. */
  readonly hasClientRegions: boolean;
  readonly hidden: ReadonlySet<FlowStyle>;
  readonly onToggle: (flowStyle: FlowStyle) => void;
}

interface MapPanelProps {
  readonly model: Model;
  readonly topology: Topology;
  readonly roundTripsMs: RoundTripsMs;
  readonly scene: Scene;
  readonly openMenu: OpenMenu;
  /** Rendered directly below the map. */
  readonly children: ComponentChildren;
}

/** Used until the element is measured. */
const SIZE_FIRST = { width: 720, height: 400 };

export function MapPanel({ model, topology, roundTripsMs, scene, openMenu, children }: MapPanelProps) {
  const frame = useRef<HTMLDivElement>(null);
  const size = useSize(frame);
  const [hidden, setHidden] = useState(HIDDEN_AT_FIRST);
  const kinds = useMemo(() => hiddenKinds(hidden), [hidden]);
  const [isTableSeen, setTableSeen] = useState(false);
  const isStill = useMedia("(prefers-reduced-motion: reduce)");
  const inUse = useClientRegionsInUse(model, topology, scene);
  const layout = useMemo(() => layoutMap(topology, size ?? SIZE_FIRST, inUse), [topology, size, inUse.join()]);
  const links = useMemo(
    () => drawnLinksOf(layout, { topology, roundTripsMs, primaryRegion: scene.primaryRegion, links: scene.links }),
    [layout, roundTripsMs, scene.primaryRegion, JSON.stringify(scene.links)],
  );
  const seriesOf = useMemo(() => regionColors(topology), [topology]);
  const toggle = (flowStyle: FlowStyle): void =>
    setHidden(new Set(hidden.has(flowStyle) ? [...hidden].filter((one) => one !== flowStyle) : [...hidden, flowStyle]));
  return (
    <section class="map" aria-label="Map of the cluster">
      <div class="map-frame" ref={frame} style={{ "--height-min": `${mapHeightMin(topology, layout.width)}px` }}>
        {size === null ? null : (
          <>
            <MapLand layout={layout} />
            <MapBackground layout={layout} links={links} scene={scene} seriesOf={seriesOf} />
            <MapPaths model={model} layout={layout} />
            {isStill ? (
              <FlowCounts model={model} layout={layout} links={links} hidden={kinds} />
            ) : (
              <FlowCanvas model={model} layout={layout} hidden={kinds} />
            )}
            <MapPlaces layout={layout} links={links} scene={scene} seriesOf={seriesOf} openMenu={openMenu} />
          </>
        )}
      </div>
      {children}
      <div class="map-below">
        <MapLegend
          hasClientRegions={layout.clientRegions.some(({ isDrawn }) => isDrawn)}
          hidden={hidden}
          onToggle={toggle}
        />
        <button
          type="button"
          aria-expanded={isTableSeen}
          aria-controls="map-table"
          onClick={() => setTableSeen(!isTableSeen)}
        >
          As a table
        </button>
      </div>
      <PlaceTable layout={layout} topology={topology} scene={scene} isSeen={isTableSeen} openMenu={openMenu} />
    </section>
  );
}

function regionColors({ regions, clientRegions }: Topology): (region: string) => string {
  const all = [...regions, ...clientRegions.map((region) => ({ region, datacenters: [] }))];
  return (region) => regionClass(all, region);
}

/** The client-only regions that have a fault, or from which a client has sent a request. */
function useClientRegionsInUse(model: Model, { clientRegions }: Topology, scene: Scene): readonly string[] {
  // No state is needed: every new scene renders the map again.
  const senders = useRef(new Set<string>()).current;
  useEffect(
    () =>
      model.onFlows((flows) => {
        for (const { from } of flows) {
          senders.add(from);
        }
      }),
    [model, senders],
  );
  const acted = new Set(model.records.value.flatMap(({ act }) => ("region" in act ? act.region : [])));
  return clientRegions.filter(
    (region) => senders.has(region) || acted.has(region) || linkFaultAt(scene, region) !== null,
  );
}

function MapLand({ layout: { width, height, view, regions } }: { readonly layout: MapLayout }) {
  // A region without a geographic position has no display name other than its id.
  const isInWorld = regions.some(({ region, name }) => name !== region);
  return (
    <svg class="map-land" viewBox={`0 0 ${width} ${height}`} aria-hidden="true">
      <g transform={`translate(${view.x} ${view.y}) scale(${view.scale})`}>{isInWorld ? <Land /> : null}</g>
    </svg>
  );
}

interface MapGroundProps {
  readonly layout: MapLayout;
  readonly links: readonly DrawnLink[];
  readonly scene: Scene;
  readonly seriesOf: (region: string) => string;
}

/** The static layer of the map: links and a circle for each region. */
function MapBackground({ layout, links, scene, seriesOf }: MapGroundProps) {
  const { width, height, regions } = layout;
  return (
    <svg class="map-ground" viewBox={`0 0 ${width} ${height}`} aria-hidden="true">
      {links.map((link) => (
        <Line key={`${link.a.region} ${link.b.region}`} link={link} />
      ))}
      {regions.map(({ region, x, y, radius, marker }) => (
        <g key={region} class={seriesOf(region)}>
          <circle class="map-region" cx={x} cy={y} r={radius} />
          <line class="map-pointer" x1={marker.x} y1={marker.y} x2={x} y2={y} />
          <circle class="map-people" cx={marker.x} cy={marker.y} r="2.5" />
        </g>
      ))}
      {layout.clientRegions
        .filter(({ isDrawn }) => isDrawn)
        .map(({ region, x, y, radius, label }) => (
          <g key={region}>
            {label === null ? null : <line class="map-pointer" x1={x} y1={y} x2={label.x} y2={label.y} />}
            <circle
              class={linkFaultAt(scene, region) === "cut" ? "map-marker map-unreached" : "map-marker"}
              cx={x}
              cy={y}
              r={radius}
            />
          </g>
        ))}
    </svg>
  );
}

function Line({ link }: { readonly link: DrawnLink }) {
  const { cut, rttMs, lossPercent, bytesPerSecond, isPartly } = link.state;
  const classes = [
    "map-link",
    cut === "no" ? "" : "map-cut",
    rttMs === null ? "" : "map-slow",
    lossPercent === null ? "" : "map-lossy",
    bytesPerSecond === null ? "" : "map-narrow",
    isPartly ? "map-partly" : "",
  ];
  return <path class={classes.filter((name) => name !== "").join(" ")} d={link.arc.path} />;
}

/** The map's legend, with a toggle for each message kind. */
function MapLegend({ hasClientRegions, hidden, onToggle }: MapLegendProps) {
  return (
    <>
      <ul aria-label="Datacenters">
        {PARTS.map((part) => (
          <li key={part} title={ROLE_HINTS[part]}>
            <DatacenterMark part={part} state="up" letter="" />
            {ROLE_LABELS[part]}
          </li>
        ))}
        {hasClientRegions ? (
          <li title="A region without datacenters: its clients ask the nearest one">
            <span class="map-client-region-key" />
            region of clients
          </li>
        ) : null}
      </ul>
      <fieldset>
        <legend class="unseen">Messages that the map shows</legend>
        {FLOW_STYLES.map((flowStyle) => (
          <label key={flowStyle.name} title={flowStyle.hint}>
            <input type="checkbox" checked={!hidden.has(flowStyle)} onChange={() => onToggle(flowStyle)} />
            <span class="map-sample" style={{ background: `var(${flowStyle.color})` }} />
            {flowStyle.name}
          </label>
        ))}
      </fieldset>
    </>
  );
}
