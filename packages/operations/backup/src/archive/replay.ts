// Rebuilds the state at a point of an archive: installs a base, and applies the log after it with the production state machine.
import { KvorumError, mustExist } from "@kvorum/base";
import { POSITION_MAX } from "@kvorum/keyspace";
import { clusterVersionOf, createStateMachine, decodePayload, encodePayload, type StateMachine } from "@kvorum/kv";
import { createEntry, type Entry } from "@kvorum/raft";
import type { StateStore } from "@kvorum/replica";
import { decodeHeader } from "../file/backup-format.ts";
import { ARCHIVE_LOOKAHEAD_BYTES_MAX } from "../limits.ts";
import type { ObjectStore } from "../stores/object-store.ts";
import { isDamage, type Point, readObject, timeOf } from "./archive-format.ts";
import { type Base, headerNameOf, readBase } from "./base.ts";
import { type NamedBatch, readLog } from "./read-log.ts";
import { type Found, versionstampOf } from "./target.ts";

export interface Replayed extends Point {
  readonly versionstamp: string;
  /** False: the archive has no digest at or shortly after the point. Every entry has still passed its checksum. */
  readonly isDigestVerified: boolean;
  /** Why later bases were not used. */
  readonly skippedBases: readonly string[];
  /** The destinations to which the cluster was archived, this one included. */
  readonly archives: readonly string[];
}

export interface ReplayOptions {
  /** Empty. */
  readonly state: StateStore;
  readonly signal: AbortSignal;
  /** @param fraction of the step, 0..1 */
  readonly onProgress: (step: "base" | "log", fraction: number) => void;
}

/** Thrown to abort a transaction. */
const ROLLBACK = new Error("the transaction was only a check");

/** @throws KvorumError data_corrupt — a missing or damaged object, or a digest that differs from the cluster's */
export async function replay(
  store: ObjectStore,
  { range, index, position }: Found,
  options: ReplayOptions,
): Promise<Replayed> {
  const wholeIndex = position === POSITION_MAX ? index : index - 1;
  const { state, signal, onProgress } = options;
  const { base, skippedBases, archives } = await installNewest(
    store,
    range.bases.filter((one) => one.index <= wholeIndex),
    options,
  );
  const machine = state.read(createStateMachine);
  const apply = (entries: readonly Entry[]): void =>
    state.transact((writer) => machine.stage(writer, entries)).commit();
  /** The entries after `wholeIndex`. */
  const ahead: Entry[] = [];
  let aheadBytes = 0;
  let isDigestVerified = base.index === index;
  for await (const batch of isDigestVerified
    ? []
    : readLog(store, range, { afterIndex: base.index, neededIndex: index })) {
    signal.throwIfAborted();
    apply(batch.entries.filter((entry) => entry.index <= wholeIndex));
    onProgress("log", (machine.applied.index - base.index) / (index - base.index));
    for (const entry of batch.entries.filter((one) => one.index > wholeIndex)) {
      ahead.push(entry);
      aheadBytes += entry.frame.length;
    }
    if (batch.digest !== "") {
      assertDigest(digestAfter(state, machine, ahead), batch);
      isDigestVerified = machine.applied.index + ahead.length >= index;
    }
    if (isDigestVerified || aheadBytes > ARCHIVE_LOOKAHEAD_BYTES_MAX) {
      break;
    }
  }
  if (wholeIndex < index) {
    apply([firstCommandsOf(mustExist(ahead[0], "the target's entry"), position + 1)]);
  }
  const point = { ...machine.applied, atMs: timeOf(machine.lastEntry) };
  return { ...point, versionstamp: versionstampOf(point, position), isDigestVerified, skippedBases, archives };
}

/** Falls back to the base before a damaged one: the log in between leads to the same state. */
async function installNewest(
  store: ObjectStore,
  bases: readonly Base[],
  { state, signal, onProgress }: ReplayOptions,
): Promise<{ base: Base } & Pick<Replayed, "skippedBases" | "archives">> {
  const failures: KvorumError[] = [];
  for (const base of bases.toReversed()) {
    const install = await state.beginInstall();
    try {
      onProgress("base", 0);
      const { archives } = await readObject(store, headerNameOf(base), decodeHeader);
      for await (const { rows, fraction } of readBase(store, base)) {
        signal.throwIfAborted();
        install.put(rows);
        onProgress("base", fraction);
      }
      await install.finish();
      return {
        base,
        skippedBases: failures.map(({ message }) => message),
        // The archiver's own name for the store is better, since this may be a copy or another host's mount of it.
        archives: archives.length > 0 ? archives : [store.destination],
      };
    } catch (error) {
      if (!isDamage(error)) {
        throw error;
      }
      failures.push(error);
    } finally {
      await install.abort();
    }
  }
  throw mustExist(failures[0], "a base before the target");
}

/** A digest is recorded only at the end of a batch, so the entries up to there are applied and rolled back. */
function digestAfter(state: StateStore, machine: StateMachine, entries: readonly Entry[]): string {
  let { digest } = machine;
  try {
    state.transact((writer) => {
      digest = machine.stage(writer, entries).entries.at(-1)?.digest ?? digest;
      if (entries.length > 0) {
        throw ROLLBACK;
      }
    });
  } catch (error) {
    if (error !== ROLLBACK) {
      throw error;
    }
  }
  return digest;
}

function assertDigest(found: string, { name, digest }: NamedBatch): void {
  if (found !== digest) {
    throw new KvorumError(
      "data_corrupt",
      `the state after ${name} has the digest ${found}, and the cluster's had ${digest}`,
      {
        remedy: "restore with the release that the cluster ran, or to an earlier point",
      },
    );
  }
}

/** Commits that arrive together share an entry. */
function firstCommandsOf(entry: Entry, count: number): Entry {
  const { kind, payload } = entry;
  return kind === "commands"
    ? createEntry({
        ...entry,
        payload: encodePayload(decodePayload(payload).slice(0, count), clusterVersionOf(payload)),
      })
    : entry;
}
