// The map: replicas, links and messages in flight.
import { regionClass } from "@kvorum/drawing";
import type { Topology } from "@kvorum/wan";
import type { ComponentChildren } from "preact";
import { useMemo, useRef, useState } from "preact/hooks";
import type { Scene } from "../../protocol/scene.ts";
import type { OpenMenu } from "../faults/open-menu.ts";
import type { Model } from "../model.ts";
import { FlowCanvas } from "./flow-canvas.tsx";
import { FlowCounts } from "./flow-counts.tsx";
import { type FlowStyle, HIDDEN_AT_FIRST, hiddenKinds } from "./flow-kinds.ts";
import { MapBackground } from "./map-background.tsx";
import { layoutMap } from "./map-layout.ts";
import { MapLegend } from "./map-legend.tsx";
import { MapPaths } from "./map-paths.tsx";
import { MapPlaces } from "./map-places.tsx";
import "./map.css";
import { useMedia } from "../hooks/use-media.ts";
import { useSize } from "../hooks/use-size.ts";
import { PlaceTable } from "./place-table.tsx";

interface MapPanelProps {
  readonly model: Model;
  readonly topology: Topology;
  readonly scene: Scene;
  readonly openMenu: OpenMenu;
  /** Rendered directly below the map. */
  readonly children: ComponentChildren;
}

/** Used until the element is measured. */
const SIZE_FIRST = { width: 720, height: 400 };

export function MapPanel({ model, topology, scene, openMenu, children }: MapPanelProps) {
  const frame = useRef<HTMLDivElement>(null);
  const size = useSize(frame);
  const [hidden, setHidden] = useState(HIDDEN_AT_FIRST);
  const kinds = useMemo(() => hiddenKinds(hidden), [hidden]);
  const [isTableSeen, setTableSeen] = useState(false);
  const isStill = useMedia("(prefers-reduced-motion: reduce)");
  const layout = useMemo(() => layoutMap(topology, size ?? SIZE_FIRST), [topology, size]);
  const seriesOf = useMemo(() => regionColors(topology), [topology]);
  const toggle = (look: FlowStyle): void =>
    setHidden(new Set(hidden.has(look) ? [...hidden].filter((one) => one !== look) : [...hidden, look]));
  return (
    <section class="map" aria-label="Map of the cluster">
      <div class="map-stage">
        <div class="map-frame" ref={frame}>
          {size === null ? null : (
            <>
              <MapBackground layout={layout} topology={topology} scene={scene} seriesOf={seriesOf} />
              <MapPaths model={model} layout={layout} />
              {isStill ? (
                <FlowCounts model={model} layout={layout} hidden={kinds} />
              ) : (
                <FlowCanvas model={model} layout={layout} hidden={kinds} />
              )}
              <MapPlaces layout={layout} topology={topology} scene={scene} seriesOf={seriesOf} openMenu={openMenu} />
            </>
          )}
        </div>
        {children}
      </div>
      <div class="map-below">
        <MapLegend hasClientRegions={layout.clientRegions.length > 0} hidden={hidden} onToggle={toggle} />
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
