// Runs the application's cases while a test advances the clock.
import { createCluster, routeOpenKv } from "kvorum/testing";

const cluster = await createCluster("local");
routeOpenKv(cluster, { virtualTime: true });
const { observe } = await import("./app.mjs");
await Promise.all([observe(), cluster.advance(60_000)]);
process.exit();
