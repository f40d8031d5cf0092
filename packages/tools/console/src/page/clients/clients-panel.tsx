// Two clients side by side: one writes here, the other reads there.
import { clientRegionsOf } from "@kvorum/wan";
import { type Signal, useSignal } from "@preact/signals";
import { useEffect, useRef } from "preact/hooks";
import { regionsByDistance } from "../../protocol/round-trips.ts";
import type { ClusterInstance } from "../../protocol/update.ts";
import type { ClientName, Reader } from "../../protocol/user-action.ts";
import type { ActionRecord, Model } from "../model.ts";
import { PausedNote } from "../timeline/paused-note.tsx";
import { begin, findRecord, found } from "./await-action.ts";
import { ClientCard, type ClientChoice } from "./client-card.tsx";
import { lastOperationOf } from "./last-operation.ts";
import { WatchedRow } from "./watched-row.tsx";

const KEY_DEFAULT = "greeting";
/** Suggested in sequence, so that each click on "Write" changes the value. */
const GREETINGS = ["hello", "bonjour", "hola", "ciao", "ahoj", "namaste", "merhaba", "hei"];

export function ClientsPanel({ model }: { readonly model: Model }) {
  const typedKey = useSignal<string | null>(null);
  const a = useChoice("a", { follows: false });
  const b = useChoice("b", { follows: true });
  const isGone = useRef(new AbortController());
  useEffect(() => () => isGone.current.abort(), []);
  const world = model.world.value;
  if (world === null) {
    return null;
  }
  const key = typedKey.value ?? model.scene.value?.watched?.key ?? KEY_DEFAULT;
  const { history } = model;
  const primaryRegion = model.scene.value?.primaryRegion ?? world.topology.primaryRegion;
  const regionOf = (choice: ClientChoice): string =>
    regionFor(choice, { world, primaryRegion, last: lastOperationOf(history.records, choice.name) });
  const readerOf = (choice: ClientChoice): Reader => ({
    client: choice.name,
    region: regionOf(choice),
    consistency: choice.consistency.peek(),
  });
  const proposedValue = proposeValue(model.records.value);
  const watch = (): void => {
    if (model.scene.peek()?.watched?.key !== key) {
      model.act({ kind: "watch", key });
    }
  };
  const read = (choice: ClientChoice): void => {
    watch();
    model.act({ kind: "get", key, ...readerOf(choice) });
  };
  const write = async (choice: ClientChoice, other: ClientChoice): Promise<void> => {
    watch();
    const { signal } = isGone.current;
    const value = choice.value.peek() ?? proposedValue;
    const act = { kind: "set", client: choice.name, region: regionOf(choice), key, value } as const;
    const id = await begin(model, other.follows.peek() ? { ...act, reader: readerOf(other) } : act, signal);
    const { outcome } = await found(() => findRecord(model, id)?.ended ?? null, signal);
    // Only a value that was saved may give way to the next suggestion.
    if (outcome.kind === "written" && choice.value.peek() === value) {
      choice.value.value = null;
    }
  };
  const card = (choice: ClientChoice, other: ClientChoice) => (
    <ClientCard
      choice={choice}
      topology={world.topology}
      region={regionOf(choice)}
      proposedValue={proposedValue}
      last={lastOperationOf(model.records.value, choice.name)}
      history={history}
      onWrite={() => void write(choice, other).catch(() => {})}
      onRead={() => read(choice)}
    />
  );
  return (
    <section class="clients" aria-labelledby="clients-title">
      <header class="clients-head">
        <h2 id="clients-title">Two clients</h2>
        {world.mode === "live" ? <small>in a temporary database</small> : null}
        <KeyField typedKey={typedKey} value={key} onEnter={watch} />
      </header>
      <div class="clients-pair">
        {card(a, b)}
        {card(b, a)}
      </div>
      {[a, b].some(({ name }) => lastOperationOf(model.records.value, name)?.ended === null) ? (
        <PausedNote model={model} />
      ) : null}
      <WatchedRow model={model} />
    </section>
  );
}

function useChoice(name: ClientName, { follows }: { readonly follows: boolean }): ClientChoice {
  return {
    name,
    region: useSignal<string | null>(null),
    value: useSignal<string | null>(null),
    consistency: useSignal("eventual"),
    follows: useSignal(follows),
  };
}

interface KeyFieldProps {
  readonly typedKey: Signal<string | null>;
  readonly value: string;
  readonly onEnter: () => void;
}

function KeyField({ typedKey, value, onEnter }: KeyFieldProps) {
  return (
    <label class="clients-key">
      <span>Key</span>
      <input
        value={value}
        onInput={({ currentTarget }) => {
          typedKey.value = currentTarget.value;
        }}
        onChange={onEnter}
      />
    </label>
  );
}

interface Surroundings {
  readonly world: ClusterInstance;
  readonly primaryRegion: string;
  readonly last: ActionRecord | null;
}

/** Unless the user has chosen, a client stays where it last called. At first a is in the primary region, and b far away. */
function regionFor({ name, region }: ClientChoice, { world, primaryRegion, last }: Surroundings): string {
  const regions = clientRegionsOf(world.topology);
  const wanted = region.value ?? (last !== null && "region" in last.act ? last.act.region : null);
  const far = regionsByDistance(world.roundTripsMs, primaryRegion).at(-1);
  return regions.find((one) => one === wanted) ?? (name === "a" ? primaryRegion : (far ?? primaryRegion));
}

function proposeValue(records: readonly ActionRecord[]): string {
  const writes = records.filter(({ act }) => act.kind === "set").length;
  return GREETINGS[writes % GREETINGS.length] ?? "hello";
}
