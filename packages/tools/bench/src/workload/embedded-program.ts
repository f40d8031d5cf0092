// The benchmark program for the embedded store in the given directory.
import { openKv } from "@kvorum/embedded";
import { runStoreProgram } from "./store-program.ts";

await runStoreProgram(await openKv(process.argv[2]));
