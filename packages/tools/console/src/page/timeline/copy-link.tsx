// Copies a link that reproduces the playground's current state.
import { KvorumError } from "@kvorum/base";
import { useSignal } from "@preact/signals";
import { fragmentOf, momentOf } from "../../playground/link.ts";
import type { Model } from "../model.ts";

type CopyStatus =
  | { readonly kind: "copied" }
  /** The browser refused, or has no clipboard API without HTTPS, so the user copies it manually. */
  | { readonly kind: "to_copy"; readonly link: string }
  | { readonly kind: "failed"; readonly why: string };

export function CopyLink({ model }: { readonly model: Model }) {
  const said = useSignal<CopyStatus | null>(null);
  const copy = async (): Promise<void> => {
    const [world, time] = [model.world.peek(), model.time.peek()];
    if (world !== null && time !== null) {
      const fragment = await fragmentOf(momentOf(world, time, model.records.peek()));
      said.value = await copied(new URL(`#${fragment}`, location.href).href);
    }
  };
  const fail = (error: unknown): void => {
    said.value = { kind: "failed", why: KvorumError.from(error).message };
  };
  return (
    <span class="timeline-link">
      <span role="status">
        {said.value?.kind === "copied" ? "Copied" : said.value?.kind === "failed" ? said.value.why : ""}
      </span>
      {said.value?.kind === "to_copy" ? (
        <input
          readonly
          aria-label="Link to this moment"
          value={said.value.link}
          onFocus={({ currentTarget }) => currentTarget.select()}
        />
      ) : null}
      <button type="button" onClick={() => void copy().catch(fail)}>
        Copy link
      </button>
    </span>
  );
}

async function copied(link: string): Promise<CopyStatus> {
  try {
    await navigator.clipboard.writeText(link);
    return { kind: "copied" };
  } catch {
    return { kind: "to_copy", link };
  }
}
