// Resolves a KV Connect URL to its cluster. When the metadata request uses this media type, a node responds with the
// datacenters' gRPC addresses and the settings that the URL implies.

import type { IncomingMessage } from "node:http";
import { text as readText } from "node:stream/consumers";
import { isError, isErrorCode, KvorumError } from "@kvorum/base";
import { DISCOVERY_MEDIA_TYPE } from "@kvorum/kv";
import type { ClientAccess } from "@kvorum/protocol";
import { LinkedAbortController } from "@kvorum/runtime";
import { redactUrl } from "../redact-url.ts";
import { type ClusterTarget, parseAddresses } from "../target.ts";
import { SYSTEM_CLOCK } from "./client-clock.ts";

/** Characters quoted from an unexpected response: enough for an error message, but not an HTML page. */
const REASON_LENGTH_MAX = 300;
/** How a proxy responds while the nodes behind it start. */
const PROXY_FAILURES = [502, 503, 504];
const ELSEWHERE = "databases of Deno Deploy and denokv are opened by openKv of @deno/kv";

export interface ClusterEndpoints {
  readonly cluster: ClusterTarget;
  /** The cluster's gRPC ports have no TLS. */
  readonly isClearText: boolean;
  /** Null: colocated with the datacenter that serves the URL. */
  readonly region: string | null;
  readonly consistency: "strong" | "eventual";
  /** "": the default one. */
  readonly database: string;
}

export interface EndpointLookupOptions extends ClientAccess {
  readonly url: string;
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
}

/**
 * @throws KvorumError unreachable — no response in time
 * @throws KvorumError invalid_argument — the token or path is rejected, or the server is not kvorum
 */
export async function fetchClusterEndpoints(options: EndpointLookupOptions): Promise<ClusterEndpoints> {
  const url = redactUrl(options.url);
  const { response, text } = await post(options);
  const { statusCode = 0, headers } = response;
  const code = String(headers["kvorum-code"]);
  if (isErrorCode(code)) {
    throw new KvorumError(code, `open ${url}: ${text.trim()}`);
  }
  if (statusCode === 200 && headers["content-type"] === DISCOVERY_MEDIA_TYPE) {
    return endpointsFrom(text);
  }
  if (PROXY_FAILURES.includes(statusCode)) {
    throw new KvorumError("unreachable", `open ${url}: ${refusalFrom(options, statusCode, text)}`);
  }
  throw new KvorumError("invalid_argument", `open ${url}: ${refusalFrom(options, statusCode, text)} (${ELSEWHERE})`);
}

function refusalFrom({ accessToken }: EndpointLookupOptions, status: number, text: string): string {
  if (status === 401) {
    const received = accessToken === undefined ? "none" : "another one";
    return `it requires the access token that \`kvorum up\` printed, in DENO_KV_ACCESS_TOKEN or accessToken: received ${received}`;
  }
  return status < 300
    ? "no kvorum cluster of this release answers there"
    : `it answers ${status}: ${text.trim().slice(0, REASON_LENGTH_MAX)}`;
}

/** Does not follow redirects: the token is for this server. Avoids `fetch`, which accepts no custom CA. */
async function post({
  url,
  accessToken,
  tls,
  timeoutMs,
  signal,
}: EndpointLookupOptions): Promise<{ readonly response: IncomingMessage; readonly text: string }> {
  const cancelling = new LinkedAbortController(signal);
  const cancelTimer = SYSTEM_CLOCK.callAfter(timeoutMs, () => cancelling.abort(new Error("no answer in time")));
  const authorization = accessToken === undefined ? {} : { authorization: `Bearer ${accessToken}` };
  try {
    const { request } = tls === undefined ? await import("node:http") : await import("node:https");
    const headers = { accept: DISCOVERY_MEDIA_TYPE, ...authorization };
    const options = { method: "POST", headers, agent: false, signal: cancelling.signal, ...tls };
    const response = await new Promise<IncomingMessage>((resolve, reject) =>
      request(url, options, resolve).on("error", reject).end(),
    );
    return { response, text: await readText(response) };
  } catch (error) {
    throw new KvorumError(
      "unreachable",
      `no cluster found: tried ${redactUrl(url)}, the HTTP port of a datacenter (${causeOf(error)})`,
      { cause: error },
    );
  } finally {
    cancelTimer();
    cancelling.abort();
  }
}

function endpointsFrom(text: string): ClusterEndpoints {
  const { grpc, tls, region, consistency, database } = JSON.parse(text);
  return { cluster: parseAddresses(grpc), isClearText: tls !== true, region, consistency, database };
}

/** An aborted request has the reason in its cause. */
function causeOf(error: unknown): string {
  const { message, cause } = KvorumError.from(error);
  const inner = isError(cause) && isError(cause.cause) ? cause.cause.message : "";
  return inner || message;
}
