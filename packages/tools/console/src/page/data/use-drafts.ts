// The edits that are not saved yet. They outlive their editor, and the browser asks before it leaves the page with one.
import { useEffect, useState } from "preact/hooks";

export interface Draft {
  readonly text: string;
  /** The version that was edited; for a new entry, empty. */
  readonly versionstamp: string;
  /** Only for a new entry. */
  readonly key?: string;
}

export interface DraftSlot {
  readonly draft: Draft | null;
  readonly setDraft: (draft: Draft | null) => void;
}

/** @returns the slot of a name */
export function useDrafts(): (name: string) => DraftSlot {
  const [drafts, setDrafts] = useState<ReadonlyMap<string, Draft>>(new Map());
  const hasDrafts = drafts.size > 0;
  useEffect(() => {
    const confirm = (event: Event): void => (hasDrafts ? event.preventDefault() : undefined);
    addEventListener("beforeunload", confirm);
    return () => removeEventListener("beforeunload", confirm);
  }, [hasDrafts]);
  return (name) => ({
    draft: drafts.get(name) ?? null,
    setDraft: (draft) =>
      setDrafts(
        (last) => new Map(draft === null ? [...last].filter(([other]) => other !== name) : [...last, [name, draft]]),
      ),
  });
}
