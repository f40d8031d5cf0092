// The side tabs for the regions, lessons, write traces and scenarios, navigable with the arrow keys.
import { useRef, useState } from "preact/hooks";
import { LessonsPanel } from "../lessons/lessons-panel.tsx";
import type { Model } from "../model.ts";
import { RegionsPanel } from "../regions/regions-panel.tsx";
import { ScenariosPanel } from "../scenarios/scenarios-panel.tsx";
import { TracePanel } from "../trace/trace-panel.tsx";

const TABS = [
  { id: "regions", name: "Regions", Panel: RegionsPanel },
  { id: "lessons", name: "Lessons", Panel: LessonsPanel },
  { id: "trace", name: "Write trace", Panel: TracePanel },
  { id: "scenarios", name: "Scenarios", Panel: ScenariosPanel },
] as const;

const STEPS: Readonly<Record<string, number>> = { ArrowRight: 1, ArrowLeft: -1 };

export function SideTabs({ model }: { readonly model: Model }) {
  // The playground is for learning, so it opens on the lessons.
  const tabs = model.world.value?.mode === "live" ? TABS : TABS.filter(({ id }) => id !== "regions");
  const [chosen, choose] = useState(0);
  const list = useRef<HTMLDivElement>(null);
  const go = (event: KeyboardEvent): void => {
    const step = STEPS[event.key];
    if (step !== undefined) {
      const next = (chosen + step + tabs.length) % tabs.length;
      choose(next);
      list.current?.querySelectorAll("button")[next]?.focus();
    }
  };
  return (
    <aside class="shell-side" aria-label="Details">
      <div class="shell-tabs" role="tablist" ref={list} onKeyDown={go}>
        {tabs.map(({ id, name }, i) => (
          <button
            key={id}
            type="button"
            role="tab"
            id={`tab-${id}`}
            aria-selected={i === chosen}
            aria-controls={`panel-${id}`}
            tabIndex={i === chosen ? 0 : -1}
            onClick={() => choose(i)}
          >
            {name}
          </button>
        ))}
      </div>
      {tabs.map(({ id, Panel }, i) => (
        <div key={id} role="tabpanel" id={`panel-${id}`} aria-labelledby={`tab-${id}`} hidden={i !== chosen}>
          <Panel model={model} />
        </div>
      ))}
    </aside>
  );
}
