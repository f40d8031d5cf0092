// Decides whether a write of a quarantined branch would replace something newer.
//
// A key that exists shows by its versionstamp whether it was written since the fork. For an absent key, only the log can tell.
import { bytesToHex, type LogIndex } from "@kvorum/base";
import { CHECKS_MAX, partsOfVersionstamp, type Versionstamp } from "@kvorum/keyspace";
import type { AtomicWrite, Check, Mutation } from "@kvorum/kv";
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
  /** Each key that an earlier write of the branch has set, with that write's versionstamp in the surviving log. */
  readonly #own = new Set<string>();

  constructor(forkIndex: LogIndex, sinceFork: SinceFork | null) {
    this.#forkIndex = forkIndex;
    this.#writtenKeys = sinceFork && new Set(sinceFork.writtenKeys.map(nameOf));
  }

  /** Later writes of the branch may replace what this one has set. The result of a sum may include newer writes. */
  addOwn({ database = "", mutations }: AtomicWrite, versionstamp: Versionstamp): void {
    for (const { key } of mutations.filter(replacesValue)) {
      this.#own.add(`${bytesToHex(versionstamp)} ${nameOf({ database, key })}`);
    }
  }

  /** Also evaluates the write's own checks: a failure in the log would use up its commit id, and look applied to the next run. */
  find({ database = "", checks, mutations }: AtomicWrite, current: CurrentKeys): Conflict | undefined {
    const stampOf = (key: Uint8Array): Versionstamp | null => current.get(bytesToHex(key)) ?? null;
    const hexOf = (versionstamp: Versionstamp | null): string | null => versionstamp && bytesToHex(versionstamp);
    if (checks.some(({ key, versionstamp }) => hexOf(stampOf(key)) !== hexOf(versionstamp))) {
      return { kind: "checkFailed" };
    }
    // Deleting an absent key replaces nothing.
    const targets = mutations
      .filter(replacesValue)
      .filter(({ kind, key }) => kind !== "delete" || stampOf(key) !== null);
    const keys = targets.map(({ key }) => ({ database, key }));
    if (keys.some((target) => this.#isWritten(target, stampOf(target.key)))) {
      return { kind: "skipped", keys };
    }
    return this.#writtenKeys === null && targets.some(({ key }) => stampOf(key) === null)
      ? { kind: "refused", why: "its key is absent and may have been deleted, but the log since the fork is compacted" }
      : undefined;
  }

  #isWritten(key: DatabaseKey, versionstamp: Versionstamp | null): boolean {
    return versionstamp === null
      ? this.#writtenKeys?.has(nameOf(key)) === true
      : partsOfVersionstamp(versionstamp).index > this.#forkIndex &&
          !this.#own.has(`${bytesToHex(versionstamp)} ${nameOf(key)}`);
  }
}

/** The keys that a write checks or replaces. */
export function keysOf({ checks, mutations }: AtomicWrite): readonly Uint8Array[] {
  const keys = [...checks, ...mutations.filter(replacesValue)].map(({ key }) => key);
  return [...new Map(keys.map((key) => [bytesToHex(key), key])).values()];
}

/** Adds checks, up to the limit of a write, that fail if a client writes one of its keys after they were read. */
export function withGuards(write: AtomicWrite, current: CurrentKeys): AtomicWrite {
  const guards = keysOf(write)
    .slice(keysOf({ ...write, mutations: [] }).length)
    .map((key): Check => ({ key, versionstamp: current.get(bytesToHex(key)) ?? null }));
  return { ...write, checks: [...write.checks, ...guards].slice(0, CHECKS_MAX) };
}

export function nameOf({ database, key }: DatabaseKey): string {
  return `${bytesToHex(key)} ${database}`;
}

/** A sum, a minimum and a maximum keep what was written before them, and a versionstamped set makes a new key. */
function replacesValue({ kind }: Mutation): boolean {
  return kind === "set" || kind === "delete";
}
