// What a run of actions left behind, as text that can be compared between schedules.
//
// Ids and timestamps differ between correct runs, for example when a retry draws a new id. They are found by repeating the run with
// another clock and other random values: whatever changes is masked.
import { equalBytes } from "@kvorum/base";
import { singleKeyRange } from "@kvorum/keyspace";
import { readRanges, type WrittenKey } from "@kvorum/kv";
import type { Log, Snapshot } from "../model/log.ts";
import { decodeStored, formatValue, type MapLeaf, partsOfKey } from "../report/format-value.ts";

export interface ActionResult {
  readonly verb: "returned" | "threw";
  readonly value: unknown;
}

export interface Outcome {
  readonly results: readonly ActionResult[];
  /** Records that differ from those after setup, and enqueued messages. */
  readonly changes: readonly Change[];
  /** The values that setup wrote. */
  readonly initialValues: () => readonly unknown[];
}

type Change =
  | { readonly kind: "set"; readonly key: unknown; readonly value: unknown }
  | { readonly kind: "deleted"; readonly key: unknown }
  | { readonly kind: "enqueued"; readonly value: unknown };

export interface OutcomeText {
  readonly results: readonly string[];
  /** Sorted. */
  readonly data: readonly string[];
}

const VERSIONSTAMP = /\b0000[0-9a-f]{16}\b/g;
const NUMBER_OR_DATE = /^(?:-?[\d.e+-]+n?|"\d{4}-\d\d-\d\dT[\d:.]+Z"|"\d{10}(?:\d{3})?")$/;

export function outcomeOf(results: readonly ActionResult[], log: Log, setupIndex: number): Outcome {
  const [before, after] = [log.at(setupIndex), log.newest];
  const later = log.snapshots.slice(setupIndex + 1);
  const written = new Map(later.flatMap((snapshot) => snapshot.written).map((key) => [key.id, key]));
  const records = [...written.values()].flatMap((key): Change[] => {
    const [old, now] = [valueAt(before, key), valueAt(after, key)];
    if (now === undefined) {
      return old === undefined ? [] : [{ kind: "deleted", key: partsOfKey(key.key) }];
    }
    const isSame = old !== undefined && equalBytes(old.data, now.data);
    return isSame ? [] : [{ kind: "set", key: partsOfKey(key.key), value: decodeStored(now) }];
  });
  const messages = later
    .flatMap(({ applied }) =>
      applied?.command.kind === "write" && applied.result.kind === "committed"
        ? (applied.command.write.enqueues ?? [])
        : [],
    )
    .map(({ payload }): Change => ({ kind: "enqueued", value: decodeStored({ encoding: "v8", data: payload }) }));
  const initialValues = (): unknown[] =>
    log.snapshots
      .slice(0, setupIndex + 1)
      .flatMap((snapshot) => snapshot.written)
      .map((key) => {
        const value = valueAt(before, key);
        return [partsOfKey(key.key), value && decodeStored(value)];
      });
  return { results, changes: [...records, ...messages], initialValues };
}

export function formatOutcome({ results, changes }: Outcome, mapLeaf: MapLeaf = (text) => text): OutcomeText {
  const leaf: MapLeaf = (text) => mapLeaf(text.replace(VERSIONSTAMP, "<versionstamp>"));
  return {
    results: results.map(({ verb, value }) => `${verb} ${formatValue(value, leaf)}`),
    data: changes.map((change) => formatChange(change, leaf)).sort(),
  };
}

/** Masked ids are numbered, so that one id used twice still differs from two ids. */
export function maskOutcome(outcome: Outcome, perturbed: Outcome): OutcomeText {
  const stable = new Set<string>();
  formatOutcome(perturbed, collectInto(stable));
  const initial = new Set<string>();
  formatValue(outcome.initialValues(), collectInto(initial));
  const masks = new Map([...initial].map((text, i) => [text, `<initial ${i}>`]));
  const isVolatile = (text: string): boolean => !stable.has(text);
  const anonymous: MapLeaf = (text) => (isVolatile(text) ? (masks.get(text) ?? "<varies>") : text);
  const changes = outcome.changes
    .map((change) => ({ change, text: formatChange(change, anonymous) }))
    .sort((a, b) => (a.text < b.text ? -1 : Number(a.text > b.text)))
    .map(({ change }) => change);
  return formatOutcome({ ...outcome, changes }, (text) => {
    if (isVolatile(text) && !masks.has(text) && !NUMBER_OR_DATE.test(text)) {
      masks.set(text, `<id ${masks.size - initial.size + 1}>`);
    }
    return anonymous(text);
  });
}

function formatChange(change: Change, leaf: MapLeaf): string {
  switch (change.kind) {
    case "set":
      return `${formatValue(change.key, leaf)} = ${formatValue(change.value, leaf)}`;
    case "deleted":
      return `${formatValue(change.key, leaf)} deleted`;
    case "enqueued":
      return `enqueued ${formatValue(change.value, leaf)}`;
  }
}

function collectInto(leaves: Set<string>): MapLeaf {
  return (text) => {
    leaves.add(text);
    return text;
  };
}

function valueAt(snapshot: Snapshot, { database, key }: WrittenKey) {
  return readRanges(snapshot, [{ ...singleKeyRange(key), limit: 1, reverse: false }], database)[0]?.[0]?.value;
}
