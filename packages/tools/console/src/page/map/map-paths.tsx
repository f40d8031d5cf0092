// Draws the paths of the clients' latest operations.
import { useMemo } from "preact/hooks";
import type { ClientName } from "../../protocol/user-action.ts";
import type { Model } from "../model.ts";
import { latestPaths, type OperationPath, showLegs } from "./latest-paths.ts";
import type { MapLayout } from "./map-layout.ts";

export function MapPaths({ model, layout }: { readonly model: Model; readonly layout: MapLayout }) {
  const operationPaths = latestPaths(model.history);
  return (
    <svg class="map-way" viewBox={`0 0 ${layout.width} ${layout.height}`} aria-hidden="true">
      {operationPaths.map((operationPath) => (
        <Path key={operationPath.id} operationPath={operationPath} layout={layout} />
      ))}
    </svg>
  );
}

/** Offsets, since both clients may be in one region. */
const CLIENT_ASIDE_PX: Readonly<Record<ClientName, number>> = { a: -5, b: 5 };

function Path({ operationPath, layout }: { readonly operationPath: OperationPath; readonly layout: MapLayout }) {
  const shown = useMemo(() => showLegs(operationPath.legs, layout), [operationPath.id, layout]);
  const start = shown[0]?.arc.pointAt(0);
  return (
    <g>
      {shown.map(({ arc, beginsAfterMs, lastsMs }, i) => (
        <path
          key={`${i} ${arc.path}`}
          d={arc.path}
          pathLength="1"
          style={{ animationDelay: `${beginsAfterMs}ms`, animationDuration: `${lastsMs}ms` }}
        />
      ))}
      {shown.map(({ label, beginsAfterMs }, i) =>
        label === null ? null : (
          <text
            key={`${i} ${label.text}`}
            x={label.x}
            y={label.y + 4}
            text-anchor="middle"
            style={{ animationDelay: `${beginsAfterMs}ms` }}
          >
            {label.text}
          </text>
        ),
      )}
      {start === undefined ? null : (
        <g transform={`translate(${start.x + CLIENT_ASIDE_PX[operationPath.client]} ${start.y})`}>
          <circle r="7" class={operationPath.warning === null ? undefined : `map-${operationPath.warning}`} />
          <text class="map-client" y="4" text-anchor="middle">
            {operationPath.client.toUpperCase()}
          </text>
        </g>
      )}
    </g>
  );
}
