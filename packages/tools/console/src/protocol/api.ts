// The request/response API behind the Requests and Data views: `POST /api/<name>`, JSON both ways. An error is plain text, with its
// code in a header.
import type { RaceView } from "@kvorum/drawing";
import type { DatabaseInfo, PendingMessage, QueueContents } from "@kvorum/kv";
import type { Profile, ProfiledRequest } from "@kvorum/profile";
import type { KeyVersion } from "./key-version.ts";

export const ERROR_CODE_HEADER = "kvorum-error-code";
/** The server's time in the page's latest update. A request expires with it, so that none waits for a suspended server. */
export const HEARD_AT_HEADER = "kvorum-heard-at-ms";

export interface ProfileApi {
  /** Null: the console was not started by `kvorum dev`. */
  getProfile(input: object): ProfileOverview | null;
  /** Null: it is no longer among the recent requests. */
  getRequest(input: { readonly id: number }): ProfiledRequest | null;
  /** Null: requests are not recorded. */
  getRaces(input: object): RaceSearch | null;
  /** Starts a search, unless one is running. */
  findRaces(input: object): null;
}

export type RaceSearch =
  | { readonly kind: "idle" }
  | { readonly kind: "running"; readonly step: string }
  | { readonly kind: "done"; readonly view: RaceView }
  | { readonly kind: "failed"; readonly message: string };

export interface DataApi {
  listDatabases(input: object): Promise<readonly DatabaseSummary[]>;
  listEntries(input: ReadSource & { readonly prefix: string; readonly startId: string | null }): Promise<EntryPage>;
  getEntry(input: ReadSource & { readonly id: string }): Promise<StoredEntry>;
  getVersion(input: ReadSource & { readonly id: string }): Promise<KeyVersion>;
  createEntry(input: { readonly database: string; readonly key: string; readonly text: string }): Promise<WriteResult>;
  updateEntry(
    input: EntryVersion & { readonly text: string; readonly allowTypeChanges: boolean },
  ): Promise<WriteResult>;
  deleteEntry(input: EntryVersion): Promise<WriteResult>;
  getQueue(input: { readonly database: string }): Promise<QueueOverview>;
}

type Api = ProfileApi & DataApi;
export type ApiName = keyof Api;
export type ApiInput<Name extends ApiName> = Parameters<Api[Name]>[0];
export type ApiOutput<Name extends ApiName> = Awaited<ReturnType<Api[Name]>>;

export type RequestOverview = Omit<ProfiledRequest, "calls">;

/** A profile without the calls, which are most of its size. */
export interface ProfileOverview extends Omit<Profile, "requests"> {
  readonly requests: readonly RequestOverview[];
}

export interface DatabaseSummary extends DatabaseInfo {
  /** A console, a scenario or the cluster drops it by itself. */
  readonly isTemporary: boolean;
}

export interface ReadSource {
  readonly database: string;
  /** An eventual read in this region; null: a strong read. */
  readonly region: string | null;
}

/** A write commits only if the entry still has this versionstamp. */
export interface EntryVersion {
  readonly database: string;
  readonly id: string;
  readonly versionstamp: string;
}

export interface EntryKey {
  /** The encoded key in hex, which also identifies keys that are not valid tuples. */
  readonly id: string;
  /** For display. */
  readonly key: string;
}

export interface ValueSummary {
  /** `string`, `Map`, `KvU64`, … or UNDECODABLE. */
  readonly type: string;
  readonly preview: string;
  readonly sizeBytes: number;
}

export const UNDECODABLE = "undecodable";

export interface EntrySummary extends EntryKey, ValueSummary {
  readonly versionstamp: string;
}

export interface EntryDetails extends EntrySummary {
  /** The whole value in typed JSON. */
  readonly text: string;
}

export interface StoredEntry extends Pick<KeyVersion, "position"> {
  /** Null: the key is absent. */
  readonly entry: EntryDetails | null;
}

export interface EntryPage {
  readonly entries: readonly EntrySummary[];
  /** The first key of the next page; null on the last one. */
  readonly nextId: string | null;
}

export interface TypeChange {
  /** `value.tags[0]`. */
  readonly path: string;
  readonly from: string;
  readonly to: string;
}

export type WriteResult =
  | { readonly kind: "committed"; readonly entry: EntryKey; readonly versionstamp: string }
  | { readonly kind: "conflict" }
  /** Nothing was written: retry with `allowTypeChanges`. */
  | { readonly kind: "type_changes"; readonly changes: readonly TypeChange[] };

export interface QueueOverview extends Pick<QueueContents, "counts"> {
  readonly datacenter: string;
  readonly isLeader: boolean;
  readonly messages: readonly QueueMessage[];
}

export interface QueueMessage extends ValueSummary, Pick<PendingMessage, "state" | "deliveries" | "attemptsLeft"> {
  readonly id: string;
  /** Negative when overdue. */
  readonly dueInMs: number;
}
