// Starts the playground again, on the same regions or on others.
import { useState } from "preact/hooks";
import type { Model } from "../model.ts";
import { restart } from "./restart.ts";

export function ResetForm({ model }: { readonly model: Model }) {
  const [regions, setRegions] = useState("");
  const submit = (event: Event): void => {
    event.preventDefault();
    restart(model, regions.trim() || undefined);
  };
  return (
    <form class="shell-reset" onSubmit={submit}>
      <label title="Cities or cloud regions, with the primary one first, as --topology takes them. Empty: the present ones">
        <span>Regions</span>
        <input
          placeholder="Virginia,Ireland,Mumbai"
          spellcheck={false}
          value={regions}
          onInput={({ currentTarget }) => setRegions(currentTarget.value)}
        />
      </label>
      <button type="submit">Reset</button>
    </form>
  );
}
