// The side tabs for lessons, write traces and scenarios, navigable with the arrow keys.
import type { FunctionComponent } from "preact";
import { useRef, useState } from "preact/hooks";
import { LessonsPanel } from "../lessons/lessons-panel.tsx";
import type { Model } from "../model.ts";
import { ScenariosPanel } from "../scenarios/scenarios-panel.tsx";
import { TracePanel } from "../trace/trace-panel.tsx";

export interface Tab {
  readonly id: string;
  readonly name: string;
  readonly Panel: FunctionComponent<{ readonly model: Model }>;
}

const TABS: readonly Tab[] = [
  { id: "lessons", name: "Lessons", Panel: LessonsPanel },
  { id: "trace", name: "Write trace", Panel: TracePanel },
  { id: "scenarios", name: "Scenarios", Panel: ScenariosPanel },
];

const STEPS: Readonly<Record<string, number>> = { ArrowRight: 1, ArrowLeft: -1 };

export function SideTabs({ model, firstTab }: { readonly model: Model; readonly firstTab: Tab | undefined }) {
  const tabs = firstTab === undefined ? TABS : [firstTab, ...TABS];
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
