// Copies a link that opens the playground paused at the present moment.
import { KvorumError } from "@kvorum/base";
import { useEffect, useState } from "preact/hooks";
import type { Model } from "../model.ts";
import { findLink } from "./address.ts";

/** How long a copy is confirmed, in ms. */
const CONFIRMATION_MS = 2_000;

type CopyStatus =
  | { readonly kind: "copied" }
  /** The browser refused, or has no clipboard API without HTTPS, so the user copies it manually. */
  | { readonly kind: "to_copy"; readonly link: string };

export function CopyLink({ model }: { readonly model: Model }) {
  const [status, setStatus] = useState<CopyStatus | null>(null);
  useEffect(() => {
    const timer = status?.kind === "copied" ? setTimeout(() => setStatus(null), CONFIRMATION_MS) : undefined;
    return () => clearTimeout(timer);
  }, [status]);
  const copy = async (): Promise<void> => {
    try {
      const link = await findLink(model, { isPlaying: false });
      setStatus(link === null ? null : await copyToClipboard(link));
    } catch (error) {
      model.notice.value = KvorumError.from(error).message;
    }
  };
  return (
    <span class="timeline-link">
      <span role="status">{status?.kind === "copied" ? "Copied" : ""}</span>
      {status?.kind === "to_copy" ? (
        <input
          readonly
          aria-label="Link to this moment"
          value={status.link}
          onFocus={({ currentTarget }) => currentTarget.select()}
          onBlur={() => setStatus(null)}
        />
      ) : null}
      <button type="button" onClick={() => void copy()}>
        Copy link
      </button>
    </span>
  );
}

async function copyToClipboard(link: string): Promise<CopyStatus> {
  try {
    await navigator.clipboard.writeText(link);
    return { kind: "copied" };
  } catch {
    return { kind: "to_copy", link };
  }
}
