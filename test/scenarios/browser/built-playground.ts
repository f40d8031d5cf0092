// The playground as published: built, served as static files under a subpath, and opened in a browser.
import { join } from "node:path";
import { type Browser, chromium } from "playwright-core";
import { ROOT } from "../../support/run-tool.ts";
import { type StaticServer, serveDirectory } from "./static-server.ts";

/** Set by tools/test-browser.mjs. */
const CHROMIUM = process.env.KVORUM_BROWSER ?? "/usr/bin/chromium";
const FLAGS = ["--no-sandbox", "--disable-gpu", "--disable-background-networking", "--disable-component-update"];

export interface BuiltPlayground extends AsyncDisposable {
  readonly browser: Browser;
  readonly server: StaticServer;
}

export async function servePlayground(): Promise<BuiltPlayground> {
  const browser = await chromium.launch({ executablePath: CHROMIUM, args: FLAGS });
  const server = await serveDirectory(join(ROOT, "packages", "tools", "console", "dist"), "/a/b/");
  return {
    browser,
    server,
    [Symbol.asyncDispose]: async () => {
      await browser.close();
      await server[Symbol.asyncDispose]();
    },
  };
}
