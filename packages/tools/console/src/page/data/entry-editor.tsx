// Creates, edits and deletes one entry. The editor follows the stored value until the user types or presses Delete. From then on it
// keeps the versionstamp of that moment, so a concurrent write becomes a conflict and is never overwritten.
import { formatCount } from "@kvorum/base";
import { useState } from "preact/hooks";
import type { EntryKey, ReadSource, StoredEntry, ValueSummary, WriteResult } from "../../protocol/api.ts";
import { isLost, type LostRange } from "../../protocol/key-version.ts";
import type { Failure } from "../../protocol/update.ts";
import { type ApiClient, failureOf } from "../api/api-client.ts";
import { placeholderOf, type QueryContext, useQuery } from "../api/use-query.ts";
import { Alert, Pane } from "../shell/pane.tsx";
import { TypeTag } from "./type-tag.tsx";
import type { DraftSlot } from "./use-drafts.ts";

type Status =
  | Exclude<WriteResult, { readonly kind: "committed" }>
  | { readonly kind: "idle" | "pending" | "committed" }
  | { readonly kind: "confirm_delete"; readonly versionstamp: string }
  | ({ readonly kind: "failed" } & Failure);

/** A commit of this editor. `text` is null for a deletion. */
interface Commit {
  readonly text: string | null;
  readonly versionstamp: string;
}

export interface Selected extends EntryKey {
  /** Set if the user has just created the entry. */
  readonly created?: Commit;
}

const IDLE: Status = { kind: "idle" };

interface EntryEditorProps extends DraftSlot {
  readonly context: QueryContext;
  readonly source: ReadSource;
  readonly entry: Selected;
  readonly lost: readonly LostRange[];
  readonly onWritten: () => void;
}

export function EntryEditor({
  context,
  source,
  entry: { id, key, created },
  lost,
  draft,
  setDraft,
  onWritten,
}: EntryEditorProps) {
  const { data, error } = useQuery(context, "getEntry", { ...source, id });
  const stored = data?.entry;
  const [status, setStatus] = useState<Status>(created === undefined ? IDLE : { kind: "committed" });
  const [commit, setCommit] = useState(created ?? null);
  const fate = commit && fateOf(commit, data, lost);
  // A commit is shown until the source of the reads has caught up with it.
  const isAhead = fate === "pending" || fate === "behind";
  const shown = draft ?? (isAhead ? commit : stored);
  if (shown?.text == null) {
    const absence = isAhead ? describeCommit(fate, source, "Deleted.") : "This key does not exist.";
    return (
      <Pane name="Entry" title={key} error={error}>
        {(shown !== undefined || error === undefined) && (
          <p class="empty">{shown === undefined ? placeholderOf(context) : absence}</p>
        )}
      </Pane>
    );
  }
  const { text, versionstamp } = shown;
  const seen = { database: source.database, id, versionstamp };
  const update = (next: DraftSlot["draft"]): void => {
    setDraft(next);
    setStatus(IDLE);
  };
  const write = async (call: Promise<WriteResult>, written: Commit["text"]): Promise<void> => {
    setStatus({ kind: "pending" });
    const result = await call.catch(failure);
    setStatus(result);
    if (result.kind === "committed") {
      setDraft(null);
      setCommit({ text: written, versionstamp: result.versionstamp });
    }
    onWritten();
  };
  const save = (allowTypeChanges: boolean) =>
    write(context.api.call("updateEntry", { ...seen, text, allowTypeChanges }), text);
  const isPending = status.kind === "pending";
  return (
    <Pane name="Entry" title={key} header={stored && <TypeAndSize {...stored} />} error={error}>
      <div class="entry-form">
        <ValueInput text={text} isReadOnly={isPending} onInput={(typed) => update({ text: typed, versionstamp })} />
        <StatusMessage
          status={status}
          onConfirmSave={() => save(true)}
          onConfirmDelete={(shownStamp) =>
            write(context.api.call("deleteEntry", { ...seen, versionstamp: shownStamp }), null)
          }
        />
        <div class="entry-actions">
          <button
            type="submit"
            disabled={isPending || draft === null || text === stored?.text}
            onClick={() => save(false)}
          >
            Save
          </button>
          <button
            type="button"
            disabled={isPending || (draft === null && status === IDLE)}
            onClick={() => update(null)}
          >
            Cancel
          </button>
          <span class="muted" role="status">
            {status.kind === "committed" ? describeCommit(fate, source) : "Saving keeps any expiry."}
          </span>
          <button
            type="button"
            class="bad push-right"
            disabled={isPending}
            onClick={() => setStatus({ kind: "confirm_delete", versionstamp })}
          >
            Delete
          </button>
        </div>
      </div>
    </Pane>
  );
}

/** `pending`: the source of the reads has not answered yet. `behind`: it lacks the commit. */
type CommitFate = "pending" | "behind" | "current" | "replaced" | "lost";

