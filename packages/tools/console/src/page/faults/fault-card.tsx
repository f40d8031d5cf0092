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
  const name = targetName(target);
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
        <ul>
          {menuOf(target, scene, topology).map((entry) => (
            <Entry key={entry.title} entry={entry} choose={choose} />
          ))}
        </ul>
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

/** An entry with a single choice is a full-width button. */
function Entry({ entry, choose }: { readonly entry: MenuEntry; readonly choose: (choice: Choice) => void }) {
  const { title, hint, choices } = entry;
  const only = choices.length === 1 ? choices[0] : undefined;
  const description = (
    <>
      <span class="faults-title">{title}</span>
      <span class="faults-hint">{hint}</span>
    </>
  );
  return (
    <li>
      {only === undefined ? (
        description
      ) : (
        <button type="button" class="faults-only" onClick={() => choose(only)}>
          {description}
        </button>
      )}
      {only === undefined ? (
        <span class="faults-choices">
          {choices.map((choice) => (
            <button
              key={choice.label}
              type="button"
              aria-label={`${title}: ${choice.label}`}
              onClick={() => choose(choice)}
            >
              {choice.label}
            </button>
          ))}
        </span>
      ) : null}
    </li>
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
  const [right, left] = [near.right + GAP_PX, near.left - GAP_PX - width];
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
