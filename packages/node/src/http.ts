// The node's HTTP port: health checks, Prometheus metrics, and KV Connect, which receives all POST requests.

import { TLSSocket } from "node:tls";
import { findBearer, NO_CERTIFICATE, type Refusal } from "@kvorum/access";
import { KvorumError } from "@kvorum/base";
import { HTTP_STATUS, type HttpRequest, type HttpResponse, type KvConnect } from "@kvorum/kv-connect";
import { registerProcess } from "@kvorum/metrics";
import { type ConnectionLimit, type Protection, remoteKeyOf } from "@kvorum/transport";
import type { Registry } from "@prometheus-io/client";
import { type HttpServer, startHttpServer } from "./http-server.ts";

export interface HttpOptions {
  readonly host: string;
  readonly port: number;
  /** See startHttpServer. */
  readonly sharedPort: number | null;
  readonly connectionLimit?: ConnectionLimit;
  readonly metrics: Registry;
  /** The node's health, name and role, for /healthz. */
  readonly health: () => { readonly ready: boolean; readonly datacenter: string; readonly role: string };
  /** Whether clients should be routed to this node, for /readyz. */
  readonly isReady: () => boolean;
  /** For the page at `/`. */
  readonly region: string;
  readonly protection: Omit<Protection, "tokens">;
  readonly kvConnect: Pick<KvConnect, "handle">;
}

interface Page {
  readonly status: number;
  readonly type: string;
  readonly body: string;
  /** The error code, if the request is rejected. */
  readonly code?: string;
}

const UNCERTIFIED: Refusal = { ok: false, code: "unauthenticated", message: NO_CERTIFICATE };
const TEXT = "text/plain; charset=UTF-8";
/** A hint for users who open a database's URL in a browser. */
const PATHS =
  "/healthz reports this node's health, and /metrics its metrics. A database URL accepts only KV Connect's POST requests: " +
  "give it to Deno.openKv(), or to openKv() of kvorum or @deno/kv.\n";

/** @throws KvorumError port_busy — another process listens on the port */
export function startHttp(options: HttpOptions): Promise<HttpServer> {
  const { host, port, sharedPort, protection, kvConnect, connectionLimit } = options;
  const scrape = createScrape(options);
  const onRequest = (request: HttpRequest, response: HttpResponse): void => {
    const path = request.method === "POST" ? null : request.url?.split("?")[0];
    if (path === "/healthz" || path === "/readyz") {
      void send(response, healthPage(options, path));
    } else if (protection.tls?.wantsClientCertificates === true && !hasCertificate(request)) {
      protection.onRefused(UNCERTIFIED);
      void send(response, refusalPage(UNCERTIFIED));
    } else if (path === null) {
      const connection = request.socket === undefined ? "" : remoteKeyOf(request.socket);
      response.once("close", () => {
        if ("headersSent" in response && response.headersSent === true && response.statusCode === 200) {
          connectionLimit?.keep(connection, "client");
        }
      });
      kvConnect.handle(request, response);
    } else if (path === "/") {
      void send(response, indexPage(options));
    } else {
      void send(response, path === "/metrics" ? scrape(request) : { status: 404, type: TEXT, body: PATHS });
    }
  };
  return startHttpServer({ host, port, sharedPort, tls: protection.tls, connectionLimit, onRequest });
}

/** It needs no token, so it tells no more than /healthz and the region. Paths are relative, since a port mapping may be in between. */
function indexPage({ health, region }: HttpOptions): Page {
  const { datacenter, role } = health();
  const body = `This is the kvorum datacenter ${datacenter} (${role}) in the region ${region}.

On this port:
  /${region}
      KV Connect: give this URL to Deno.openKv(), or to openKv() of kvorum or @deno/kv
  /${region}/eventual
      the same, with eventual reads from this replica
  /healthz, /readyz
      whether this node runs, and whether it should get requests
  /metrics
      Prometheus metrics

In the directory where the cluster was started:
  npx kvorum status
      every region's addresses and replication lag
  npx kvorum console
      the web console; a Compose cluster already serves it, at the URL that its start printed
`;
  return { status: 200, type: TEXT, body };
}

function healthPage({ health, isReady }: HttpOptions, path: "/healthz" | "/readyz"): Page {
  const said = path === "/healthz" ? health() : { ...health(), ready: isReady() };
  return { status: said.ready ? 200 : 503, type: "application/json", body: JSON.stringify(said) };
}

function createScrape({ metrics, protection }: HttpOptions): (request: HttpRequest) => Promise<Page> {
  let isScraped = false;
  return async ({ headers }) => {
    const verdict = protection.guard.authorize(findBearer(headers.authorization?.toString()), { rights: ["monitor"] });
    if (!verdict.ok) {
      return refusalPage(verdict);
    }
    if (!isScraped) {
      // Event-loop monitoring wakes the process 100 times a second, so it starts at the first scrape.
      registerProcess(metrics);
      isScraped = true;
    }
    return { status: 200, type: metrics.contentType, body: await metrics.metrics() };
  };
}

function hasCertificate({ socket }: HttpRequest): boolean {
  // A resumed TLS 1.3 session is reported as authorized even without a certificate.
  return (
    socket instanceof TLSSocket && socket.authorized && Date.parse(socket.getPeerCertificate().valid_to) >= Date.now()
  );
}

function refusalPage({ code, message }: Refusal): Page {
  return { status: HTTP_STATUS[code], type: TEXT, body: `${message}\n`, code };
}

/** Never rejects. */
async function send(response: HttpResponse, page: Page | Promise<Page>): Promise<void> {
  response.on("error", () => {}); // ignore errors from a disconnected client
  const { status, type, body, code } = await Promise.resolve(page).catch(
    (error: unknown): Page => ({
      status: 500,
      type: TEXT,
      body: `${KvorumError.from(error).message}\n`,
    }),
  );
  response.statusCode = status;
  response.setHeader("content-type", type);
  if (code !== undefined) {
    response.setHeader("kvorum-code", code);
  }
  response.end(body);
}
