// The fault menu of a datacenter, region or link. Irreversible actions ask for confirmation.
import type { FaultAction } from "@kvorum/cluster";
import type { Topology } from "@kvorum/wan";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import type { Scene } from "../../protocol/scene.ts";
import { aboutTarget, type Choice, type MenuEntry, menuOf, type Target, targetName } from "./fault-menu.ts";

interface FaultCardProps {
  readonly target: Target;
  readonly opener: HTMLElement;
  readonly scene: Scene;
  readonly topology: Topology;
  readonly inflict: (action: FaultAction) => void;
  readonly onClose: () => void;
}

export function FaultCard({ target, opener, scene, topology, inflict, onClose }: FaultCardProps) {
  const card = useRef<HTMLDivElement>(null);
  const [asked, setAsked] = useState<Choice | null>(null);
  const isAsking = asked !== null;
  useLayoutEffect(() => {
    card.current?.showPopover();
    return () => opener.focus();
  }, [opener]);
  useLayoutEffect(() => placeBeside(card.current, opener));
  // Focuses the first action, or the cancel button of a confirmation. After the next frame would be too late for a quick second key.
  useLayoutEffect(() => card.current?.querySelector("button")?.focus(), [opener, isAsking]);
  const choose = (choice: Choice): void => {
    if (choice.warning !== null && asked !== choice) {
      setAsked(choice);
      return;
    }
    inflict(choice.action);
    onClose();
  };
  const name = targetName(target, scene);
  return (
    <div
      ref={card}
      class="faults-card"
      popover="auto"
      role="dialog"
      aria-label={`Actions for ${name}`}
      onToggle={({ newState }) => newState === "closed" && onClose()}
    >
      <h2>
        {name} <small>{aboutTarget(target, scene)}</small>
      </h2>
      {asked === null ? (
        <Menu entries={menuOf(target, scene, topology)} choose={choose} />
      ) : (
        <div class="faults-question">
          <p>{asked.warning}</p>
          <button type="button" onClick={() => setAsked(null)}>
            Cancel
          </button>{" "}
          <button type="button" class="faults-grave" onClick={() => choose(asked)}>
            {asked.label.replace("…", "")}
          </button>
        </div>
      )}
    </div>
  );
}

interface MenuProps {
  readonly entries: readonly MenuEntry[];
  readonly choose: (choice: Choice) => void;
}

/** An entry with variants has a row, and the others share the last row. One line explains the hovered or focused button. */
function Menu({ entries, choose }: MenuProps) {
  const [activeTitle, setActiveTitle] = useState<string | null>(null);
  const active = entries.find(({ title }) => title === activeTitle);
  const hasVariants = ({ choices }: MenuEntry): boolean => choices.length > 1;
  const buttonsOf = (entry: MenuEntry) =>
    entry.choices.map((choice) => (
      <button
        key={choice.label}
        type="button"
        class={choice.warning === null ? undefined : "faults-grave"}
        aria-label={hasVariants(entry) ? `${entry.title}: ${choice.label}` : undefined}
        aria-description={entry.hint}
        onPointerEnter={() => setActiveTitle(entry.title)}
        onFocus={() => setActiveTitle(entry.title)}
        onClick={() => choose(choice)}
      >
        {choice.label}
      </button>
    ));
  return (
    <>
      <ul>
        {entries.filter(hasVariants).map((entry) => (
          <li key={entry.title}>
            <span class="faults-title">{entry.title}</span>
            <span class="faults-choices">{buttonsOf(entry)}</span>
          </li>
        ))}
      </ul>
      <div class="faults-choices faults-actions">
        {entries.filter((entry) => !hasVariants(entry)).flatMap(buttonsOf)}
      </div>
      <p class="faults-hint">{active === undefined ? "" : `${active.title}: ${active.hint}`}</p>
    </>
  );
}

const GAP_PX = 8;

/** On the side of the opener with more space, else below or above it, and always inside the window. */
function placeBeside(card: HTMLElement | null, opener: HTMLElement): void {
  if (card === null) {
    return;
  }
  const { innerWidth, innerHeight } = window;
  const near = opener.getBoundingClientRect();
  const { width, height } = card.getBoundingClientRect();
  const within = (wanted: number, length: number, available: number): number =>
    Math.max(GAP_PX, Math.min(available - length - GAP_PX, wanted));
  const right = near.right + GAP_PX;
  const left = near.left - GAP_PX - width;
  const isBeside = right + width <= innerWidth || left >= 0;
  const below = near.bottom + GAP_PX;
  const x = isBeside ? (right + width <= innerWidth ? right : left) : (near.left + near.right - width) / 2;
  const y = isBeside
    ? (near.top + near.bottom - height) / 2
    : below + height <= innerHeight
      ? below
      : near.top - height;
  card.style.left = `${within(x, width, innerWidth)}px`;
  card.style.top = `${within(y, height, innerHeight)}px`;
}
