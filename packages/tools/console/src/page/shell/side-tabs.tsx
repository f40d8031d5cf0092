// The side tabs for lessons, write traces and scenarios, navigable with the arrow keys.
import type { FunctionComponent } from "preact";
import { useRef } from "preact/hooks";
import { LessonsPanel } from "../lessons/lessons-panel.tsx";
import type { Model } from "../model.ts";
import { ScenariosPanel } from "../scenarios/scenarios-panel.tsx";
import { TracePanel } from "../trace/trace-panel.tsx";

export interface Tab {
  readonly id: string;
  readonly name: string;
  /** Absent if the page renders it elsewhere, as the element with the tab's id. */
  readonly Panel?: FunctionComponent<{ readonly model: Model }>;
}

export const CLIENTS_TAB: Tab = { id: "clients", name: "Clients" };
export const LESSONS_TAB: Tab = { id: "lessons", name: "Lessons", Panel: LessonsPanel };

export const TABS: readonly Tab[] = [
  LESSONS_TAB,
  { id: "trace", name: "Write trace", Panel: TracePanel },
  { id: "scenarios", name: "Scenarios", Panel: ScenariosPanel },
];

const STEPS: Readonly<Record<string, number>> = { ArrowRight: 1, ArrowLeft: -1 };

interface SideTabsProps {
  readonly model: Model;
  readonly tabs: readonly Tab[];
  /** An index. */
  readonly chosen: number;
  readonly onChoose: (tab: Tab) => void;
}

export function SideTabs({ model, tabs, chosen, onChoose }: SideTabsProps) {
  // A panel keeps its state once it was shown. Until then it loads nothing.
  const shown = useRef(new Set<string | undefined>()).current.add(tabs[chosen]?.id);
  const list = useRef<HTMLDivElement>(null);
  const go = (event: KeyboardEvent): void => {
    const step = STEPS[event.key];
    if (step !== undefined) {
      const next = (chosen + step + tabs.length) % tabs.length;
      const button = list.current?.querySelectorAll("button")[next];
      button?.click();
      button?.focus();
    }
  };
  return (
    <aside class="shell-side" aria-label="Details">
      <div class="shell-tabs" role="tablist" ref={list} onKeyDown={go}>
        {tabs.map((tab, i) => (
          <button
            key={tab.id}
            type="button"
            role="tab"
            id={`tab-${tab.id}`}
            aria-selected={i === chosen}
            aria-controls={tab.Panel === undefined ? tab.id : `panel-${tab.id}`}
            tabIndex={i === chosen ? 0 : -1}
            onClick={() => onChoose(tab)}
          >
            {tab.name}
          </button>
        ))}
      </div>
      {tabs.map(({ id, Panel }, i) =>
        Panel === undefined ? null : (
          <div key={id} role="tabpanel" id={`panel-${id}`} aria-labelledby={`tab-${id}`} hidden={i !== chosen}>
            {shown.has(id) ? <Panel model={model} /> : null}
          </div>
        ),
      )}
    </aside>
  );
}
