// openKv(): opens a Kv for a target. This package has no storage engine, so in-process stores are opened by one that
// has.
import { resolve } from "node:path";
import { KvorumError } from "@kvorum/base";
import { TIMEOUT_MS_DEFAULT } from "@kvorum/kv";
import type { ClientAccess } from "@kvorum/protocol/client";
import { environment, realTime } from "@kvorum/runtime";
import { Kv } from "./kv.ts";
import type { KvConsistencyLevel } from "./kv-types.ts";
import { LazySubmitter, type OpenBackend, type OpenedBackend } from "./lazy-submitter.ts";
import { type AuditOptions, auditFrom } from "./observers/audit-options.ts";
import { openCluster } from "./open-submitter.ts";
import { assertConsistency, assertDatabase, assertTimeout, clientRegionFrom, signalFrom } from "./options.ts";
import { redactUrl } from "./redact-url.ts";
import { fetchClusterEndpoints } from "./remote/cluster-endpoints.ts";
import { openRedirected } from "./store-redirect.ts";
import type { Submitter } from "./submitter.ts";
import { type KvTarget, parseTarget, type StoreTarget, type Target } from "./target.ts";
import { checkStorePath } from "./url-like-path.ts";

/**
 * Options for any target. `region`, `accessToken`, `tls` and the audit options apply only to clusters; a local store
 * ignores them.
 */
export interface OpenKvOptions extends AuditOptions, ClientAccess {
  /**
   * The client's region in the link matrix. Default: from the URL; else the region of its addresses, if they are all in one region other
   * than the primary. Any other client has no emulated latency, and on an emulated WAN reads from the addresses that it was given.
   */
  readonly region?: string | undefined;
  /**
   * The database, created by its first write. 1 to 64 of A-Z a-z 0-9 . _ : -. Default: from the URL, else the default
   * database.
   */
  readonly database?: string | undefined;
  /** The default consistency level of reads. Default: from the URL, else strong. */
  readonly consistency?: KvConsistencyLevel | undefined;
  /** Timeout of opening and default timeout of calls, in ms, including retries. Default: 5000. */
  readonly timeoutMs?: number | undefined;
  /**
   * Neither connects nor opens a store until the first call. If that fails, the call throws what openKv() would have, and the next call
   * tries again. Default: false.
   */
  readonly lazy?: boolean | undefined;
  /** Cancels opening: openKv() throws the signal's reason. It has no effect once openKv() has resolved. */
  readonly signal?: AbortSignal | undefined;
}

/** Opens an in-process store. */
export type OpenStore = (store: StoreTarget, options: { readonly timeoutMs: number }) => Promise<Submitter>;

/**
 * Connects to a cluster through any of its datacenters: discovers the others, measures their latency, and uses the
 * nearest. It retries until its timeout, so a program may start before its cluster.
 *
 * @param target "host:port", "kvorum://host:port", several of them, or the KV Connect URL that `kvorum up` prints.
 * Default: KVORUM_KV_PATH
 * @throws TypeError — invalid target or option, or a path (use openKv of the package kvorum)
 * @throws KvorumError unreachable — no address responded in time, or no datacenter can serve; the message lists each
 * reason
 * @throws KvorumError unauthenticated — the cluster requires a different token or certificate
 * @throws KvorumError history_mismatch, no_leader — the addresses lead to several histories, and not exactly one has a leader
 * @example
 * await using kv = await openKv("127.0.0.1:4100", { region: "europe-west3" });
 * await kv.set(["user", 1], { name: "Ada" });
 * const { value, provenance } = await kv.get(["user", 1], { consistency: "eventual" });
 */
export async function openKv(target?: KvTarget, options: OpenKvOptions = {}): Promise<Kv> {
  return await openKvWith(refuseStore(target), target, options);
}

/** openKv() for a cluster that kvorum's own code has started. A test or a script does not redirect it. */
export async function openKvUnredirected(target: KvTarget, options: OpenKvOptions = {}): Promise<Kv> {
  return await openKvWith(refuseStore(target), target, options, () => undefined);
}

/**
 * openKv() for a package that has a storage engine. Arguments are validated before anything is opened.
 * @throws TypeError — invalid target or option
 * @throws KvorumError unreachable, invalid_argument — from the cluster; also errors of `openStore`
 */
