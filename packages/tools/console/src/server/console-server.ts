// The console's server. All pages share one controller, which polls the cluster only while a page is connected.
import { randomBytes } from "node:crypto";
import type { Cluster } from "@kvorum/cluster";
import { LiveCluster, upCommandOf } from "@kvorum/launchers";
import type { ProfileSource } from "@kvorum/profile";
import { type ExistingClusterRun, runOnExistingCluster, TemporaryDatabases } from "@kvorum/scenario/isolation";
import type { Hono, MiddlewareHandler } from "hono";
import { bearerAuth } from "hono/bearer-auth";
import { bodyLimit } from "hono/body-limit";
import { z } from "zod";
import { ClusterController } from "../controller/cluster-controller.ts";
import { ownClusterRunner } from "../controller/own-cluster-runner.ts";
import { DataBrowser } from "../data/data-browser.ts";
import { ERROR_CODE_HEADER, HEARD_AT_HEADER } from "../protocol/api.ts";
import { HEARTBEAT_MS, SILENCE_MS_MAX } from "../protocol/limits.ts";
import { roundTripsMsOf } from "../protocol/round-trips.ts";
import type { Update } from "../protocol/update.ts";
import { userActionSchema } from "../protocol/user-action-schema.ts";
import { addDataRoutes, addProfileRoutes, addRaceRoutes, type RaceSource } from "./api-routes.ts";
import { COMMAND_BYTES_MAX, PAGE_ID_CHARACTERS_MAX, TOKEN_BYTES } from "./limits.ts";
import { loadForCluster } from "./live-scenario.ts";
import { listenOnLoopback } from "./loopback-server.ts";
import { OnDemandTask } from "./on-demand-task.ts";
import { addPage, createGuardedApp, type PageOptions } from "./page-app.ts";
import { parseBody } from "./parse-body.ts";
import { Subscribers } from "./subscribers.ts";
import { UpdateHistory } from "./update-history.ts";

export interface ConsoleOptions extends PageOptions {
  /** Owned by the caller. */
  readonly cluster: Cluster;
  /** Null: the default port, or any free port if that is in use. */
  readonly port: number | null;
  /** See listenOnLoopback. */
  readonly isInContainer?: boolean;
  /** With it the console opens on the Requests view. */
  readonly profile?: ProfileSource | undefined;
  readonly races?: RaceSource | undefined;
}

export interface RunningConsole extends AsyncDisposable {
  /** Contains the token, which gives full access to the cluster. */
  readonly url: string;
  /** For reporting a scenario that the CLI command itself runs on the cluster. */
  readonly scenarios: Pick<ClusterController["scenarios"], "begin" | "progress" | "end" | "fail">;
}

const command = z.strictObject({
  kind: z.literal("act", { error: "a running cluster accepts only actions, not playback commands" }),
  act: userActionSchema,
  pageId: z.string().max(PAGE_ID_CHARACTERS_MAX).optional(),
});

/** @throws KvorumError port_busy — the requested port is in use */
export async function startConsole(options: ConsoleOptions): Promise<RunningConsole> {
  const { cluster, port } = options;
  const history = new UpdateHistory();
  const isolation =
    cluster instanceof LiveCluster
      ? {
          // No warning if they cannot be dropped: `kvorum up` removes its cluster before it stops the console.
          databases: new TemporaryDatabases(cluster, "console", () => {}),
          scenarios: {
            load: (text: string) => loadForCluster(cluster, text),
            run: (run: ExistingClusterRun) => runOnExistingCluster(cluster, run),
          },
        }
      : undefined;
  const controller = new ClusterController({
    cluster,
    scenarios: isolation?.scenarios ?? ownClusterRunner(cluster),
    databases: isolation?.databases,
    onUpdates: (updates) => {
      history.add(updates);
      subscribers.tell([timeOf(controller), ...updates]);
    },
  });
  const task = new OnDemandTask((signal) => controller.run(signal));
  const subscribers = new Subscribers((pages) => task.setWanted(pages > 0));
  const token = randomBytes(TOKEN_BYTES).toString("base64url");
  const app = createGuardedApp();
  app.use("/api/*", bearerAuth({ token }), refuseExpired(controller));
  app.get("/api/news", (context) => {
    const { mode, topology } = cluster;
    const world: Update = {
      kind: "world",
      world: {
        mode,
        topology,
        roundTripsMs: roundTripsMsOf(topology),
        seed: null,
        ...(cluster instanceof LiveCluster && { startCommand: startCommandOf(cluster) }),
      },
    };
    context.header("content-type", "text/event-stream");
    return context.body(subscribers.admit([world, timeOf(controller), ...history.updates]));
  });
  addCommandRoute(app, controller);
  addProfileRoutes(app, options.profile);
  addRaceRoutes(app, options.races);
  // The Data view connects to the nodes itself, so it needs real ones.
  const data = cluster instanceof LiveCluster ? new DataBrowser(cluster) : null;
  if (data !== null) {
    addDataRoutes(app, data);
  }
  addPage(app, "live.html", options);
  const server = await listenOnLoopback(app, port, options);
  const heartbeat = setInterval(() => subscribers.tell([timeOf(controller)]), HEARTBEAT_MS);
  return {
    // Browsers do not send the fragment, so it appears in no log.
    url: `${server.url}/#${token}`,
    scenarios: controller.scenarios,
    [Symbol.asyncDispose]: async () => {
      await task.end();
      clearInterval(heartbeat);
      subscribers.dismiss();
      await server[Symbol.asyncDispose]();
      await controller.close();
      await isolation?.databases[Symbol.asyncDispose]();
      await data?.[Symbol.asyncDispose]();
    },
  };
}

/** The kernel accepts requests for a suspended server. By the time that it resumes, the page has reported them as failed. */
function refuseExpired(controller: ClusterController): MiddlewareHandler {
  return async (context, next) => {
    if (controller.nowMs - Number(context.req.header(HEARD_AT_HEADER) ?? Infinity) > SILENCE_MS_MAX) {
      context.header(ERROR_CODE_HEADER, "expired");
      return context.text("The request reached the console too late, and was not run. Try again.", 503);
    }
    return await next();
  };
}

function addCommandRoute(app: Hono, controller: ClusterController): void {
  app.post("/api/wishes", bodyLimit({ maxSize: COMMAND_BYTES_MAX }), async (context) => {
    const { act, pageId } = parseBody(command, await context.req.text());
    controller.act(act, pageId);
    return context.body(null, 202);
  });
}

function startCommandOf({ record }: LiveCluster): string {
  if (record.site.kind === "containers") {
    return "npx kvorum compose up";
  }
  return `npx ${upCommandOf(record, { resumesData: record.keepsData })}`;
}

/** A live clock cannot be paused and has no end. */
function timeOf({ nowMs }: ClusterController): Update {
  return { kind: "time", time: { atMs: nowMs, endMs: nowMs, speed: 1, isVirtual: false, traceHash: null } };
}
