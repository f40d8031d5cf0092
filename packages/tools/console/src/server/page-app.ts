// Server code shared by the live console and the playground: the built page, behind the guards.
import { serveStatic } from "@hono/node-server/serve-static";
import { KvorumError } from "@kvorum/base";
import { Hono } from "hono";
import { HTTPException } from "hono/http-exception";
import { ownPagesOnly, strictHeaders } from "./guards.ts";
import { PAGE_FOLDER, preparePage } from "./page-folder.ts";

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
    return context.text(message, code === "invalid_argument" ? 400 : retryable ? 503 : 500);
  });
  return app;
}

/** @param first the file that is at `/` */
export function addPage(app: Hono, first: "index.html" | "live.html", { onMessage }: PageOptions): void {
  app.get("*", async (context, next) => {
    await preparePage(onMessage);
    context.header("cache-control", "no-store");
    const serve = serveStatic({ root: PAGE_FOLDER, index: first });
    return await serve(context, next);
  });
}
