// A KV Connect client that can only read, for importing from Deno Deploy or denokv. The protocol has two steps: the metadata exchange
// trades the user's token for an endpoint and a data token that expires, and the endpoint serves pages. Each page is a snapshot, but
// a scan is not.
import { setTimeout as delay } from "node:timers/promises";
import { bytesToHex, compareBytes, KvorumError, successorOf } from "@kvorum/base";
import { type EncodedValue, type KeyRange, VERSIONSTAMP_BYTES } from "@kvorum/keyspace";
import { encodeReadRequest, findReadAnswer, type ReadEntry } from "@kvorum/kv-connect/datapath";
import { z } from "zod";
import { followProxyVariables } from "../follow-proxy-variables.ts";
import {
  REMOTE_ATTEMPTS_MAX,
  REMOTE_MESSAGE_CHARACTERS_MAX,
  REMOTE_REDIRECTS_MAX,
  REMOTE_RETRY_AFTER_MS_MAX,
  REMOTE_RETRY_MS,
  REMOTE_RETRY_MS_MAX,
} from "../limits.ts";
import { encodingFromDeno } from "../records/deno-format.ts";
import { type Answer, postOnce } from "./post-once.ts";
import { findRedirectUrl, HEADER_WORD, resolveReadUrl, type Source, withoutSecrets } from "./source-access.ts";

/** Records per read from a KV Connect server: what Deno's own `list` asks for at most. A failed read halves it, down to 1 within its attempts. */
const REMOTE_PAGE_RECORDS = 500;
/** Each page that arrives lets the next grow by this factor. On a link that is too slow, about one read in eight then fails. */
const REMOTE_PAGE_GROWTH = 1.1;

export interface RemoteOptions {
  readonly source: Source;
  /** Of one request. */
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
  readonly onRetry: (problem: string, pauseMs: number) => void;
  /** Default: waits in real time. */
  readonly pause?: (durationMs: number) => Promise<void>;
}

export interface RemoteEntry {
  readonly key: Uint8Array;
  readonly value: EncodedValue;
  /** In hex. */
  readonly versionstamp: string;
}

interface Endpoint {
  readonly url: URL;
  readonly token: string;
  readonly version: number;
  readonly expiresAtMs: number;
}

/** A failure that a retry may overcome. */
interface Transient {
  readonly ok: false;
  readonly problem: string;
  readonly retryAfterMs?: number;
  /** A 4xx of a read. Servers differ in the status for a stale data token, so a new one is tried once. */
  readonly isRefused?: true;
}

type Attempt<T> = { readonly ok: true; readonly value: T } | Transient;

const VERSIONS = [1, 2, 3];
const REDIRECT_STATUSES = [301, 302, 303, 307, 308];
const SR_READ_DISABLED = 2;
const DEPLOY_URL = "https://api.deno.com/v2/databases/ID/connect";
const URL_REMEDY = `use the URL that Deno.openKv() takes; on Deno Deploy it is ${DEPLOY_URL}`;

const metadataSchema = z.object({
  version: z.number().refine((version) => VERSIONS.includes(version)),
  databaseId: z.string().regex(HEADER_WORD),
  token: z.string().regex(HEADER_WORD),
  expiresAt: z.string(),
  endpoints: z.array(z.object({ url: z.string(), consistency: z.string() })),
});

export class RemoteDatabase {
  readonly #options: RemoteOptions;
  #pageRecords = REMOTE_PAGE_RECORDS;
  /** Null: the next read begins with a metadata exchange. */
  #endpoint: Endpoint | null = null;
  /** Empty until the first exchange has succeeded. */
  #databaseId = "";
  #dataToken = "";

  /**
   * Reads no record.
   * @throws KvorumError unauthenticated, permission_denied — the token; invalid_argument — the URL; unreachable; the signal's reason
   */
  static async connect(options: RemoteOptions): Promise<RemoteDatabase> {
    // A source without TLS is on loopback, and a proxy would see its token.
    if (options.source.url.protocol === "https:") {
      followProxyVariables();
    }
    const database = new RemoteDatabase(options);
    await database.#retry(() => database.#provideEndpoint());
    return database;
  }

