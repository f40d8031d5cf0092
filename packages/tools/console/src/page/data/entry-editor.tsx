// Creates, edits and deletes one entry. The editor follows the stored value until the user types or presses Delete. From then on it
// keeps the versionstamp of that moment, so a concurrent write becomes a conflict and is never overwritten.
import { formatCount } from "@kvorum/base";
import { useState } from "preact/hooks";
import type { EntryKey, ReadSource, ValueSummary, WriteResult } from "../../protocol/api.ts";
import type { ApiClient } from "../api/api-client.ts";
import { type QueryContext, useQuery } from "../api/use-query.ts";
import { Alert, Pane } from "../shell/pane.tsx";
import { TypeTag } from "./type-tag.tsx";

type Status =
  | WriteResult
  | { readonly kind: "idle" | "pending" | "confirm_delete" }
  | { readonly kind: "failed"; readonly message: string };

interface Draft {
  readonly text: string;
  readonly versionstamp: string;
}

const IDLE: Status = { kind: "idle" };

interface EntryEditorProps {
  readonly context: QueryContext;
  readonly source: ReadSource;
  readonly entry: EntryKey;
  readonly onWritten: () => void;
}

export function EntryEditor({ context, source, entry: { id, key }, onWritten }: EntryEditorProps) {
  const { data: stored, error } = useQuery(context, "getEntry", { ...source, id });
  const [draft, setDraft] = useState<Draft | null>(null);
  const [status, setStatus] = useState<Status>(IDLE);
  // After a commit the draft stays until a read has caught up with it.
  const isReadBack = status.kind === "committed" && (!stored || stored.versionstamp >= status.versionstamp);
  const shown = isReadBack ? stored : (draft ?? stored);
  if (!shown) {
    return (
      <Pane name="Entry" title={key} error={error}>
        <p class="empty">{stored === null ? "This key does not exist." : "Loading…"}</p>
      </Pane>
    );
  }
  const { text, versionstamp } = shown;
  const seen = { database: source.database, id, versionstamp };
  const update = (next: Draft | null, nextStatus: Status = IDLE): void => {
    setDraft(next);
    setStatus(nextStatus);
  };
  const write = async (call: Promise<WriteResult>): Promise<void> => {
    setStatus({ kind: "pending" });
    const result = await call.catch(failure);
    update(result.kind === "committed" ? { text, versionstamp: result.versionstamp } : shown, result);
    onWritten();
  };
  const save = (allowTypeChanges: boolean) =>
    write(context.api.call("updateEntry", { ...seen, text, allowTypeChanges }));
  const isPending = status.kind === "pending";
  return (
    <Pane name="Entry" title={key} header={stored && <TypeAndSize {...stored} />} error={error}>
      <div class="entry-form">
        <ValueInput text={text} isReadOnly={isPending} onInput={(typed) => update({ text: typed, versionstamp })} />
        <StatusMessage
          status={status}
          onConfirmSave={() => save(true)}
          onConfirmDelete={() => write(context.api.call("deleteEntry", seen))}
        />
        <div class="entry-actions">
          <button type="submit" disabled={isPending || text === stored?.text} onClick={() => save(false)}>
            Save
          </button>
          <button type="button" disabled={isPending || draft === null || isReadBack} onClick={() => update(null)}>
            Cancel
          </button>
          <span class="muted" role="status">
            {status.kind === "committed" ? "Committed." : "Saving keeps any expiry."}
          </span>
          <button
            type="button"
            class="bad push-right"
            disabled={isPending}
            onClick={() => update(shown, { kind: "confirm_delete" })}
          >
            Delete
          </button>
        </div>
      </div>
    </Pane>
  );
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
  readonly onConfirmDelete: () => void;
}

function StatusMessage({ status, onConfirmSave, onConfirmDelete }: StatusMessageProps) {
  switch (status.kind) {
    case "idle":
    case "pending":
    case "committed":
      return null;
    case "failed":
      return <Alert message={status.message} />;
    case "conflict":
      return (
        <Alert message="Nothing was written: the entry has changed since this version. Cancel discards your edit and reloads it." />
      );
    case "confirm_delete":
      return (
        <div class="alert" role="alert">
          This cannot be undone.{" "}
          <button type="button" onClick={onConfirmDelete}>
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

interface NewEntryProps {
  readonly api: ApiClient;
  readonly database: string;
  readonly onCreated: (entry: EntryKey) => void;
}

export function NewEntry({ api, database, onCreated }: NewEntryProps) {
  const [key, setKey] = useState("");
  const [text, setText] = useState("");
  const [status, setStatus] = useState<Status>(IDLE);
  const create = async (): Promise<void> => {
    setStatus({ kind: "pending" });
    const result = await api.call("createEntry", { database, key, text }).catch(failure);
    setStatus(result);
    if (result.kind === "committed") {
      onCreated(result.entry);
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
          onInput={(event) => setKey(event.currentTarget.value)}
        />
        <ValueInput text={text} isReadOnly={isPending} onInput={setText} />
        {status.kind === "conflict" && <Alert message="Nothing was written: this key already exists." />}
        {status.kind === "failed" && <Alert message={status.message} />}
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

function failure({ message }: Error): Status {
  return { kind: "failed", message };
}
