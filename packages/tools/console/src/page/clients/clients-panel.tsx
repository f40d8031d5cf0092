// Two clients side by side: one writes here, the other reads there.
import { clientRegionsOf, type Topology } from "@kvorum/wan";
import { type Signal, useSignal } from "@preact/signals";
import { useEffect, useRef } from "preact/hooks";
import type { ClientName } from "../../protocol/user-action.ts";
import type { ActionRecord, Model } from "../model.ts";
import { PausedNote } from "../timeline/paused-note.tsx";
import { begin, findRecord, found } from "./await-action.ts";
import { ClientCard, type ClientChoice } from "./client-card.tsx";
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
  const regionOf = (choice: ClientChoice): string =>
    regionFor(choice, world.topology, model.scene.value?.primaryRegion ?? world.topology.primaryRegion);
  const proposedValue = proposeValue(model.records.value);
  const watch = (): void => {
    if (model.scene.peek()?.watched?.key !== key) {
      model.act({ kind: "watch", key });
    }
  };
  const read = (choice: ClientChoice): void => {
    watch();
    const { name: client, consistency } = choice;
    model.act({ kind: "get", client, region: regionOf(choice), key, consistency: consistency.peek() });
  };
  const write = async (choice: ClientChoice, other: ClientChoice): Promise<void> => {
    watch();
    const { signal } = isGone.current;
    const value = choice.value.peek() ?? proposedValue;
    const act = { kind: "set", client: choice.name, region: regionOf(choice), key, value } as const;
    choice.value.value = null;
    const id = await begin(model, act, signal);
    const { outcome } = await found(() => findRecord(model, id)?.ended ?? null, signal);
    if (other.follows.peek() && outcome.kind === "written") {
      read(other);
    }
  };
  const card = (choice: ClientChoice, other: ClientChoice) => (
    <ClientCard
      choice={choice}
      topology={world.topology}
      region={regionOf(choice)}
      proposedValue={proposedValue}
      last={lastOf(model.records.value, choice.name)}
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
      {[a, b].some(({ name }) => lastOf(model.records.value, name)?.ended === null) ? (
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

/** By default, a is in the primary region and b in the last other region, which is far away. */
function regionFor({ name, region }: ClientChoice, topology: Topology, primaryRegion: string): string {
  const regions = clientRegionsOf(topology);
  const chosen = regions.find((one) => one === region.value);
  const far = topology.regions.findLast((one) => one.region !== primaryRegion && one.datacenters.length > 0);
  return chosen ?? (name === "a" ? primaryRegion : (far?.region ?? primaryRegion));
}

function lastOf(records: readonly ActionRecord[], name: ClientName): ActionRecord | null {
  return (
    records.findLast(
      ({ act }) => (act.kind === "set" || act.kind === "delete" || act.kind === "get") && act.client === name,
    ) ?? null
  );
}

function proposeValue(records: readonly ActionRecord[]): string {
  const writes = records.filter(({ act }) => act.kind === "set").length;
  return GREETINGS[writes % GREETINGS.length] ?? "hello";
}