  private constructor(options: RemoteOptions) {
    this.#options = options;
  }

  get databaseId(): string {
    return this.#databaseId;
  }

  /** Reads at most one record. @throws as `connect` */
  async hasRecords(range: KeyRange): Promise<boolean> {
    return (await this.#retry(() => this.#read(range, 1))).length > 0;
  }

  /** The records of a range by strong reads, in the order of the keys. @throws as `connect` */
  async *pages({ start, end }: KeyRange): AsyncGenerator<readonly RemoteEntry[], void> {
    for (let next = start; compareBytes(next, end) < 0;) {
      const range = { start: next, end };
      const page = await this.#retry(() => this.#readPage(range));
      const last = page.at(-1);
      // Only an empty page proves the end, since a server may limit the size of a response.
      if (last === undefined) {
        return;
      }
      yield page;
      next = successorOf(last.key);
    }
  }

  async #retry<T>(attempt: () => Promise<Attempt<T>>): Promise<T> {
    const { signal, onRetry, pause = (ms) => delay(ms, undefined, { signal }) } = this.#options;
    for (let attempts = 1, wasRefused = false; ; attempts++) {
      const result = await attempt();
      if (result.ok) {
        return result.value;
      }
      const { problem, retryAfterMs = 0, isRefused = false } = result;
      if (isRefused && wasRefused) {
        throw this.#readRefusalOf(problem);
      }
      wasRefused = isRefused;
      if (retryAfterMs > REMOTE_RETRY_AFTER_MS_MAX) {
        const text = `asks to wait for ${Math.ceil(retryAfterMs / 1_000)} s: ${problem}`;
        throw this.#error("resource_exhausted", text, "check the source's quota, and try again later");
      }
      if (attempts === REMOTE_ATTEMPTS_MAX) {
        const text = `failed ${attempts} times in a row, the last time with: ${problem}`;
        throw this.#error("unreachable", text, "check the source and the network, and try again");
      }
      if (!isRefused) {
        const pauseMs = Math.max(retryAfterMs, Math.min(REMOTE_RETRY_MS * 2 ** (attempts - 1), REMOTE_RETRY_MS_MAX));
        onRetry(problem, pauseMs);
        await pause(pauseMs);
      }
    }
  }

  async #provideEndpoint(): Promise<Attempt<Endpoint>> {
    if (this.#endpoint !== null && Date.now() < this.#endpoint.expiresAtMs) {
      return { ok: true, value: this.#endpoint };
    }
    const exchange = await this.#exchangeMetadata();
    this.#endpoint = exchange.ok ? exchange.value : null;
    return exchange;
  }

  async #exchangeMetadata(): Promise<Attempt<Endpoint>> {
    const { source } = this.#options;
    const headers = { authorization: `Bearer ${source.accessToken}`, "content-type": "application/json" };
    const body = Buffer.from(JSON.stringify({ supportedVersions: VERSIONS }));
    for (let url = source.url, redirects = 0; redirects <= REMOTE_REDIRECTS_MAX; redirects++) {
      const posted = await this.#post(url, headers, body);
      if (!posted.ok) {
        return posted;
      }
      const answer = posted.value;
      if (answer.status === 200) {
        return { ok: true, value: this.#endpointFrom(url, answer.body.toString()) };
      }
      const location = REDIRECT_STATUSES.includes(answer.status) ? answer.headers.get("location") : null;
      const next = findRedirectUrl(url, location);
      if (next === undefined) {
        throw this.#refusalOf(answer);
      }
      url = next;
    }
    throw this.#error("invalid_argument", `redirects more than ${REMOTE_REDIRECTS_MAX} times in a row`, URL_REMEDY);
  }

