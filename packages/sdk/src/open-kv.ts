// openKv(): a Kv over whatever the target names. Stores of this process are opened by whoever has a storage engine, which this package
// has not.
import { KvorumError } from "@kvorum/base";
import { type ClientAccess, completeAccess } from "@kvorum/protocol/client";
import { environment, realTime } from "@kvorum/runtime";
import { Kv, type KvParts } from "./kv.ts";
import type { KvConsistencyLevel } from "./kv-types.ts";
import { TIMEOUT_MS_DEFAULT } from "./limits.ts";
import { type AuditOptions, auditFrom } from "./observers/audit-options.ts";
import { openCluster } from "./open-submitter.ts";
import { assertConsistency, assertDatabase, assertTimeout, clientRegionFrom } from "./options.ts";
import { askForDirections } from "./remote/directions.ts";
import { findStoreRedirect } from "./store-redirect.ts";
import type { Submitter } from "./submitter.ts";
import { type KvTarget, parseTarget, type StoreTarget } from "./target.ts";

/** The same for every target. `region`, `accessToken`, `tls` and the audit mean something to a cluster only; a store ignores them. */
export interface OpenKvOptions extends AuditOptions, ClientAccess {
  /** Where the client is, a region of the link matrix. Default: what the URL says, else beside whichever datacenter it talks to. */
  readonly region?: string | undefined;
  /** Made by its first write. 1 to 64 of A-Z a-z 0-9 . _ : -. Default: what the URL says, else the one without a name. */
  readonly database?: string | undefined;
  /** Of reads that do not name one. Default: what the URL says, else strong. */
  readonly consistency?: KvConsistencyLevel | undefined;
  /** How long finding a cluster may take in ms, and a call that does not say, retries included. Default: 5000. */
  readonly timeoutMs?: number | undefined;
}

/** Opens a store of this process. */
export type OpenStore = (store: StoreTarget) => Promise<Submitter>;

/**
 * Opens a cluster from the address of any of its datacenters: finds the others, measures them, and talks to the nearest.
 *
 * @param target "host:port", "kvorum://host:port", several of them, or the KV Connect URL that `kvorum up` prints. Default: what
 * KVORUM_KV_PATH says
 * @throws TypeError — a target or option that makes no sense, or a path, which openKv of the package kvorum opens
 * @throws KvorumError unreachable — no address answered in time, or no datacenter can serve; the message has each one's reason
 * @throws KvorumError unauthenticated — the cluster wants another token or certificate
 * @example
 * await using kv = await openKv("127.0.0.1:4100", { region: "europe-west3" });
 * await kv.set(["user", 1], { name: "Ada" });
 * const { value, provenance } = await kv.get(["user", 1], { consistency: "eventual" });
 */
export async function openKv(target?: KvTarget, options: OpenKvOptions = {}): Promise<Kv> {
  return await openKvWith(refuseStore(target), target, options);
}

/**
 * openKv() for a package that has a storage engine. What the arguments refuse is found before anything is opened.
 * @throws TypeError — a target or option that makes no sense
 * @throws KvorumError unreachable, invalid_argument — the cluster; and what `openStore` throws
 */
export async function openKvWith(
  openStore: OpenStore,
  target: KvTarget | undefined,
  options: OpenKvOptions,
): Promise<Kv> {
  const { database, consistency = "strong", timeoutMs = TIMEOUT_MS_DEFAULT } = options;
  const parsed = parseTarget(target, environment);
  assertConsistency(consistency);
  assertDatabase(database);
  assertTimeout(timeoutMs);
  const clientRegion = clientRegionFrom(options.region);
  const audit = auditFrom(options, environment);
  switch (parsed.kind) {
    case "memory":
    case "folder": {
      const redirected = findStoreRedirect()?.(target === undefined ? undefined : parsed, database);
      return new Kv({
        consistency,
        timeoutMs,
        ...((await redirected) ?? { submitter: await openStore(parsed), database }),
      });
    }
    case "cluster": {
      const submitter = await openCluster(parsed, { ...options, clientRegion, timeoutMs });
      return new Kv({ submitter, database, consistency, timeoutMs, audit });
    }
    case "kv_connect":
      return new Kv({ ...(await openByUrl(parsed.url, options, timeoutMs)), timeoutMs, audit });
  }
}

/** What the URL says is a default. Only a database must not be another than the one that it names. */
async function openByUrl(
  url: string,
  options: OpenKvOptions,
  timeoutMs: number,
): Promise<Pick<KvParts, "submitter" | "database" | "consistency">> {
  const isHttps = /^https:/i.test(url);
  if (options.tls !== undefined && !isHttps) {
    throw new TypeError(`with the option tls a URL begins with https://: received ${url}`);
  }
  const { accessToken = environment.DENO_KV_ACCESS_TOKEN || undefined, tls = isHttps ? {} : undefined } = options;
  const access = completeAccess({ accessToken, tls }, environment);
  const startedAtMs = realTime.nowMs();
  const said = await askForDirections({ url, ...access, timeoutMs });
  const { database = said.database, consistency = said.consistency, region = said.region ?? undefined } = options;
  if (said.database !== "" && database !== said.database) {
    const [named, wanted] = [said.database, database].map((name) => JSON.stringify(name));
    throw new TypeError(`the URL names the database ${named}, the options ${wanted}: received ${url}`);
  }
  const leftMs = Math.max(1, timeoutMs - (realTime.nowMs() - startedAtMs));
  // Behind a proxy that ends TLS the cluster itself may have none; who has asked for TLS by name gets nothing less.
  const grpcTls = said.isClearText && options.tls === undefined ? undefined : access.tls;
  const place = { ...access, tls: grpcTls, clientRegion: clientRegionFrom(region), timeoutMs: leftMs };
  try {
    return { submitter: await openCluster(said.cluster, place), database, consistency };
  } catch (error) {
    const { code, message } = KvorumError.from(error);
    if (code !== "unreachable") {
      throw error;
    }
    const advice = 'where they lead nowhere (port mappings), open "DATACENTER=host:port,…"';
    throw new KvorumError(code, `${message}; ${url} gave these addresses: ${advice}`, { cause: error });
  }
}

function refuseStore(target: KvTarget | undefined): OpenStore {
  const received = target === undefined ? "undefined, perhaps a variable that is not set" : JSON.stringify(target);
  return () => {
    throw new TypeError(
      'openKv of @kvorum/sdk has no storage engine and opens clusters only, by "host:port" or "kvorum://host:port"; ' +
        `that of the package kvorum opens folders and ":memory:" too: received ${received}`,
    );
  };
}
