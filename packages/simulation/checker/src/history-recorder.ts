// Records a history: one call per invocation, one per completion.
//
// The recorder enforces the format's rules: a client with several operations in flight appears as several processes,
// and a process is retired after an unknown outcome.
import { assert } from "@kvorum/base";
import type {
  BookmarkRecord,
  CheckRecord,
  CommitIdRecord,
  ConsistencyLevel,
  HistoryEvent,
  KeyObservation,
  MutationRecord,
  ProvenanceRecord,
} from "./history.ts";

interface OperationInputBase {
  /** The calling client; it may have several operations in flight. */
  readonly client: string;
  readonly session?: string | undefined;
  readonly clientRegion?: string;
}

export type OperationInput =
  | (OperationInputBase & {
      readonly f: "read";
      readonly keys: readonly string[];
      readonly consistency: ConsistencyLevel;
      readonly bookmark?: BookmarkRecord | undefined;
      readonly maxStalenessMs?: number | undefined;
    })
  | (OperationInputBase & {
      readonly f: "write" | "commit";
      readonly mutations: readonly MutationRecord[];
      readonly checks?: readonly CheckRecord[];
      readonly commitId?: CommitIdRecord;
    });

export type OperationResult =
  | {
      readonly f: "read";
      readonly reads: readonly KeyObservation[];
      readonly provenance?: ProvenanceRecord;
      readonly servedAtNs?: number | undefined;
    }
  | { readonly f: "commit"; readonly versionstamp: string };

/** A failed check, with the indexes if the client received them; or an error. */
export type OperationRefusal = { readonly failedChecks?: readonly number[] } | { readonly error: string };

/** An operation in flight. Exactly one of its three calls is made, once; one that is never completed counts as unknown. */
export interface OpenOperation {
  ok(result: OperationResult): void;
  /** The operation certainly had no effect. */
  fail(refusal: OperationRefusal): void;
  /** Its outcome is unknown. */
  info(error: string): void;
}

export interface HistoryRecorder {
  invoke(input: OperationInput): OpenOperation;
}

export interface HistoryRecorderOptions {
  /** Takes every event in the order of recording. */
  readonly sink: (event: HistoryEvent) => void;
  /** The history's clock: a safe integer ≥ 0, never decreasing. */
  readonly nowNs: () => number;
}

export function createHistoryRecorder({ sink, nowNs }: HistoryRecorderOptions): HistoryRecorder {
  const processes = new ProcessNames();
  return {
    invoke: (input) => {
      const process = processes.take(input.client);
      const invocation = invocationOf(input, process, nowNs());
      sink(invocation);
      let isOpen = true;
      const complete = (type: "ok" | "fail" | "info", fields: Partial<HistoryEvent>): void => {
        assert(isOpen, `an operation of process ${process} was completed twice`);
        isOpen = false;
        sink(Object.assign(completionOf(invocation, type, nowNs()), fields));
        if (type !== "info") {
          processes.giveBack(input.client, process);
        }
      };
      return {
        ok: (result) => complete("ok", resultFields(result, invocation)),
        fail: (refusal) => complete("fail", refusal),
        info: (error) => complete("info", { error }),
      };
    },
  };
}

/** Names of the sequential processes that one client appears as: `name`, `name/2`, `name/3`, …. */
class ProcessNames {
  readonly #idle = new Map<string, string[]>();
  readonly #taken = new Map<string, number>();

  take(client: string): string {
    const idle = this.#idle.get(client)?.pop();
    if (idle !== undefined) {
      return idle;
    }
    const count = (this.#taken.get(client) ?? 0) + 1;
    this.#taken.set(client, count);
    return count === 1 ? client : `${client}/${count}`;
  }

  giveBack(client: string, process: string): void {
    this.#idle.getOrInsertComputed(client, () => []).push(process);
  }
}

/** Optional fields are assigned, because object spreads are slow and this runs for every operation. */
type MutableEvent = { -readonly [Field in keyof HistoryEvent]: HistoryEvent[Field] };

function invocationOf(input: OperationInput, process: string, timeNs: number): HistoryEvent {
  const { f } = input;
  const event: MutableEvent = {
    process,
    type: "invoke",
    f,
    key: null,
    value: null,
    versionstamp: null,
    timeNs,
    consistency: "strong",
  };
  if (input.session !== undefined) {
    event.session = input.session;
  }
  if (input.clientRegion !== undefined) {
    event.clientRegion = input.clientRegion;
  }
  if (input.f === "read") {
    event.key = single(input.keys) ?? null;
    event.consistency = input.consistency;
    if (input.keys.length !== 1) {
      event.keys = input.keys;
    }
    if (input.bookmark !== undefined) {
      event.bookmark = input.bookmark;
    }
    if (input.maxStalenessMs !== undefined) {
      event.maxStalenessMs = input.maxStalenessMs;
    }
    return event;
  }
  const mutation = single(input.mutations);
  event.key = mutation?.key ?? null;
  event.value = mutation?.kind === "set" ? mutation.value : null;
  if (mutation === undefined) {
    event.mutations = input.mutations;
  }
  if (input.checks !== undefined && input.checks.length > 0) {
    event.checks = input.checks;
  }
  if (input.commitId !== undefined) {
    event.commitId = input.commitId;
  }
  return event;
}

/** A completion without its result. */
function completionOf(invocation: HistoryEvent, type: HistoryEvent["type"], timeNs: number): HistoryEvent {
  const { process, f, key, value, versionstamp, consistency } = invocation;
  return { process, type, f, key, value, versionstamp, timeNs, consistency };
}

function resultFields(result: OperationResult, invocation: HistoryEvent): Partial<HistoryEvent> {
  if (result.f === "commit") {
    return { versionstamp: result.versionstamp };
  }
  const only = single(result.reads);
  const isSingle = only !== undefined && only.key === invocation.key;
  const fields: Partial<MutableEvent> = isSingle
    ? { value: only.value, versionstamp: only.versionstamp }
    : { reads: result.reads };
  if (result.provenance !== undefined) {
    fields.provenance = result.provenance;
  }
  if (result.servedAtNs !== undefined) {
    fields.servedAtNs = result.servedAtNs;
  }
  return fields;
}

function single<T>(list: readonly T[]): T | undefined {
  return list.length === 1 ? list[0] : undefined;
}
