// The node's HTTP port: health for machines, metrics for Prometheus, and KV Connect for Deno programs, which is all that
// is POSTed here.
import { KvorumError } from "@kvorum/base";
import type { HttpResponse, KvConnect } from "@kvorum/kv-connect";
import { collectDefaultMetrics, type Registry } from "prom-client";
import { type HttpServer, startHttpServer } from "./http-server.ts";

export interface HttpOptions {
  readonly host: string;
  readonly port: number;
  /** As of startHttpServer. */
  readonly sharedPort: number | null;
  readonly metrics: Registry;
  /** Whether the node serves, and what it is, for /healthz. */
  readonly health: () => { readonly ready: boolean; readonly datacenter: string; readonly role: string };
  readonly kvConnect: Pick<KvConnect, "handle">;
}

interface Page {
  readonly status: number;
  readonly type: string;
  readonly body: string;
}

const TEXT = "text/plain; charset=UTF-8";
/** For people who open a database's URL in a browser. */
const PATHS =
  "/healthz says how this node is, /metrics what it counts. The URL of a database is for KV Connect, which POSTs: " +
  "give it to Deno.openKv(), or to openKv() of kvorum or @deno/kv.\n";

/** @throws KvorumError port_busy — another process listens there */
export function startHttp(options: HttpOptions): Promise<HttpServer> {
  let isScraped = false;
  const pageAt = async (path: string | undefined): Promise<Page> => {
    if (path === "/healthz") {
      const health = options.health();
      return { status: health.ready ? 200 : 503, type: "application/json", body: JSON.stringify(health) };
    }
    if (path !== "/metrics") {
      return { status: 404, type: TEXT, body: PATHS };
    }
    if (!isScraped) {
      // Watching the event loop wakes the process a hundred times a second: not before somebody wants to know.
      collectDefaultMetrics({ register: options.metrics });
      isScraped = true;
    }
    return { status: 200, type: options.metrics.contentType, body: await options.metrics.metrics() };
  };
  return startHttpServer({
    host: options.host,
    port: options.port,
    sharedPort: options.sharedPort,
    onRequest: (request, response) => {
      if (request.method === "POST") {
        options.kvConnect.handle(request, response);
      } else {
        void send(response, pageAt(request.url?.split("?")[0]));
      }
    },
  });
}

/** Never rejects. */
async function send(response: HttpResponse, page: Promise<Page>): Promise<void> {
  response.on("error", () => {}); // whoever hung up is told nothing more
  const { status, type, body } = await page.catch((error: unknown) => ({
    status: 500,
    type: TEXT,
    body: `${KvorumError.from(error).message}\n`,
  }));
  response.statusCode = status;
  response.setHeader("content-type", type);
  response.end(body);
}
