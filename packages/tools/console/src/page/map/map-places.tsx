// Everything on the map that can be clicked: datacenters, names of regions, and the labels of links. Each opens its menu.

import type { Scene } from "../../protocol/scene.ts";
import type { Target } from "../faults/fault-menu.ts";
import type { OpenMenu } from "../faults/open-menu.ts";
import { behindOf, ROLE_LABELS, STATE_LABELS } from "../labels/place-labels.ts";
import { DatacenterMark } from "./datacenter-mark.tsx";
import type { DrawnLink } from "./drawn-links.ts";
import type { MapLayout } from "./map-layout.ts";
import { describeConditions, linkFaultAt } from "./place-faults.ts";
import type { ClientRegion, PlacedDatacenter, PlacedRegion } from "./placed-regions.ts";

interface MapPlacesProps {
  readonly layout: MapLayout;
  readonly links: readonly DrawnLink[];
  readonly scene: Scene;
  readonly seriesOf: (region: string) => string;
  readonly openMenu: OpenMenu;
}

export function MapPlaces({ layout, links, scene, seriesOf, openMenu }: MapPlacesProps) {
  return (
    <div
      class="map-places"
      style={{ "--mark": `${layout.dimensions.mark}px`, "--name": `${layout.dimensions.font}px` }}
    >
      {links.map((link) => (
        <LinkButton key={`${link.a.region} ${link.b.region}`} link={link} openMenu={openMenu} />
      ))}
      {layout.regions.map((region) => (
        <div key={region.region} class={seriesOf(region.region)}>
          {region.datacenters.map((placed) => (
            <DatacenterButton key={placed.datacenter} placed={placed} scene={scene} openMenu={openMenu} />
          ))}
          <RegionButton placed={region} mapWidth={layout.width} scene={scene} openMenu={openMenu} />
        </div>
      ))}
      {layout.clientRegions.map((clientRegion) => (
        <ClientRegionButton key={clientRegion.region} placed={clientRegion} scene={scene} openMenu={openMenu} />
      ))}
    </div>
  );
}

interface DatacenterButtonProps {
  readonly placed: PlacedDatacenter;
  readonly scene: Scene;
  readonly openMenu: OpenMenu;
}

function DatacenterButton({ placed, scene, openMenu }: DatacenterButtonProps) {
  const { datacenter, letter, x, y } = placed;
  const found = scene.datacenters.find((one) => one.datacenter === datacenter);
  const part = found?.part ?? "learner";
  const state = found?.state ?? "silent";
  const target: Target = { kind: "datacenter", datacenter };
  const condition = found === undefined ? STATE_LABELS.silent : describeConditions(found, scene);
  const name = `${datacenter}, ${ROLE_LABELS[part]}, ${condition}`;
  return (
    <button
      type="button"
      class="map-datacenter"
      style={{ left: `${x}px`, top: `${y}px` }}
      aria-label={name}
      aria-haspopup="dialog"
      title={name}
      onClick={({ currentTarget }) => openMenu(target, currentTarget)}
    >
      <DatacenterMark
        part={part}
        state={state}
        letter={letter}
        links={linkFaultAt(scene, datacenter)}
        isDiskSlow={(found?.flushMs ?? null) !== null}
      />
    </button>
  );
}

interface RegionButtonProps {
  readonly placed: PlacedRegion;
  readonly mapWidth: number;
  readonly scene: Scene;
  readonly openMenu: OpenMenu;
}

function RegionButton({ placed, mapWidth, scene, openMenu }: RegionButtonProps) {
  const { region, name, x, y, radius } = placed;
  const { description, isMuch } = behindOf(scene, region);
  // Centred, unless it would cross the map's edge. Only the browser knows the width of the text.
  const transform = `translateX(clamp(${-x}px, -50%, ${mapWidth - x}px - 100%))`;
  return (
    <button
      type="button"
      class="map-name"
      style={{ left: `${x}px`, top: `${y + radius + 2}px`, transform }}
      aria-haspopup="dialog"
      onClick={({ currentTarget }) => openMenu({ kind: "region", region }, currentTarget)}
    >
      <strong>{name}</strong> <span class={isMuch ? "map-behind map-much" : "map-behind"}>{description}</span>
    </button>
  );
}

interface ClientRegionButtonProps {
  readonly placed: ClientRegion;
  readonly scene: Scene;
  readonly openMenu: OpenMenu;
}

/** The name of a client-only region. If it does not fit, the table of places has the region's menu. */
function ClientRegionButton({ placed: { region, name, label }, scene, openMenu }: ClientRegionButtonProps) {
  if (label === null) {
    return null;
  }
  const { x, y } = label;
  const isCut = linkFaultAt(scene, region) === "cut";
  return (
    <button
      type="button"
      class="map-client-region"
      style={{ left: `${x}px`, top: `${y}px` }}
      aria-label={`${name}, clients only${isCut ? ", cut off" : ""}`}
      aria-haspopup="dialog"
      onClick={({ currentTarget }) => openMenu({ kind: "region", region }, currentTarget)}
    >
      <span>{name}</span>
    </button>
  );
}

/** The label of a link. If it does not fit, the table of places has the link's menu. */
function LinkButton({ link, openMenu }: { readonly link: DrawnLink; readonly openMenu: OpenMenu }) {
  const { a, b, kind, text, label } = link;
  if (label === null) {
    return null;
  }
  return (
    <button
      type="button"
      class={`map-middle map-${kind}${label.isDot ? " map-dot" : ""}`}
      style={{ left: `${label.x}px`, top: `${label.y}px` }}
      aria-label={`Link ${a.name} – ${b.name}: ${kind === "faulty" ? text : `round trip ${text}`}`}
      title={`${a.name} – ${b.name}`}
      aria-haspopup="dialog"
      onClick={({ currentTarget }) => openMenu({ kind: "link", a: a.region, b: b.region }, currentTarget)}
    >
      <span>{text}</span>
    </button>
  );
}
