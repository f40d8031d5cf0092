// Server code shared by the live console and the playground: the built page, behind the guards.
import { serveStatic } from "@hono/node-server/serve-static";
import { KvorumError } from "@kvorum/base";
import { Hono, type MiddlewareHandler } from "hono";
import { HTTPException } from "hono/http-exception";
import { secureHeaders } from "hono/secure-headers";
import { ERROR_CODE_HEADER } from "../protocol/api.ts";
import { PAGE_DIRECTORY, preparePage } from "./page-directory.ts";

const LOOPBACK_NAMES: readonly string[] = ["localhost", "127.0.0.1", "[::1]"];

/**
 * Protects the loopback server from other pages in the browser, including DNS rebinding, by checking the Host and
 * Origin headers, which a page cannot forge.
 * Rejects requests with a foreign Host, or from a page of another origin.
 */
const ownPagesOnly: MiddlewareHandler = async (context, next) => {
  const host = context.req.header("host") ?? "";
  const origin = context.req.header("origin") ?? `http://${host}`;
  if (!LOOPBACK_NAMES.includes(host.replace(/:\d+$/, "")) || origin !== `http://${host}`) {
    return context.text(
      `the console accepts only same-origin requests on localhost; found host ${host}, origin ${origin}\n`,
      403,
    );
  }
  return await next();
};

export interface PageOptions {
  /** Receives progress messages about slow steps. */
  readonly onMessage: (message: string) => void;
}

/** An app with the guards installed. The caller adds its routes, then the page. */
export function createGuardedApp(): Hono {
  const app = new Hono();
  app.use(strictHeaders(), ownPagesOnly);
  app.onError((thrown, context) => {
    if (thrown instanceof HTTPException) {
      return thrown.getResponse();
    }
    const { code, message, retryable } = KvorumError.from(thrown);
    context.header(ERROR_CODE_HEADER, code);
    return context.text(message, code === "invalid_argument" ? 400 : retryable ? 503 : 500);
  });
  return app;
}

/** @param first the file that is at `/` */
export function addPage(app: Hono, first: "index.html" | "live.html", { onMessage }: PageOptions): void {
  app.get("*", async (context, next) => {
    await preparePage(onMessage);
    context.header("cache-control", "no-store");
    const serve = serveStatic({ root: PAGE_DIRECTORY, index: first });
    return await serve(context, next);
  });
}

/** The page runs only its own scripts and contacts only this server, so keys and values cannot inject code. */
function strictHeaders(): MiddlewareHandler {
  const own = ["'self'"];
  const none = ["'none'"];
  return secureHeaders({
    contentSecurityPolicy: {
      defaultSrc: none,
      scriptSrc: own,
      styleSrc: own,
      connectSrc: own,
      imgSrc: [...own, "data:"],
      workerSrc: own,
      baseUri: none,
      formAction: none,
      frameAncestors: none,
    },
    xFrameOptions: "DENY",
    // HSTS does not apply without TLS.
    strictTransportSecurity: false,
  });
}
