// The Node benchmark program: the same as in Deno, on the embedded store in the given directory.
import { openKv } from "@kvorum/embedded";
import { runStoreProgram } from "../workload/store-program.ts";

await runStoreProgram(await openKv(process.argv[2]));
