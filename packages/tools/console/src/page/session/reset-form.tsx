// Starts the playground again, on the same regions or on others.

import { useLayoutEffect, useState } from "preact/hooks";
import { distinctNameOf } from "../../protocol/region-names.ts";
import type { ClusterInstance } from "../../protocol/update.ts";
import type { Model } from "../model.ts";
import { restart } from "./restart.ts";

export function ResetForm({ model }: { readonly model: Model }) {
  const world = model.world.value;
  /** Null: the field shows the present regions. */
  const [typed, setTyped] = useState<string | null>(null);
  useLayoutEffect(() => setTyped(null), [world?.serial]);
  const submit = (event: Event): void => {
    event.preventDefault();
    restart(model, typed?.trim() || undefined);
  };
  return (
    <form class="shell-reset" onSubmit={submit}>
      <label title="Cities or cloud regions, with the primary one first, as --topology takes them">
        <span>Regions</span>
        <input
          spellcheck={false}
          value={typed ?? (world === null ? "" : regionListOf(world))}
          onInput={({ currentTarget }) => setTyped(currentTarget.value)}
        />
      </label>
      <button type="submit">Reset</button>
    </form>
  );
}

/** A list stays as it was typed, since the name of a city does not say in which cloud it is. */
function regionListOf({ preset, topology }: ClusterInstance): string {
  if (preset !== undefined && preset !== topology.name) {
    return preset;
  }
  const regions = new Set([topology.primaryRegion, ...topology.regions.map(({ region }) => region)]);
  return [...regions].map((region) => distinctNameOf(topology, region)).join(", ");
}
