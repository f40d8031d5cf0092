// An application's view: one SDK client of a real cluster, in its own process, with many independent concurrent
// callers. The client batches their requests and discovers the leader.
import { openKv } from "@kvorum/sdk";
import { runStoreProgram } from "./store-program.ts";

await runStoreProgram(await openKv(process.argv[2]));
