// Quarantined branches in their own LMDB environment, created on first use. Metadata is keyed by id, and entries by id
// and index. A branch is saved in one transaction.

import { statSync } from "node:fs";
import { access, mkdir } from "node:fs/promises";
import { dirname, join } from "node:path";
import {
  assert,
  ByteReader,
  ByteWriter,
  codeOf,
  concatBytes,
  createEpoch,
  createLogIndex,
  createWallMs,
  KvorumError,
  type LogIndex,
  plainBytes,
} from "@kvorum/base";
import { decodeEntry, type Entry } from "@kvorum/raft";
import type { Branch, BranchStore } from "@kvorum/replica";
import { syncDirectory } from "@kvorum/runtime/platform";
import { checkBranch, compareBranches } from "../check-branch.ts";
import { checkedBody, withChecksum } from "../checksummed.ts";
import type { DirectoryCapacity } from "../disk/directory-capacity.ts";
import { commitErrorOf, diskErrorFrom } from "../disk/disk-error.ts";
import { DISK_BYTES_PER_ENTRY_BYTE, NEW_ENVIRONMENT_BYTES } from "../limits.ts";
import { StoreStatus } from "../store-status.ts";
import { DATA_FILE, isCutShort } from "./data-file.ts";
import type { BinaryDatabase, Table } from "./database.ts";
import { BINARY, closeEnvironment, openEnvironment } from "./environment.ts";
import { ENTRY_KEY_END, entryKeyFromIndex } from "./log-keys.ts";

/** Valid only inside its callback. The bytes must not be modified until the batch has resolved. */
export interface Batch {
  put(table: Table, key: Uint8Array, value: Uint8Array): void;
  remove(table: Table, key: Uint8Array): void;
}

/** The individual promises carry no information: the batch's promise covers all of its writes. */
const BATCH: Batch = {
  put: (table, key, value) => void table.put(key, value),
  remove: (table, key) => void table.remove(key),
};

interface Tables {
  readonly environment: BinaryDatabase;
  readonly branches: Table;
  readonly entries: Table;
}

export class LmdbBranchStore implements BranchStore {
  readonly #directory: string;
  readonly #capacity: DirectoryCapacity | undefined;
  readonly #status: StoreStatus;
  #tables: Tables | undefined;
  /** The quarantined branches, by id. */
  readonly #branches = new Map<string, Branch>();
  #saveInFlight: Promise<void> | undefined;
  #closing: Promise<void> | undefined;

  private constructor(directory: string, capacity: DirectoryCapacity | undefined) {
    this.#capacity = capacity;
    this.#directory = directory;
    this.#status = new StoreStatus(`branch store of ${directory}`);
  }

  /**
   * Opens the branches in `directory`, if it exists.
   * @throws KvorumError data_corrupt — the file is cut short, or a branch's metadata fails its checksum
   * @throws KvorumError disk_full, disk_failed — an operating system error
   */
  static async open(directory: string, capacity?: DirectoryCapacity): Promise<LmdbBranchStore> {
    const store = new LmdbBranchStore(directory, capacity);
    if (await exists(directory)) {
      try {
        checkLength(join(directory, DATA_FILE));
        store.#load(store.#openTables());
      } catch (error) {
        await store.close();
        throw diskErrorFrom(error, { attempt: "open the branches", directory });
      }
    }
    return store;
  }