function fateOf({ text, versionstamp }: Commit, read: StoredEntry | undefined, lost: readonly LostRange[]): CommitFate {
  if (isLost(versionstamp, lost)) {
    return "lost";
  }
  if (read === undefined || read.position < versionstamp) {
    return read === undefined ? "pending" : "behind";
  }
  return read.entry?.versionstamp === (text === null ? undefined : versionstamp) ? "current" : "replaced";
}

function describeCommit(fate: CommitFate | null, { region }: ReadSource, done = "Committed."): string {
  if (fate === "lost" || fate === "replaced") {
    return fate === "lost" ? "A forced failover discarded your change." : "A later write replaced your change.";
  }
  return fate === "behind" && region !== null ? `${done} ${region} has not received it yet.` : done;
}

function TypeAndSize({ type, sizeBytes }: ValueSummary) {
  return (
    <>
      <TypeTag type={type} />
      <span class="muted push-right">{formatCount(sizeBytes, "byte")}</span>
    </>
  );
}

interface StatusMessageProps {
  readonly status: Status;
  readonly onConfirmSave: () => void;
  readonly onConfirmDelete: (versionstamp: string) => void;
}

function StatusMessage({ status, onConfirmSave, onConfirmDelete }: StatusMessageProps) {
  switch (status.kind) {
    case "idle":
    case "pending":
    case "committed":
      return null;
    case "failed":
      return <Alert failure={status} />;
    case "conflict":
      return (
        <p class="alert" role="alert">
          Nothing was written: the entry has changed since this version. Cancel discards your edit and reloads it.
        </p>
      );
    case "confirm_delete":
      return (
        <div class="alert" role="alert">
          This cannot be undone.{" "}
          <button type="button" onClick={() => onConfirmDelete(status.versionstamp)}>
            Delete in all regions
          </button>
        </div>
      );
    case "type_changes":
      return (
        <div class="alert" role="alert">
          Not saved yet: this edit changes {formatCount(status.changes.length, "type")}.
          <ul>
            {status.changes.map(({ path, from, to }) => (
              <li key={path}>
                <code>{path}</code>: {from} → {to}
              </li>
            ))}
          </ul>
          <button type="button" onClick={onConfirmSave}>
            Change types and save
          </button>
        </div>
      );
  }
}

interface NewEntryProps extends DraftSlot {
  readonly api: ApiClient;
  readonly database: string;
  readonly onCreated: (entry: Selected) => void;
}

export function NewEntry({ api, database, draft, setDraft, onCreated }: NewEntryProps) {
  const { key = "", text = "" } = draft ?? {};
  const type = (typed: { readonly key: string; readonly text: string }): void =>
    setDraft(typed.key === "" && typed.text === "" ? null : { ...typed, versionstamp: "" });
  const [status, setStatus] = useState<Status>(IDLE);
  const create = async (): Promise<void> => {
    setStatus({ kind: "pending" });
    const result = await api.call("createEntry", { database, key, text }).catch(failure);
    setStatus(result);
    if (result.kind === "committed") {
      setDraft(null);
      onCreated({ ...result.entry, created: { text, versionstamp: result.versionstamp } });
    }
  };
  const isPending = status.kind === "pending";
  return (
    <Pane name="Entry" title="New entry">
      <div class="entry-form">
        <input
          aria-label="Key"
          placeholder={'["users", 7]'}
          spellcheck={false}
          value={key}
          onInput={(event) => type({ key: event.currentTarget.value, text })}
        />
        <ValueInput text={text} isReadOnly={isPending} onInput={(typed) => type({ key, text: typed })} />
        {status.kind === "conflict" && (
          <p class="alert" role="alert">
            Nothing was written: this key already exists.
          </p>
        )}
        {status.kind === "failed" && <Alert failure={status} />}
        <div class="entry-actions">
          <button type="submit" disabled={isPending || key === "" || text === ""} onClick={create}>
            Create
          </button>
        </div>
      </div>
    </Pane>
  );
}

interface ValueInputProps {
  readonly text: string;
  readonly isReadOnly: boolean;
  readonly onInput: (text: string) => void;
}

function ValueInput({ text, isReadOnly, onInput }: ValueInputProps) {
  return (
    <>
      <textarea
        aria-label="Value"
        placeholder={'{"name": "Ada"}'}
        spellcheck={false}
        readOnly={isReadOnly}
        value={text}
        onInput={(event) => onInput(event.currentTarget.value)}
      />
      <p class="muted">
        JSON or a JavaScript literal, plus{" "}
        <code>{'7n, {"$u64":"7"}, {"$date":"2026-01-31"}, {"$bytes":"AQID"}, {"$set":[1]}, {"$map":[["a",1]]}'}</code>
      </p>
    </>
  );
}

function failure(error: unknown): Extract<Status, Failure> {
  return { kind: "failed", ...failureOf(error) };
}
