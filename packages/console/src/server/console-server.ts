// The console of a running cluster: one director for all pages that are open. It looks at the cluster while there is one, and asks
// nothing of it otherwise.
import { randomBytes } from "node:crypto";
import { type Cluster, LiveCluster } from "@kvorum/cluster";
import type { ProfileSource } from "@kvorum/profile";
import type { Hono } from "hono";
import { bearerAuth } from "hono/bearer-auth";
import { bodyLimit } from "hono/body-limit";
import { DataBrowser } from "../data/data-browser.ts";
import { Director } from "../director/director.ts";
import type { News } from "../news/news.ts";
import { addDataRoutes, addProfileRoutes } from "./api-routes.ts";
import { Audience } from "./audience.ts";
import { TOKEN_BYTES, WISH_BYTES_MAX } from "./limits.ts";
import { listenOnLoopback } from "./loopback-server.ts";
import { NewsHistory } from "./news-history.ts";
import { addPage, createGuardedApp, type PageOptions } from "./page-app.ts";
import { Watch } from "./watch.ts";
import { actFromWish } from "./wish-schema.ts";

export interface ConsoleOptions extends PageOptions {
  /** Owned by the caller. */
  readonly cluster: Cluster;
  /** Null: the usual one, or any where that is taken. */
  readonly port: number | null;
  /** With it the console opens on the Requests view. */
  readonly profile?: ProfileSource | undefined;
}

export interface RunningConsole extends AsyncDisposable {
  /** Whoever has it may do to the cluster what they like. */
  readonly url: string;
  /** To be told of a scenario that the command itself runs on the cluster. */
  readonly scenarios: Pick<Director["scenarios"], "begin" | "progress" | "end" | "fail">;
}

/** @throws KvorumError port_busy — the port that was asked for is taken */
export async function startConsole(options: ConsoleOptions): Promise<RunningConsole> {
  const { cluster, port } = options;
  const history = new NewsHistory();
  const director = new Director({
    cluster,
    onNews: (news) => {
      history.add(news);
      audience.tell([timeOf(director), ...news]);
    },
  });
  const watch = new Watch((signal) => director.run(signal));
  const audience = new Audience((pages) => watch.setWanted(pages > 0));
  const token = randomBytes(TOKEN_BYTES).toString("base64url");
  const app = createGuardedApp();
  app.use("/api/*", bearerAuth({ token }));
  app.get("/api/news", (context) => {
    const world: News = { kind: "world", world: { mode: cluster.mode, topology: cluster.topology, seed: null } };
    context.header("content-type", "text/event-stream");
    return context.body(audience.admit([world, timeOf(director), ...history.news]));
  });
  addWishes(app, director);
  addProfileRoutes(app, options.profile);
  // The Data view connects to the nodes itself, so it needs real ones.
  const data = cluster instanceof LiveCluster ? new DataBrowser(cluster) : null;
  if (data !== null) {
    addDataRoutes(app, data);
  }
  addPage(app, "live.html", options);
  const server = await listenOnLoopback(app, port);
  return {
    // What stands behind the # is sent to nobody, and is in no log.
    url: `${server.url}/#${token}`,
    scenarios: director.scenarios,
    [Symbol.asyncDispose]: async () => {
      await watch.end();
      audience.dismiss();
      await server[Symbol.asyncDispose]();
      await data?.[Symbol.asyncDispose]();
    },
  };
}

function addWishes(app: Hono, director: Director): void {
  app.post("/api/wishes", bodyLimit({ maxSize: WISH_BYTES_MAX }), async (context) => {
    director.act(actFromWish(await context.req.text()));
    return context.body(null, 202);
  });
}

/** Nobody can stop it, and it has no end yet. */
function timeOf({ nowMs }: Director): News {
  return { kind: "time", time: { atMs: nowMs, endMs: nowMs, speed: 1, isOurs: false, traceHash: null } };
}
