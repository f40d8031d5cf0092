// The console page, fed by a test instead of a cluster. Built as published and served with the production
// Content-Security-Policy.
import { mkdtempSync, rmSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { extname, join } from "node:path";
import type { Browser, BrowserContextOptions, Page } from "playwright-core";
import { build } from "vite";
import consoleConfig from "../../../packages/tools/console/vite.config.ts";
import { ROOT } from "../../support/run-tool.ts";

const PAGE = "src/page/testing/staged.html";
const POLICY = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'";
const TYPES: Readonly<Record<string, string>> = { ".html": "text/html", ".js": "text/javascript", ".css": "text/css" };

export interface StagedPage extends AsyncDisposable {
  readonly page: Page;
  /** All browser errors, including policy violations. */
  readonly errorOutput: readonly string[];
}

export interface StagedServer extends AsyncDisposable {
  open(browser: Browser, options: BrowserContextOptions): Promise<StagedPage>;
}

export async function serveStagedPage(): Promise<StagedServer> {
  const directory = mkdtempSync(join(tmpdir(), "kvorum-staged-"));
  await build({
    ...consoleConfig,
    configFile: false,
    logLevel: "warn",
    build: {
      outDir: directory,
      emptyOutDir: false,
      modulePreload: false,
      rolldownOptions: { input: join(ROOT, "packages", "tools", "console", PAGE) },
    },
  });
  const server = createServer((request, response) => {
    const path = new URL(request.url ?? "/", "http://localhost").pathname;
    readFile(join(directory, path)).then(
      (body) => {
        const type = TYPES[extname(path)] ?? "application/octet-stream";
        response.writeHead(200, { "content-type": type, "content-security-policy": POLICY }).end(body);
      },
      () => response.writeHead(path === "/favicon.ico" ? 204 : 404).end(),
    );
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const address = server.address();
  const port = typeof address === "object" ? address?.port : undefined;
  return {
    open: (browser, options) => openPage(browser, `http://127.0.0.1:${port}/${PAGE}`, options),
    [Symbol.asyncDispose]: async () => {
      await new Promise((resolve) => server.close(resolve));
      rmSync(directory, { recursive: true, force: true });
    },
  };
}

async function openPage(browser: Browser, url: string, options: BrowserContextOptions): Promise<StagedPage> {
  const page = await browser.newPage(options);
  const errorOutput: string[] = [];
  page.on("console", (message) => errorOutput.push(`console: ${message.text()}`));
  page.on("pageerror", (error) => errorOutput.push(`script: ${error.message}`));
  await page.goto(url);
  await page.locator(".map-datacenter").first().waitFor();
  return { page, errorOutput, [Symbol.asyncDispose]: () => page.close() };
}
