// The card of one client: its region, the value to write, and its read options.

import { clientRegionsOf, type Topology } from "@kvorum/wan";
import type { Signal } from "@preact/signals";
import { distinctNameOf, isSecondInPlace } from "../../protocol/region-names.ts";
import type { ClientName, ReadLevel } from "../../protocol/user-action.ts";
import type { ActionRecord, History } from "../model.ts";
import { Answer } from "./answer.tsx";

/** The card's settings. */
export interface ClientChoice {
  readonly name: ClientName;
  /** Null: the default region. */
  readonly region: Signal<string | null>;
  /** Null: the suggested value. */
  readonly value: Signal<string | null>;
  readonly consistency: Signal<ReadLevel>;
  /** Whether it reads as soon as the other client has written. */
  readonly follows: Signal<boolean>;
}

const LEVELS: readonly { readonly level: ReadLevel; readonly means: string }[] = [
  { level: "eventual", means: "The nearest replica: fast, possibly stale." },
  { level: "session", means: "Never older than what this client has seen." },
  { level: "strong", means: "The latest value, from the leader." },
];

const AUTO_READ_MEANS = "Reads as soon as the other client has written.";

interface ClientCardProps {
  readonly choice: ClientChoice;
  readonly topology: Topology;
  readonly region: string;
  readonly proposedValue: string;
  readonly last: ActionRecord | null;
  readonly history: History;
  readonly onWrite: () => void;
  readonly onRead: () => void;
}

export function ClientCard(props: ClientCardProps) {
  const { choice, topology, region, last, history } = props;
  const offered = clientRegionsOf(topology).filter(
    (one) => one === region || !topology.clientRegions.includes(one) || !isSecondInPlace(topology, one),
  );
  const title = `Client ${choice.name.toUpperCase()}`;
  return (
    <section class="clients-card" aria-label={title}>
      <header>
        <h3>{title}</h3>
        <label>
          <span>in</span>
          <select
            value={region}
            onChange={({ currentTarget }) => {
              choice.region.value = currentTarget.value;
            }}
          >
            {offered.map((one) => (
              <option key={one} value={one}>
                {distinctNameOf(topology, one)}
              </option>
            ))}
          </select>
        </label>
        <label class="clients-follows" title={AUTO_READ_MEANS}>
          <input
            type="checkbox"
            checked={choice.follows.value}
            onChange={({ currentTarget }) => {
              choice.follows.value = currentTarget.checked;
            }}
          />
          <span>auto-read</span>
        </label>
      </header>
      <WriteForm {...props} />
      <ReadForm {...props} />
      {last === null ? <OptionHints /> : null}
      <div role="status">{last === null ? null : <Answer record={last} history={history} cluster={topology} />}</div>
    </section>
  );
}

function WriteForm({ choice, proposedValue, onWrite }: ClientCardProps) {
  return (
    <form class="clients-write" onSubmit={(event) => submitted(event, onWrite)}>
      <input
        aria-label={`Value that client ${choice.name.toUpperCase()} writes`}
        value={choice.value.value ?? proposedValue}
        onInput={({ currentTarget }) => {
          choice.value.value = currentTarget.value;
        }}
      />
      <button type="submit">Write</button>
    </form>
  );
}

function ReadForm({ choice, onRead }: ClientCardProps) {
  const { name, consistency } = choice;
  return (
    <form class="clients-read" onSubmit={(event) => submitted(event, onRead)}>
      <fieldset>
        <legend class="clients-unseen">How client {name.toUpperCase()} reads</legend>
        {LEVELS.map(({ level, means }) => (
          <label key={level} title={means}>
            <input
              type="radio"
              name={`clients-consistency-${name}`}
              checked={consistency.value === level}
              onChange={() => {
                consistency.value = level;
              }}
            />
            <span>{level}</span>
          </label>
        ))}
      </fieldset>
      <button type="submit">Read</button>
    </form>
  );
}

/** Stands where the first answer will appear. Afterwards each option explains itself in a tooltip. */
function OptionHints() {
  return (
    <div class="clients-answer clients-means">
      {LEVELS.map(({ level, means }) => (
        <p key={level}>
          <strong>{level}</strong> {means}
        </p>
      ))}
      <p>
        <strong>auto-read</strong> {AUTO_READ_MEANS}
      </p>
    </div>
  );
}

function submitted(event: Event, act: () => void): void {
  event.preventDefault();
  act();
}
