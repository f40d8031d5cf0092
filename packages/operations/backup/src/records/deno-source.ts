// Reads raw records from a Deno KV SQLite file: Deno's key and value encodings are byte-identical to kvorum's.
import { existsSync } from "node:fs";
import type { DatabaseSync, SQLOutputValue } from "node:sqlite";
import { pathToFileURL } from "node:url";
import { bytesToHex, createWallMs, hexToBytes, KvorumError } from "@kvorum/base";
import type { ValueEncoding } from "@kvorum/keyspace";
import type { SourcedRecord } from "./import-records.ts";
import type { ImportedRecord } from "./record-line.ts";

export interface DenoPosition {
  /** The last key, encoded, in hex. */
  readonly after: string;
  readonly records: number;
}

/** @throws KvorumError invalid_argument — not a file that Deno KV wrote */
export async function assertDenoFile(file: string): Promise<void> {
  (await openDatabase(file)).close();
}

/**
 * Every record of the file, in the order of the keys. Messages of its queue are not read, and nothing is written.
 * @param from continues after its key
 * @throws KvorumError invalid_argument — not a file that Deno KV wrote
 */
export async function* denoSource(
  file: string,
  from: DenoPosition | null,
): AsyncGenerator<SourcedRecord<DenoPosition>> {
  using database = await openDatabase(file);
  let records = from?.records ?? 0;
  for (const row of rowsAfter(database, hexToBytes(from?.after ?? ""))) {
    const record = recordFrom(row);
    records += 1;
    yield { record, position: { after: bytesToHex(record.key), records } };
  }
}

const LOG_SUFFIX = "-wal";

/**
 * SQLite creates auxiliary files next to a database unless it is opened as immutable, which fails in a read-only
 * directory. An existing write-ahead log belongs to a running or killed writer, and may hold the newest records.
 */
async function openDatabase(file: string): Promise<DatabaseSync> {
  // Loaded on demand, so that other commands start faster.
  const { DatabaseSync } = await import("node:sqlite").catch((cause: unknown) => {
    throw new KvorumError("invalid_config", `--from-deno needs node:sqlite, which Node ${process.version} lacks`, {
      cause,
      remedy: "run the command with Node 22 or newer",
    });
  });
  const url = pathToFileURL(file);
  const hasLog = existsSync(`${file}${LOG_SUFFIX}`);
  if (!hasLog) {
    url.searchParams.set("immutable", "1");
  }
  try {
    const database = new DatabaseSync(url, { readOnly: true });
    database.exec("select v_encoding from kv limit 1");
    return database;
  } catch (cause) {
    const remedy = hasLog ? `; if its directory is read-only, copy it and its ${LOG_SUFFIX} file to another` : "";
    throw new KvorumError("invalid_argument", `--from-deno: ${file} is not a readable Deno KV file${remedy}`, {
      cause,
    });
  }
}

type Row = Readonly<Record<string, SQLOutputValue>>;

function rowsAfter(database: DatabaseSync, key: Uint8Array): Iterable<Row> {
  const columns = database.prepare("select name from pragma_table_info('kv')").all();
  // Early versions of Deno KV had no expiration.
  const expiry = columns.some(({ name }) => name === "expiration_ms") ? "expiration_ms" : "-1";
  return database.prepare(`select k, v, v_encoding, ${expiry} as expiry from kv where k > ? order by k`).iterate(key);
}

/** As Deno KV numbers them. */
const ENCODINGS: ReadonlyMap<SQLOutputValue | undefined, ValueEncoding> = new Map([
  [1, "v8"],
  [2, "le64"],
  [3, "bytes"],
]);

function recordFrom({ k, v, v_encoding, expiry }: Row): ImportedRecord {
  const encoding = ENCODINGS.get(v_encoding);
  if (!(k instanceof Uint8Array && v instanceof Uint8Array) || encoding === undefined) {
    throw new KvorumError(
      "invalid_argument",
      `--from-deno: a record of encoding ${v_encoding}, which this release does not know`,
    );
  }
  const expireAtMs = Number(expiry);
  return { key: k, value: { encoding, data: v }, ...(expireAtMs < 0 ? {} : { expireAtMs: createWallMs(expireAtMs) }) };
}