  /** @param base the URL that has answered, after any redirect */
  #endpointFrom(base: URL, text: string): Endpoint {
    const metadata = findMetadata(text);
    const strong = metadata?.endpoints.find(({ consistency }) => consistency === "strong");
    if (metadata === undefined || strong === undefined) {
      // The response is not quoted, since it may hold a data token.
      const problem = "is not a KV Connect URL: its response is not the metadata of version 1, 2 or 3";
      throw this.#error("invalid_argument", problem, URL_REMEDY);
    }
    const { databaseId, token, version, expiresAt } = metadata;
    if (this.#databaseId !== "" && this.#databaseId !== databaseId) {
      throw this.#error("data_mismatch", "now leads to another database", "import it into an empty target");
    }
    this.#databaseId = databaseId;
    this.#dataToken = token;
    const url = resolveReadUrl({ ...this.#options.source, url: base }, { url: strong.url, token });
    return { url, token, version, expiresAtMs: Date.parse(expiresAt) };
  }

  #refusalOf(answer: Answer): KvorumError {
    const { status, headers } = answer;
    const found = this.#describe(answer);
    if (status === 401) {
      const remedy = `set it to a current token of the source; Deno Deploy takes a personal or an organization token, and only at a URL with /v2: ${DEPLOY_URL}`;
      return this.#error("unauthenticated", `rejects the token in DENO_KV_ACCESS_TOKEN: ${found}`, remedy);
    }
    if (status === 403) {
      const remedy = `if that names no cause, check that the token in DENO_KV_ACCESS_TOKEN belongs to the database's owner, and ${URL_REMEDY}`;
      return this.#error("permission_denied", `denies access: ${found}`, remedy);
    }
    if (status >= 300 && status < 400) {
      const problem = `redirects to ${this.#quote(headers.get("location") ?? "nowhere")}, where the token was not sent`;
      return this.#error("invalid_argument", problem, "if you trust that URL, import from it");
    }
    if (isWebPage(answer) || status < 400 || status >= 500) {
      return this.#error("invalid_argument", `is not a KV Connect URL: ${found}`, URL_REMEDY);
    }
    const remedy = `if that names no cause, check the database's id, and ${URL_REMEDY}`;
    return this.#error("invalid_argument", `refuses the connection: ${found}`, remedy);
  }

