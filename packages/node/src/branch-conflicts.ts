// Decides whether a write of a quarantined branch conflicts with a newer one. A set or a delete conflicts with every write since
// the fork; a sum, a minimum or a maximum conflicts with a set or a delete.
//
// A key that exists shows by its versionstamp whether it was written since the fork. Only the log tells how, and
// what happened to an absent key.
import { bytesToHex, type LogIndex } from "@kvorum/base";
import { CHECKS_MAX, partsOfVersionstamp, type Versionstamp } from "@kvorum/keyspace";
import { type AtomicWrite, type Check, replacesValue } from "@kvorum/kv";
import type { DatabaseKey, SinceFork } from "@kvorum/protocol";

/** The current versionstamp of each key of a write, by the key's hex; null if the key is absent. */
export type CurrentKeys = ReadonlyMap<string, Versionstamp | null>;

export type Conflict =
  | { readonly kind: "checkFailed" }
  | { readonly kind: "skipped"; readonly keys: readonly DatabaseKey[] }
  | { readonly kind: "refused"; readonly why: string };

export class BranchConflicts {
  readonly #forkIndex: LogIndex;
  /** null: the log is compacted. */
  readonly #writtenKeys: ReadonlySet<string> | null;
  /** The last set or delete of each key since the fork. null: the log is compacted. */
  readonly #replacedAt: ReadonlyMap<string, Versionstamp> | null;
  /** The versionstamps of the writes that this run has applied, in hex. */
  readonly #applied = new Set<string>();
  /** Each key that an earlier write of the branch has set, with that write's versionstamp in the surviving log. */
  readonly #own = new Set<string>();

  constructor(forkIndex: LogIndex, sinceFork: SinceFork | null) {
    this.#forkIndex = forkIndex;
    this.#writtenKeys = sinceFork && new Set(sinceFork.writtenKeys.map(nameOf));
    this.#replacedAt = sinceFork && new Map(sinceFork.replacedKeys.map((key) => [nameOf(key), key.versionstamp]));
  }

  /** For a write that `find` has passed, and that is now committed. */
  addApplied(versionstamp: Versionstamp): void {
    this.#applied.add(bytesToHex(versionstamp));
  }

  /** Later writes of the branch may replace what this one has set. The result of a sum may include newer writes. */
  addOwn({ database = "", mutations }: AtomicWrite, versionstamp: Versionstamp): void {
    for (const { key } of mutations.filter(replacesValue)) {
      this.#own.add(versionOf({ database, key }, versionstamp));
    }
  }

  /** Also evaluates the write's own checks: a failure in the log would use up its commit id, and look applied to the next run. */
  find({ database = "", checks, mutations }: AtomicWrite, current: CurrentKeys): Conflict | undefined {
    const stampOf = (key: Uint8Array): Versionstamp | null => current.get(bytesToHex(key)) ?? null;
    const hexOf = (versionstamp: Versionstamp | null): string | null => versionstamp && bytesToHex(versionstamp);
    if (checks.some(({ key, versionstamp }) => hexOf(stampOf(key)) !== hexOf(versionstamp))) {
      return { kind: "checkFailed" };
    }
    const targets = mutations
      // Deleting an absent key replaces nothing.
      .filter(({ kind, key }) => kind !== "set_versionstamped" && (kind !== "delete" || stampOf(key) !== null))
      .map((mutation) => ({ key: { database, key: mutation.key }, isUpdate: !replacesValue(mutation) }));
    const conflicts = targets.map(({ key, isUpdate }) =>
      isUpdate ? this.#isReplaced(key, stampOf(key.key)) : this.#isWritten(key, stampOf(key.key)),
    );
    if (conflicts.includes(true)) {
      return { kind: "skipped", keys: targets.map(({ key }) => key) };
    }
    return conflicts.includes(undefined)
      ? { kind: "refused", why: "its key may have been set or deleted, but the log since the fork is compacted" }
      : undefined;
  }

  /** Undefined: only the compacted log could tell. */
  #isWritten(key: DatabaseKey, versionstamp: Versionstamp | null): boolean | undefined {
    return versionstamp === null
      ? this.#writtenKeys?.has(nameOf(key))
      : partsOfVersionstamp(versionstamp).index > this.#forkIndex && !this.#own.has(versionOf(key, versionstamp));
  }

  /** Whether a command that is not of the branch has set or deleted the key. Undefined: only the compacted log could tell. */
  #isReplaced(key: DatabaseKey, versionstamp: Versionstamp | null): boolean | undefined {
    if (this.#replacedAt !== null) {
      const replacedAt = this.#replacedAt.get(nameOf(key));
      return replacedAt !== undefined && !this.#own.has(versionOf(key, replacedAt));
    }
    const isUnchanged =
      versionstamp !== null && (this.#applied.has(bytesToHex(versionstamp)) || !this.#isWritten(key, versionstamp));
    return isUnchanged ? false : undefined;
  }
}

/** The keys that a write checks or changes. A versionstamped set makes a new one. */
export function keysOf({ checks, mutations }: AtomicWrite): readonly Uint8Array[] {
  const keys = [...checks, ...mutations.filter(({ kind }) => kind !== "set_versionstamped")].map(({ key }) => key);
  return [...new Map(keys.map((key) => [bytesToHex(key), key])).values()];
}

/** Adds checks, up to the limit of a write, that fail if a client writes a key that it replaces after that was read. */
export function withGuards(write: AtomicWrite, current: CurrentKeys): AtomicWrite {
  const guards = keysOf({ ...write, mutations: write.mutations.filter(replacesValue) })
    .slice(keysOf({ ...write, mutations: [] }).length)
    .map((key): Check => ({ key, versionstamp: current.get(bytesToHex(key)) ?? null }));
  return { ...write, checks: [...write.checks, ...guards].slice(0, CHECKS_MAX) };
}

export function nameOf({ database, key }: DatabaseKey): string {
  return `${bytesToHex(key)} ${database}`;
}

function versionOf(key: DatabaseKey, versionstamp: Versionstamp): string {
  return `${bytesToHex(versionstamp)} ${nameOf(key)}`;
}
