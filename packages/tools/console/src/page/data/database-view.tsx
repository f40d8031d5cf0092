// The Data view: browse and edit a database, and inspect its queue.

import { formatCount } from "@kvorum/base";
import type { ColoredRegion } from "@kvorum/drawing";
import { useEffect, useState } from "preact/hooks";
import type { DatabaseSummary, ReadSource } from "../../protocol/api.ts";
import type { LostRange } from "../../protocol/key-version.ts";
import { type QueryContext, useQuery } from "../api/use-query.ts";
import { useKeptState } from "../hooks/use-kept-state.ts";
import { Pane } from "../shell/pane.tsx";
import { EntryEditor, NewEntry, type Selected } from "./entry-editor.tsx";
import { EntryList } from "./entry-list.tsx";
import { QueuePane } from "./queue-pane.tsx";
import { RegionVersions } from "./region-versions.tsx";
import { type DraftSlot, useDrafts } from "./use-drafts.ts";

interface DatabaseViewProps {
  readonly context: QueryContext;
  readonly regions: readonly ColoredRegion[];
  readonly lost: readonly LostRange[];
}

interface Scope extends ReadSource {
  readonly prefix: string;
}

export function DatabaseView({ context: outer, regions, lost }: DatabaseViewProps) {
  const [revision, setRevision] = useState(0);
  const [chosen, choose] = useKeptState<Partial<Scope>>("scope", {});
  const [selected, select] = useState<Selected | "new" | null>(null);
  const context = { ...outer, revision };
  const { data: databases = [] } = useQuery(context, "listDatabases", {});
  const scope: Scope = { database: "", region: null, prefix: "", ...chosen };
  const { database, region } = scope;
  const slotOf = useDrafts();
  const slotOfEntry = (id: string): DraftSlot => slotOf(`${id} ${database}`);
  // Open the first lasting database that has keys, but never switch under an open editor.
  const first = databases.find(({ records, isTemporary }) => records > 0 && !isTemporary)?.name;
  useEffect(() => {
    if (first !== undefined && selected === null) {
      choose({ database: first, ...chosen });
    }
  }, [first]);
  const changeScope = (change: Partial<Scope>): void => {
    choose({ ...scope, ...change });
    select(change.database === undefined ? selected : null);
  };
  const refresh = (): void => setRevision((last) => last + 1);
  const onCreated = (created: Selected): void => {
    select((last) => (last === "new" ? created : last));
    refresh();
  };
  const entry = selected === "new" ? null : selected;
  return (
    <>
      <Toolbar
        scope={scope}
        databases={databases}
        regions={regions}
        onChange={changeScope}
        onNew={() => select("new")}
      />
      <div class="pane-grid data-columns">
        <div class="pane-grid">
          <EntryList
            key={JSON.stringify(scope)}
            context={context}
            {...scope}
            selectedId={entry?.id}
            isEdited={(id) => slotOfEntry(id).draft !== null}
            onSelect={select}
          />
          <QueuePane context={context} database={database} />
        </div>
        <div class="pane-grid" key={entry?.id}>
          {selected === null && (
            <Pane name="Entry">
              <p class="empty">Select an entry to edit it and to see its version in each region.</p>
            </Pane>
          )}
          {selected === "new" && (
            <NewEntry api={context.api} database={database} onCreated={onCreated} {...slotOf("new")} />
          )}
          {entry && (
            <EntryEditor
              context={context}
              source={{ database, region }}
              entry={entry}
              lost={lost}
              onWritten={refresh}
              {...slotOfEntry(entry.id)}
            />
          )}
          {entry && (
            <RegionVersions context={context} database={database} id={entry.id} regions={regions} lost={lost} />
          )}
        </div>
      </div>
    </>
  );
}

interface ToolbarProps extends Pick<DatabaseViewProps, "regions"> {
  readonly scope: Scope;
  readonly databases: readonly DatabaseSummary[];
  readonly onChange: (change: Partial<Scope>) => void;
  readonly onNew: () => void;
}

function Toolbar({ scope, databases, regions, onChange, onNew }: ToolbarProps) {
  const sizes = new Map(
    databases.map(({ name, records, isTemporary }) => [
      name,
      ` · ${formatCount(records, "key")}${isTemporary ? " · temporary" : ""}`,
    ]),
  );
  return (
    <div class="data-toolbar">
      <label>
        Database
        <select value={scope.database} onChange={(event) => onChange({ database: event.currentTarget.value })}>
          {[...new Set(["", ...sizes.keys(), scope.database])].map((name) => (
            <option key={name} value={name}>
              {name || "(default)"}
              {sizes.get(name)}
            </option>
          ))}
        </select>
      </label>
      <label class="data-prefix">
        Key prefix
        <input
          placeholder={'users or ["users", 7], then Enter'}
          spellcheck={false}
          defaultValue={scope.prefix}
          onChange={(event) => onChange({ prefix: event.currentTarget.value })}
        />
      </label>
      <label>
        Read from
        <select
          value={scope.region ?? ""}
          onChange={(event) => onChange({ region: event.currentTarget.value || null })}
        >
          <option value="">leader (strong)</option>
          {regions.map(({ region }) => (
            <option key={region} value={region}>
              {region} (eventual)
            </option>
          ))}
        </select>
      </label>
      <button type="button" onClick={onNew}>
        New entry
      </button>
    </div>
  );
}
