// The store or cluster that an import writes to. Applications keep versionstamps in keys and compare them, so a new store continues
// above its source's. The versionstamps of any other target cannot be changed, so it refuses a key that a later commit could create again.
import {
  countOlderRecords,
  type DatabaseReader,
  type OlderRecords,
  probeDatabase,
  type SourceVersionstamps,
} from "@kvorum/backup";
import { codeOf, KvorumError } from "@kvorum/base";
import { type Versionstamp, versionstampToHex } from "@kvorum/keyspace";
import type { Submitter } from "@kvorum/sdk";
import type { CliContext } from "../../frame/cli-context.ts";
import type { ClientOptions } from "../../frame/client.ts";
import { IMPORT_EPOCH_ATTEMPTS } from "../../limits.ts";
import { findStore, type StoreOptions, withStoreOrCluster } from "../embedded-store.ts";
import type { TargetState } from "./import-position.ts";

/** An import counts the target's other records for this long, or as long as it took itself. From a distant region each batch is a round trip. */
const IMPORT_COUNT_MS = 2_000;

export type TargetOptions = ClientOptions & StoreOptions & { readonly signal: AbortSignal };

/** In hex. The target's next versionstamps sort before some of the source's. */
export interface OutOfOrder {
  readonly source: string;
  readonly target: string;
}

export const NEW_STORE_REMEDY =
  "import into a new --embedded store that no program has open; kvorum backup and kvorum restore then make a cluster of it";

/** @throws as withStoreOrCluster */
export async function withImportTarget<T>(
  context: CliContext,
  options: TargetOptions,
  work: (target: ImportTarget) => Promise<T>,
): Promise<T> {
  const directory = await findStore(context, options, { mayCreate: true });
  return await withStoreOrCluster(context, { ...options, mayCreate: true }, async (submitter, cluster) => {
    using target = new ImportTarget({ submitter, cluster, directory }, options);
    return await work(target);
  });
}

interface Opened {
  readonly submitter: Submitter;
  readonly cluster: string;
  /** Undefined for a cluster. */
  readonly directory: string | undefined;
}

export class ImportTarget implements Disposable {
  /** Stays the same for a store or cluster. */
  readonly id: { readonly cluster: string; readonly database: string };
  /** Remains valid when the store is reopened. */
  readonly access: DatabaseReader;
  readonly #directory: string | undefined;
  readonly #signal: AbortSignal;
  readonly #openedAtMs = performance.now();
  #submitter: Submitter;
  /** Undefined until the target is inspected, or an earlier run is continued. */
  #state: TargetState | undefined;
  /** An earlier release began the import, and did not save its first commit. */
  #isBeginningUnknown = false;

