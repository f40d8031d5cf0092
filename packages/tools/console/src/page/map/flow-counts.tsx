// For reduced motion: messages per second on each link, as a number.
import { useEffect, useState } from "preact/hooks";
import type { FlowKind } from "../../protocol/update.ts";
import type { Model } from "../model.ts";
import type { DrawnLink } from "./drawn-links.ts";
import { findRegion } from "./find-path.ts";
import type { MapLayout } from "./map-layout.ts";

interface FlowCountsProps {
  readonly model: Model;
  readonly layout: MapLayout;
  readonly links: readonly DrawnLink[];
  readonly hidden: ReadonlySet<FlowKind>;
}

const COUNTED_MS = 1_000;

export function FlowCounts({ model, layout, links, hidden }: FlowCountsProps) {
  const [counts, setCounts] = useState<ReadonlyMap<string, number>>(new Map());
  useEffect(() => {
    let running = new Map<string, number>();
    const endFlows = model.onFlows((flows) => {
      for (const { kind, from, to, messages } of flows) {
        const link = hidden.has(kind) ? undefined : linkOf(layout, from, to);
        if (link !== undefined) {
          running.set(link, (running.get(link) ?? 0) + messages);
        }
      }
    });
    const timer = setInterval(() => {
      setCounts(running);
      running = new Map();
    }, COUNTED_MS);
    return () => {
      endFlows();
      clearInterval(timer);
    };
  }, [model, layout, hidden]);
  return (
    <div class="map-counts">
      {links.map(({ a, b, label }) => {
        const key = `${a.region} ${b.region}`;
        return label === null ? null : (
          <span key={key} style={{ left: `${label.x}px`, top: `${label.y + 24}px` }}>
            {counts.get(key) ?? 0} messages/s
          </span>
        );
      })}
    </div>
  );
}

function linkOf(layout: MapLayout, from: string, to: string): string | undefined {
  const ends = [findRegion(layout, from), findRegion(layout, to)];
  const link = layout.links.find(({ a, b }) => ends.includes(a) && ends.includes(b));
  return link === undefined ? undefined : `${link.a.region} ${link.b.region}`;
}
