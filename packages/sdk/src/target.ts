// What a program opens, by what it gives to openKv(): Deno's rules for paths, and three ways to write a cluster.
//
// A cluster is "host:port" or "kvorum://host:port", or several of either, comma separated or as a list; "kvorums://" speaks TLS.
// One with a name before it,
// "us-east4-a=127.0.0.1:7410", is how that datacenter is reached from here: behind a port mapping the address that the cluster has for
// it leads nowhere. Or it is the URL that its clients of KV Connect have.
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { type DatacenterId, parseDatacenterId } from "@kvorum/base";
import { checkingArguments } from "./deno-errors.ts";

/** What openKv() takes. */
export type KvTarget = string | URL | readonly string[];

/** A store in this process. */
export type StoreTarget =
  /** One of this call's own, gone when it is closed. */
  { readonly kind: "memory" } | { readonly kind: "folder"; readonly directory: string };

export interface ClusterTarget {
  readonly kind: "cluster";
  /** host:port each, named or not: where the cluster is asked for. Never empty. */
  readonly seeds: readonly string[];
  /** host:port of the named ones, which are taken before what the cluster says. */
  readonly addresses: ReadonlyMap<DatacenterId, string>;
  /** Some address was written with kvorums://. */
  readonly wantsTls?: true;
}

export type Target = StoreTarget | ClusterTarget | { readonly kind: "kv_connect"; readonly url: string };

/** Names what is opened by programs that name nothing. */
const DEFAULT_VARIABLE = "KVORUM_KV_PATH";
/** Below the working directory, beside the clusters of `kvorum up`. */
const DEFAULT_DIRECTORY = join(".kvorum", "kv");

const MEMORY = ":memory:";
const CLUSTER_SCHEME = /^kvorums?:\/\//;
/** A single letter before the colon is a drive. */
const SCHEME_PATTERN = /^([a-z][a-z0-9+.-]+):\/\//i;
/** What nobody would call a folder: host:port, whatever stands before it, and a URL that has lost its scheme. */
const ADDRESS_LIKE_PATTERN = /^(?:[^=/]*=)?(?:kvorums?:\/\/)?(?:\[[^\]/]*\]|[A-Za-z0-9._-]+):[0-9]+(?:\/|$)/;
const ADDRESS_PATTERN = /^(?:\[[0-9a-fA-F:.]+\]|[A-Za-z0-9._-]+):([0-9]{1,5})$/;
const PORT_MAX = 65_535;

/**
 * @param given undefined takes KVORUM_KV_PATH of `environment`, and without it .kvorum/kv
 * @throws TypeError — what is no path (Deno's texts), no address, or a URL of something else
 */
export function parseTarget(
  given: KvTarget | undefined,
  environment: Readonly<Record<string, string | undefined>>,
): Target {
  return isList(given) ? parseAddresses(given) : parseText(String(given ?? defaultIn(environment)));
}

/**
 * The addresses of a cluster, each seed once and in order.
 * @throws TypeError — no address at all, one that is not host:port, or a name that is none
 */
export function parseAddresses(given: string | readonly string[]): ClusterTarget {
  const entries = partsOf(given).map(parseEntry);
  if (entries.length === 0) {
    throw new TypeError('a cluster needs an address, "host:port" or "kvorum://host:port": received none');
  }
  return {
    kind: "cluster",
    seeds: [...new Set(entries.map(({ address }) => address))],
    addresses: new Map(entries.flatMap(({ name, address }) => (name === null ? [] : [[name, address] as const]))),
    ...(partsOf(given).some((part) => part.includes("kvorums://")) ? { wantsTls: true } : {}),
  };
}

/** A variable that is set to nothing is one that is not set, as with Deno. */
function defaultIn(environment: Readonly<Record<string, string | undefined>>): string {
  return environment[DEFAULT_VARIABLE] || DEFAULT_DIRECTORY;
}

function parseText(text: string): Target {
  if (text.trim() === "") {
    throw new TypeError("Filename cannot be empty");
  }
  if (text === MEMORY) {
    return { kind: "memory" };
  }
  if (text.startsWith(":")) {
    throw new TypeError("Filename cannot start with ':' unless prefixed with './'");
  }
  const scheme = SCHEME_PATTERN.exec(text)?.[1]?.toLowerCase();
  switch (scheme) {
    case undefined:
      return partsOf(text).some((part) => ADDRESS_LIKE_PATTERN.test(part))
        ? parseAddresses(text)
        : { kind: "folder", directory: text };
    case "kvorum":
    case "kvorums":
      return parseAddresses(text);
    case "http":
    case "https":
      return { kind: "kv_connect", url: text };
    case "file":
      return { kind: "folder", directory: fileURLToPath(text) };
    default:
      throw new TypeError(
        `openKv knows no ${scheme}: URLs; a cluster is "kvorum://host:port", a store a path: received ${text}`,
      );
  }
}

function isList(given: KvTarget | undefined): given is readonly string[] {
  return Array.isArray(given);
}

function partsOf(given: string | readonly string[]): readonly string[] {
  return [given]
    .flat()
    .flatMap((text) => text.split(","))
    .map((part) => part.trim())
    .filter((part) => part !== "");
}

function parseEntry(text: string): { readonly name: DatacenterId | null; readonly address: string } {
  const equalsAt = text.indexOf("=");
  if (equalsAt < 0) {
    return { name: null, address: parseAddress(text) };
  }
  const name = checkingArguments(() => parseDatacenterId(text.slice(0, equalsAt)));
  return { name, address: parseAddress(text.slice(equalsAt + 1)) };
}

function parseAddress(text: string): string {
  const address = text.replace(CLUSTER_SCHEME, "").replace(/\/$/, "");
  const port = Number(ADDRESS_PATTERN.exec(address)?.[1]);
  if (!(port >= 1 && port <= PORT_MAX)) {
    throw new TypeError(`an address is "host:port" or "kvorum://host:port": received ${JSON.stringify(text)}`);
  }
  return address;
}