  list(): readonly Branch[] {
    this.#status.assertUsable();
    return [...this.#branches.values()].toSorted(compareBranches);
  }

  async save(branch: Branch, entries: readonly Entry[]): Promise<void> {
    this.#status.assertUsable();
    checkBranch(branch, entries, this.list());
    assert(this.#saveInFlight === undefined, "one branch is saved at a time");
    this.#saveInFlight = this.#persist(branch, entries);
    try {
      await this.#saveInFlight;
    } finally {
      this.#saveInFlight = undefined;
    }
  }

  entries(id: string, from: LogIndex, bytesMax: number): readonly Entry[] {
    this.#status.assertUsable();
    if (this.#tables === undefined || !this.#branches.has(id)) {
      return [];
    }
    const entries: Entry[] = [];
    let bytes = 0;
    const bounds = { start: branchKey(id, entryKeyFromIndex(from)), end: branchKey(id, ENTRY_KEY_END) };
    for (const { value } of this.#tables.entries.getRange(bounds)) {
      const entry = decodeEntry(plainBytes(value));
      bytes += value.length;
      if (entry.index !== from + entries.length || (entries.length > 0 && bytes > bytesMax)) {
        break;
      }
      entries.push(entry);
    }
    return entries;
  }

  close(): Promise<void> {
    this.#closing ??= this.#closeOnce();
    return this.#closing;
  }

  async #persist(branch: Branch, entries: readonly Entry[]): Promise<void> {
    await this.#capacity?.untilFits(NEW_ENVIRONMENT_BYTES + branch.bytes * DISK_BYTES_PER_ENTRY_BYTE);
    try {
      await mkdir(this.#directory, { recursive: true });
      const tables = this.#openTables();
      await commitBatch(tables.environment, (batch) => writeBranch(batch, tables, { branch, entries }));
      await syncDirectory(this.#directory);
      await syncDirectory(dirname(this.#directory));
    } catch (error) {
      const context = { attempt: "save a branch", directory: this.#directory };
      throw this.#status.fail(diskErrorFrom(await commitErrorOf(error), context));
    }
    this.#branches.set(branch.id, branch);
  }

  #openTables(): Tables {
    if (this.#tables === undefined) {
      const environment = openEnvironment({ directory: this.#directory, noSync: false });
      this.#tables = {
        environment,
        branches: environment.openDB({ name: "branches", ...BINARY }),
        entries: environment.openDB({ name: "entries", ...BINARY }),
      };
    }
    return this.#tables;
  }

  #load({ branches }: Tables): void {
    for (const { value } of branches.getRange()) {
      const branch = decodeBranch(plainBytes(value));
      this.#branches.set(branch.id, branch);
    }
  }

  async #closeOnce(): Promise<void> {
    await this.#saveInFlight?.catch(() => undefined); // the caller of that save got its error
    this.#status.close();
    if (this.#tables !== undefined) {
      await closeEnvironment(this.#tables.environment);
    }
  }
}

/** A crash during the first save may leave no file, or an empty one. */
function checkLength(path: string): void {
  const sizeBytes = statSync(path, { throwIfNoEntry: false })?.size ?? 0;
  if (sizeBytes > 0 && isCutShort(path)) {
    throw new KvorumError("data_corrupt", `${path} ends after ${sizeBytes} bytes, before its last page`);
  }
}

function writeBranch(
  batch: Batch,
  { branches, entries: table }: Tables,
  { branch, entries }: { readonly branch: Branch; readonly entries: readonly Entry[] },
): void {
  for (const entry of entries) {
    batch.put(table, branchKey(branch.id, entryKeyFromIndex(entry.index)), entry.frame);
  }
  batch.put(branches, idBytes(branch.id), encodeBranch(branch));
}

/** An id contains no zero byte, so ids with a common prefix have separate key ranges. */
function branchKey(id: string, entryKey: Uint8Array): Uint8Array {
  return concatBytes([idBytes(id), Uint8Array.of(0), entryKey]);
}

function idBytes(id: string): Uint8Array {
  return new TextEncoder().encode(id);
}

async function exists(path: string): Promise<boolean> {
  try {
    await access(path);
    return true;
  } catch (error) {
    if (codeOf(error) === "ENOENT") {
      return false;
    }
    throw error;
  }
}

/**
 * On-disk format of a branch's metadata: u32 crc32 of what follows · id as a string · varint epoch · varint fork index
 * · varint first index · varint last index · varint commit index · varint bytes · f64 when it was quarantined, in ms.
 */
function encodeBranch(branch: Branch): Uint8Array {
  const body = new ByteWriter();
  body.string(branch.id);
  body.varint(branch.epoch);
  body.varint(branch.forkIndex);
  body.varint(branch.firstIndex);
  body.varint(branch.lastIndex);
  body.varint(branch.commitIndex);
  body.varint(branch.bytes);
  body.float64(branch.quarantinedAtMs);
  return withChecksum(body.take());
}

/** @throws KvorumError data_corrupt — a checksum mismatch or invalid fields */
function decodeBranch(bytes: Uint8Array): Branch {
  const reader = new ByteReader(checkedBody(bytes, "branch"), { what: "branch", code: "data_corrupt" });
  const branch = {
    id: reader.string(),
    epoch: createEpoch(reader.varint()),
    forkIndex: createLogIndex(reader.varint()),
    firstIndex: createLogIndex(reader.varint()),
    lastIndex: createLogIndex(reader.varint()),
    commitIndex: createLogIndex(reader.varint()),
    bytes: reader.varint(),
    quarantinedAtMs: createWallMs(reader.float64()),
  };
  reader.end();
  return branch;
}

/**
 * Atomically commits the writes of `work` on a worker thread. Resolves once they are flushed, unless the environment is
 * opened with noSync. `work` runs synchronously, before this returns.
 * @throws LMDB's error for a failed commit; commitErrorOf extracts the cause
 */
async function commitBatch(environment: BinaryDatabase, work: (batch: Batch) => void): Promise<void> {
  try {
    await environment.batch(() => work(BATCH));
  } catch (error) {
    // lmdb-js also rejects its own promise for all writes of the tick. Without a handler, that unhandled rejection
    // would crash the process (lmdb-js 3.5.6, measured).
    environment.committed.then(undefined, () => undefined);
    throw error;
  }
}
