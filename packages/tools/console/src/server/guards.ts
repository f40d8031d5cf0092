// Protects the loopback server from other pages in the browser, including DNS rebinding, by checking the Host and Origin
// headers, which a page cannot forge.
import type { MiddlewareHandler } from "hono";
import { secureHeaders } from "hono/secure-headers";

const LOOPBACK_NAMES: readonly string[] = ["localhost", "127.0.0.1", "[::1]"];

/** Rejects requests with a foreign Host, or from a page of another origin. */
export const ownPagesOnly: MiddlewareHandler = async (context, next) => {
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

/** The page runs only its own scripts and contacts only this server, so keys and values cannot inject code. */
export function strictHeaders(): MiddlewareHandler {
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
