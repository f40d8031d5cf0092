// Serves the playground's static files on loopback.
import { type LoopbackServer, listenOnLoopback } from "./loopback-server.ts";
import { addPage, createGuardedApp, type PageOptions } from "./page-app.ts";

/**
 * @param options port null: the default port, or any free port if that is in use
 * @throws KvorumError port_busy — the requested port is in use
 */
export async function servePlayground(
  options: PageOptions & { readonly port: number | null },
): Promise<LoopbackServer> {
  const app = createGuardedApp();
  addPage(app, "index.html", options);
  return await listenOnLoopback(app, options.port);
}
