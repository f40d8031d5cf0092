// Routes a module-level handle to an emulated cluster.
import "kvorum/testing/register";
import { createCluster, routeOpenKv } from "kvorum/testing";
import { exercise } from "./exercise.mjs";
import { kv } from "./module-level.mjs";

const cluster = await createCluster("deploy");
routeOpenKv(cluster, { region: "asia-southeast1", virtualTime: true });
await new Promise((resolve) => setTimeout(resolve, 10_000));
console.log(await exercise(kv));
await cluster.close();