  /** A page of large values may be too much for the link or for a gateway, however often it is requested. */
  async #readPage(range: KeyRange): Promise<Attempt<readonly RemoteEntry[]>> {
    const result = await this.#read(range, this.#pageRecords);
    const records = this.#pageRecords * (result.ok ? REMOTE_PAGE_GROWTH : 0.5);
    this.#pageRecords = Math.min(Math.ceil(records), REMOTE_PAGE_RECORDS);
    return result;
  }

  async #read(range: KeyRange, limit: number): Promise<Attempt<readonly RemoteEntry[]>> {
    const endpoint = await this.#provideEndpoint();
    if (!endpoint.ok) {
      return endpoint;
    }
    const { url, token, version } = endpoint.value;
    const headers = {
      authorization: `Bearer ${token}`,
      "content-type": "application/x-protobuf",
      ...(version === 1
        ? { "x-transaction-domain-id": this.#databaseId }
        : { "x-denokv-database-id": this.#databaseId, "x-denokv-version": `${version}` }),
    };
    const answer = await this.#post(url, headers, encodeReadRequest({ ...range, limit }));
    const result = answer.ok ? this.#pageFrom(answer.value, range, version) : answer;
    if (!result.ok && answer.ok) {
      // The server may name another endpoint or token now.
      this.#endpoint = null;
    }
    return result;
  }

  #pageFrom(answer: Answer, range: KeyRange, version: number): Attempt<readonly RemoteEntry[]> {
    if (answer.status >= 400 && answer.status < 500) {
      return { ok: false, problem: this.#describe(answer), isRefused: true };
    }
    if (answer.status !== 200) {
      throw this.#readRefusalOf(this.#describe(answer));
    }
    const output = findReadAnswer(answer.body);
    if (output?.readDisabled === true || output?.status === SR_READ_DISABLED) {
      return { ok: false, problem: "reads are disabled" };
    }
    const [only, ...others] = output?.ranges ?? [];
    if (only === undefined || others.length > 0 || !isPageOf(range, only.values)) {
      return { ok: false, problem: "a response is not a page of the requested records" };
    }
    // A server of version 1 may omit the field, and its strong endpoint was asked.
    if (version > 1 && output?.readIsStronglyConsistent !== true) {
      const remedy = "use the URL of the database's primary; on kvorum, one without /eventual";
      throw this.#error("invalid_argument", "serves only eventual reads, which may lack the latest writes", remedy);
    }
    const value = only.values.map(({ key, value: data, encoding, versionstamp }) => ({
      key,
      value: { encoding: encodingFromDeno(encoding), data },
      versionstamp: bytesToHex(versionstamp),
    }));
    return { ok: true, value };
  }

  /** The source has accepted the user's token, so only its message knows the cause, such as a quota. */
  #readRefusalOf(problem: string): KvorumError {
    return this.#error("permission_denied", `refuses a read: ${problem}`, "remove that cause at the source");
  }

  async #post(url: URL, headers: Readonly<Record<string, string>>, body: Uint8Array): Promise<Attempt<Answer>> {
    const { timeoutMs, signal } = this.#options;
    const answer = await postOnce({ url, headers, body, timeoutMs, signal });
    if (answer.kind === "none") {
      const problem = this.#quote(answer.problem);
      // A mistyped URL should not cost a minute of retries.
      if (!answer.isCut && this.#databaseId === "") {
        const remedy =
          "check the URL and HTTPS_PROXY; for a private CA, put the path of its certificate in NODE_EXTRA_CA_CERTS";
        throw this.#error("unreachable", `cannot be reached: ${problem}`, remedy);
      }
      return { ok: false, problem };
    }
    // A web server that does not know POST answers 501.
    const isTransient =
      answer.status === 408 || answer.status === 429 || (answer.status >= 500 && answer.status !== 501);
    return isTransient
      ? { ok: false, problem: this.#describe(answer), retryAfterMs: retryAfterMsOf(answer) }
      : { ok: true, value: answer };
  }

  #describe(answer: Answer): string {
    const text = isWebPage(answer) ? "a web page" : this.#quote(answer.body.toString());
    return `HTTP ${answer.status}${text === "" ? "" : `, ${text}`}`;
  }

  /** A server may repeat a token in its error. */
  #quote(text: string): string {
    const secrets = [this.#options.source.accessToken, this.#dataToken];
    const line = withoutSecrets(text, secrets).replace(/\s+/g, " ").trim();
    return line.length > REMOTE_MESSAGE_CHARACTERS_MAX ? `${line.slice(0, REMOTE_MESSAGE_CHARACTERS_MAX)}…` : line;
  }

  #error(code: KvorumError["code"], problem: string, remedy = ""): KvorumError {
    return new KvorumError(code, `--from-deno: ${this.#options.source.name} ${problem}`, { remedy });
  }
}

function findMetadata(text: string): z.output<typeof metadataSchema> | undefined {
  try {
    return metadataSchema.parse(JSON.parse(text));
  } catch {
    return undefined;
  }
}

function isWebPage({ headers }: Answer): boolean {
  return headers.get("content-type")?.includes("html") === true;
}

/** A server that ignored the range would make a scan skip records, or never end. */
function isPageOf({ start, end }: KeyRange, entries: readonly ReadEntry[]): boolean {
  return entries.every(({ key, versionstamp }, i) => {
    const previous = entries[i - 1]?.key;
    const isAscending = previous === undefined ? compareBytes(start, key) <= 0 : compareBytes(previous, key) < 0;
    return isAscending && compareBytes(key, end) < 0 && versionstamp.length === VERSIONSTAMP_BYTES;
  });
}

/** The header has seconds or a date. 0 if it is absent or has neither. */
function retryAfterMsOf({ headers }: Answer): number {
  const text = headers.get("retry-after") ?? "";
  return (/^\d+$/.test(text) ? Number(text) * 1_000 : Date.parse(text) - Date.now()) || 0;
}
