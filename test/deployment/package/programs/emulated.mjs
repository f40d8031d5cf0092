// A whole cluster on virtual time: Singapore reads before the write arrives.
import { createCluster } from "kvorum/testing";

const cluster = await createCluster("deploy");
await cluster.client("us-east4").set(["price"], 12);
const singapore = cluster.client("asia-southeast1");
const before = await singapore.get(["price"], { consistency: "eventual" });
await cluster.caughtUp();
const after = await singapore.get(["price"], { consistency: "eventual" });
console.log(before.value, after.value);
await cluster[Symbol.asyncDispose]();