export async function openKvWith(
  openStore: OpenStore,
  target: KvTarget | undefined,
  options: OpenKvOptions,
  redirect: typeof openRedirected = openRedirected,
): Promise<Kv> {
  const { timeoutMs = TIMEOUT_MS_DEFAULT, lazy = false } = options;
  const parsed = parseTarget(target, environment);
  const inUrl = (parsed.kind === "cluster" && parsed.settings) || {};
  const { database = inUrl.database, consistency = inUrl.consistency, region = inUrl.region } = options;
  if (consistency !== undefined) {
    assertConsistency(consistency);
  }
  assertDatabase(database);
  assertSameDatabase({ inUrl: inUrl.database, inOptions: database, url: String(target ?? environment.KVORUM_KV_PATH) });
  assertTimeout(timeoutMs);
  clientRegionFrom(region);
  const audit = auditFrom(options, environment);
  const signal = signalFrom(options);
  if (signal?.aborted) {
    throw signal.reason;
  }
  const redirected = redirect(target, parsed, options.database);
  if (redirected !== undefined) {
    return new Kv({ consistency, timeoutMs, ...(await redirected) });
  }
  if (parsed.kind === "folder") {
    checkStorePath(parsed.directory, parsed.directory);
  }
  const isLocal = parsed.kind === "memory" || parsed.kind === "folder";
  const parts = { database, consistency, timeoutMs, audit: isLocal ? undefined : audit };
  // The working directory may change before a lazy client's first call.
  const fixed = lazy && parsed.kind === "folder" ? { ...parsed, directory: resolve(parsed.directory) } : parsed;
  const submitter = new LazySubmitter(openerOf(fixed, openStore, { ...options, region, timeoutMs }), timeoutMs);
  if (lazy) {
    return new Kv({ ...parts, submitter });
  }
  try {
    return new Kv({ ...parts, ...(await submitter.whenOpen(timeoutMs, signal)) });
  } catch (error) {
    submitter.close();
    throw error;
  }
}

function openerOf(target: Target, openStore: OpenStore, options: OpenKvOptions & { timeoutMs: number }): OpenBackend {
  const { timeoutMs, accessToken, tls } = options;
  switch (target.kind) {
    case "memory":
    case "folder":
      return async () => ({ submitter: await openStore(target, { timeoutMs }) });
    case "cluster": {
      const settings = {
        accessToken,
        tls,
        timeoutMs,
        clientRegion: clientRegionFrom(options.region),
        infersRegion: true,
      };
      return async (signal) => ({ submitter: await openCluster(target, { ...settings, signal }) });
    }
    case "kv_connect":
      return (signal) => openByUrl(target.url, options, signal);
  }
}

/** Options override a URL's settings, except for its database: writing to another one is never what both meant. */
function assertSameDatabase(names: { inUrl: string | undefined; inOptions: string | undefined; url: string }): void {
  if (names.inUrl && names.inOptions !== names.inUrl) {
    const [named, wanted] = [names.inUrl, names.inOptions].map((name) => JSON.stringify(name));
    throw new TypeError(`the URL names the database ${named}, the options ${wanted}: received ${redactUrl(names.url)}`);
  }
}

async function openByUrl(
  url: string,
  options: OpenKvOptions & { timeoutMs: number },
  signal: AbortSignal,
): Promise<OpenedBackend> {
  const { timeoutMs } = options;
  const isHttps = /^https:/i.test(url);
  if (options.tls !== undefined && !isHttps) {
    throw new TypeError(`with the option tls a URL begins with https://: received ${redactUrl(url)}`);
  }
  const { accessToken = environment.DENO_KV_ACCESS_TOKEN || undefined, tls = isHttps ? {} : undefined } = options;
  const { completeAccess } = await import("@kvorum/protocol/client");
  const access = completeAccess({ accessToken, tls }, environment);
  const startedAtMs = realTime.nowMs();
  const endpoints = await fetchClusterEndpoints({ url, ...access, timeoutMs, signal });
  const {
    database = endpoints.database,
    consistency = endpoints.consistency,
    region = endpoints.region ?? undefined,
  } = options;
  assertSameDatabase({ inUrl: endpoints.database, inOptions: database, url });
  const leftMs = Math.max(1, timeoutMs - (realTime.nowMs() - startedAtMs));
  // Behind a TLS-terminating proxy the cluster may use plaintext. An explicit `tls` option is never downgraded.
  const grpcTls = endpoints.isClearText && options.tls === undefined ? undefined : access.tls;
  const clusterOptions = { ...access, tls: grpcTls, clientRegion: clientRegionFrom(region), timeoutMs, leftMs, signal };
  try {
    return { submitter: await openCluster(endpoints.cluster, clusterOptions), database, consistency };
  } catch (error) {
    const { code, message } = KvorumError.from(error);
    if (code !== "unreachable") {
      throw error;
    }
    const advice = 'if they are unreachable (port mappings), open "DATACENTER=host:port,…"';
    throw new KvorumError(code, `${message}; ${redactUrl(url)} gave these addresses: ${advice}`, { cause: error });
  }
}

function refuseStore(target: KvTarget | undefined): OpenStore {
  return () => {
    const defaultTarget = environment.KVORUM_KV_PATH
      ? `${JSON.stringify(redactUrl(environment.KVORUM_KV_PATH))} from KVORUM_KV_PATH`
      : "undefined, perhaps a variable that is not set";
    const received = target === undefined ? defaultTarget : JSON.stringify(redactUrl(String(target)));
    throw new TypeError(
      'openKv of @kvorum/sdk has no storage engine and opens clusters only, by "host:port" or "kvorum://host:port"; ' +
        `that of the package kvorum opens directories and ":memory:" too: received ${received}`,
    );
  };
}
