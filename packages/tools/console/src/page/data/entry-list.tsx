// One page of the entries under a key prefix.
import { useEffect, useState } from "preact/hooks";
import type { EntryKey, EntrySummary, ReadSource } from "../../protocol/api.ts";
import { placeholderOf, type QueryContext, useQuery } from "../api/use-query.ts";
import { Pane } from "../shell/pane.tsx";
import { TypeTag } from "./type-tag.tsx";

interface Selection {
  readonly selectedId: string | undefined;
  /** Whether an entry has an edit that is not saved. */
  readonly isEdited: (id: string) => boolean;
  readonly onSelect: (entry: EntryKey) => void;
}

interface EntryListProps extends ReadSource, Selection {
  readonly context: QueryContext;
  readonly prefix: string;
}

export function EntryList({ context, database, region, prefix, ...selection }: EntryListProps) {
  // The first key of each page after the first, up to the current one.
  const [starts, setStarts] = useState<readonly string[]>([]);
  const { data, error } = useQuery(context, "listEntries", {
    database,
    region,
    prefix,
    startId: starts.at(-1) ?? null,
  });
  const nextId = data?.nextId;
  // The entries of a later page may all have been deleted.
  const isPastEnd = data?.entries.length === 0 && starts.length > 0;
  useEffect(() => {
    if (isPastEnd) {
      setStarts(starts.slice(0, -1));
    }
  }, [isPastEnd, starts]);
  const pager = (
    <>
      <span class="muted push-right">Page {starts.length + 1}</span>
      <button type="button" disabled={starts.length === 0} onClick={() => setStarts(starts.slice(0, -1))}>
        Previous
      </button>
      <button type="button" disabled={!nextId} onClick={() => nextId && setStarts([...starts, nextId])}>
        Next
      </button>
    </>
  );
  return (
    <Pane name="Entries" header={pager} error={error}>
      {data === undefined && error === undefined && <p class="empty">{placeholderOf(context)}</p>}
      {data?.entries.length === 0 && !isPastEnd && (
        <p class="empty">No entries.{prefix !== "" && " A prefix matches whole key parts."}</p>
      )}
      {data && data.entries.length > 0 && <EntryTable entries={data.entries} {...selection} />}
    </Pane>
  );
}

function EntryTable({
  entries,
  selectedId,
  isEdited,
  onSelect,
}: Selection & { readonly entries: readonly EntrySummary[] }) {
  return (
    <table class="data-table">
      <thead>
        <tr>
          <th class="third">Key</th>
          <th class="narrow">Type</th>
          <th>Value</th>
        </tr>
      </thead>
      <tbody>
        {entries.map(({ id, key, type, preview }) => (
          <tr key={id} class="selectable" aria-current={id === selectedId} onClick={() => onSelect({ id, key })}>
            <td>
              <button type="button" class="link-button" title={key}>
                <code>{key}</code>
              </button>
            </td>
            <td>
              <TypeTag type={type} />
            </td>
            <td>
              {isEdited(id) && <span class="tag warning data-edited">edit not saved</span>}
              <code>{preview}</code>
            </td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}
