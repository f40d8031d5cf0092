// Serves a directory as static files under a subpath.
import { readFile } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { extname, join } from "node:path";
import { gzipSync } from "node:zlib";

const TYPES: Readonly<Record<string, string>> = {
  ".html": "text/html",
  ".js": "text/javascript",
  ".css": "text/css",
  ".json": "application/json",
};

export interface StaticServer extends AsyncDisposable {
  /** The base URL, with a trailing slash. */
  readonly url: string;
  /** The total over all requests, in bytes. */
  readonly compressedBytes: number;
}

export async function serveDirectory(directory: string, path: string): Promise<StaticServer> {
  let compressedBytes = 0;
  const server = createServer(async ({ url = "" }, response) => {
    const name = new URL(url, "http://server").pathname.slice(path.length) || "index.html";
    const file = await readFile(join(directory, name)).catch(() => null);
    if (file === null) {
      response.writeHead(404).end();
      return;
    }
    compressedBytes += gzipSync(file).length;
    response.writeHead(200, { "content-type": TYPES[extname(name)] ?? "application/octet-stream" }).end(file);
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const { port } = server.address() as AddressInfo;
  return {
    url: `http://127.0.0.1:${port}${path}`,
    get compressedBytes() {
      return compressedBytes;
    },
    [Symbol.asyncDispose]: async () => {
      server.closeAllConnections();
      await new Promise((resolve) => server.close(resolve));
    },
  };
}
