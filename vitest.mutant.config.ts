// Runs the test file of the mutant that KVORUM_MUTANT names. Node loads the modules, through register.ts: Vite would cache a
// transformed module by its file, and serve one mutant's source to the next.
import { defineConfig } from "vitest/config";
import { mustFindMutant } from "./test/replication/mutants/mutants.ts";

const { killedBy } = mustFindMutant(process.env.KVORUM_MUTANT ?? "");

export default defineConfig({
  test: {
    include: "test" in killedBy ? [killedBy.test] : [],
    experimental: { viteModuleRunner: false, nodeLoader: false },
    execArgv: ["--import", import.meta.resolve("./test/replication/mutants/register.ts")],
    setupFiles: ["test/support/restore-globals.ts", "test/support/fixed-seed.ts"],
    // A timeout on a busy machine must not count as a kill.
    testTimeout: 0,
    bail: 1,
  },
});
