// A datacenter's icon: the shape shows its role, the content its letter or its fault.
import type { Role, SceneDatacenter } from "../../protocol/scene.ts";
import type { LinkFault } from "./place-faults.ts";

interface DatacenterMarkProps {
  readonly part: Role;
  readonly state: SceneDatacenter["state"];
  readonly letter: string;
  readonly links?: LinkFault;
  readonly isDiskSlow?: boolean;
}

const SIGNS: Readonly<Partial<Record<SceneDatacenter["state"], string>>> = {
  paused: "M-2.6 -3.6V3.6M2.6 -3.6V3.6",
  gone: "M-3.4 -3.4L3.4 3.4M3.4 -3.4L-3.4 3.4",
  diverged: "M-4 -1.7H4M-4 1.9H4M2.4 -4.6L-2.4 4.8",
};

export function DatacenterMark({ part, state, letter, links = null, isDiskSlow = false }: DatacenterMarkProps) {
  const sign = SIGNS[state];
  return (
    <svg class={`map-mark map-part-${part} map-state-${state}`} viewBox="-14 -14 28 28" aria-hidden="true">
      <Shape part={part} />
      {sign === undefined ? (
        <text y="4" text-anchor="middle">
          {state === "silent" ? "?" : letter}
        </text>
      ) : (
        <path class="map-sign" d={sign} />
      )}
      {links === null ? null : <circle class={`map-ring map-${links}`} r="14" />}
      {isDiskSlow ? (
        <g class="map-clock">
          <circle cx="10" cy="10" r="5.5" />
          <path d="M10 7V10H12.5" />
        </g>
      ) : null}
    </svg>
  );
}

function Shape({ part }: { readonly part: Role }) {
  switch (part) {
    case "leader":
      return (
        <>
          <circle class="map-halo" r="13" />
          <circle class="map-shape" r="10" />
        </>
      );
    case "voter":
      return <circle class="map-shape" r="10" />;
    case "relay":
      return <rect class="map-shape" x="-8.2" y="-8.2" width="16.4" height="16.4" rx="2.5" transform="rotate(45)" />;
    case "learner":
      return <rect class="map-shape" x="-9" y="-9" width="18" height="18" rx="4" />;
  }
}