  constructor({ submitter, cluster, directory }: Opened, { database = "", timeout, signal }: TargetOptions) {
    this.#submitter = submitter;
    this.#directory = directory;
    this.#signal = signal;
    this.id = { cluster, database };
    this.access = {
      submitter: { submit: (operation) => this.#submitter.submit(operation) },
      database,
      consistency: { level: "strong" },
      timeoutMs: timeout,
    };
  }

  /** For --resume. */
  get state(): TargetState | undefined {
    return this.#isBeginningUnknown ? undefined : this.#state;
  }

  get outOfOrder(): OutOfOrder | undefined {
    const { highest = "", lastCommit } = this.#state ?? {};
    return lastCommit !== undefined && lastCommit < highest ? { source: highest, target: lastCommit } : undefined;
  }

  /** @throws KvorumError invalid_argument — the target lacks the saved commit, as after it was deleted and created again; of a read */
  async continueFrom(saved: TargetState | undefined): Promise<void> {
    const probe = await unlessDenied(probeDatabase(this.access));
    if (probe !== undefined && entryOf(probe.versionstamp) < entryOf(saved?.lastCommit ?? "")) {
      const text = "cannot resume: the target no longer has what the import wrote; import without --resume";
      throw new KvorumError("invalid_argument", text);
    }
    this.#state = saved;
    this.#isBeginningUnknown = saved === undefined;
  }

  /** @throws KvorumError of a read */
  async inspect(): Promise<TargetState> {
    if (this.#state === undefined) {
      const { isEmpty } = await probeDatabase(this.access);
      this.#state = { wasEmpty: isEmpty, isNewStore: isEmpty && (await this.#isUnwrittenStore()), highest: "" };
    }
    return this.#state;
  }

  /**
   * A source's highest versionstamp may come last, and a pipe cannot be read twice. So this is checked for each write.
   * @throws KvorumError invalid_argument — a key ends in a versionstamp above the target's; of a read
   */
  async beforeWrite({ highest, highestInKeys }: SourceVersionstamps): Promise<void> {
    const state = (await unlessDenied(this.inspect())) ?? { wasEmpty: false, isNewStore: false, highest: "" };
    this.#state = { ...state, highest: highest > state.highest ? highest : state.highest };
    const { isNewStore, lastCommit = "" } = this.#state;
    if (isNewStore && this.#directory !== undefined && highest > lastCommit) {
      this.#state = { ...this.#state, isNewStore: await this.#continueAbove(this.#directory, highest) };
    }
    if (!this.#state.isNewStore && highestInKeys > lastCommit) {
      await this.#assertReached(highestInKeys);
    }
  }

  wrote(commit: Versionstamp): void {
    const lastCommit = versionstampToHex(commit);
    this.#state &&= { ...this.#state, firstCommit: this.#state.firstCommit ?? lastCommit, lastCommit };
  }

  /** The records that are not in the source, or why they are unknown. The import has succeeded either way. */
  async countOthers(): Promise<OlderRecords | { readonly problem: string }> {
    if (this.#isBeginningUnknown) {
      return { problem: "an earlier release began this import" };
    }
    if (this.#state?.wasEmpty === true) {
      return { count: 0, isLowerBound: false };
    }
    try {
      const durationMsMax = Math.max(IMPORT_COUNT_MS, performance.now() - this.#openedAtMs);
      return await countOlderRecords(this.access, this.#state?.firstCommit, { signal: this.#signal, durationMsMax });
    } catch (error) {
      return { problem: this.#signal.aborted ? "the count was interrupted" : KvorumError.from(error).message };
    }
  }

  [Symbol.dispose](): void {
    this.#submitter.close();
  }

  async #assertReached(inKey: string): Promise<void> {
    const probe = await unlessDenied(probeDatabase(this.access));
    if (probe === undefined || probe.versionstamp < inKey) {
      const found =
        probe === undefined ? "the token may not read the target's" : `the target is only at ${probe.versionstamp}`;
      const text = `cannot import a key that ends in the versionstamp ${inKey}: ${found}, so a new key with commitVersionstamp() could overwrite it`;
      throw new KvorumError("invalid_argument", text, { remedy: NEW_STORE_REMEDY });
    }
  }

  /** Such a store is new even if a failed import or an application has created it. */
  async #isUnwrittenStore(): Promise<boolean> {
    if (this.#directory === undefined) {
      return false;
    }
    const outcome = await this.#submitter.submit({ kind: "list_databases", timeoutMs: this.access.timeoutMs });
    return outcome.kind === "databases" && outcome.databases.length === 0;
  }

  /** @returns whether the store's next versionstamp is above `highest` */
  async #continueAbove(directory: string, highest: string): Promise<boolean> {
    if ((await probeDatabase(this.access)).versionstamp >= highest) {
      return true;
    }
    const { beginStoreEpoch } = await import("@kvorum/backup/restore");
    const { openFolderStore } = await import("@kvorum/embedded");
    for (let attempt = 1; ; attempt++) {
      this.#submitter.close();
      const result = await beginStoreEpoch(directory, highest);
      this.#submitter = await openFolderStore(directory, this.access.timeoutMs);
      if (result !== "unapplied" || attempt === IMPORT_EPOCH_ATTEMPTS) {
        return result === "begun";
      }
    }
  }
}

/** A token may write without the right to read. */
function unlessDenied<T>(read: Promise<T>): Promise<T | undefined> {
  return read.catch((error: unknown) => (codeOf(error) === "permission_denied" ? undefined : Promise.reject(error)));
}

/** A versionstamp without the position within its log entry. */
function entryOf(versionstamp: string): string {
  return versionstamp.slice(0, -4);
}
