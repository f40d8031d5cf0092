// The map's legend, with a toggle for each message kind.

import type { Role } from "../../protocol/scene.ts";
import { ROLE_HINTS, ROLE_LABELS } from "../labels/place-labels.ts";
import { DatacenterMark } from "./datacenter-mark.tsx";
import { FLOW_STYLES, type FlowStyle } from "./flow-kinds.ts";

const PARTS: readonly Role[] = ["leader", "voter", "relay", "learner"];

interface MapLegendProps {
  /** Whether there are regions without datacenters. */
  readonly hasClientRegions: boolean;
  readonly hidden: ReadonlySet<FlowStyle>;
  readonly onToggle: (look: FlowStyle) => void;
}

export function MapLegend({ hasClientRegions, hidden, onToggle }: MapLegendProps) {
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
        {FLOW_STYLES.map((look) => (
          <label key={look.name} title={look.hint}>
            <input type="checkbox" checked={!hidden.has(look)} onChange={() => onToggle(look)} />
            <span class="map-sample" style={{ background: `var(${look.color})` }} />
            {look.name}
          </label>
        ))}
      </fieldset>
    </>
  );
}
