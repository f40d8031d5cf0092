// Runs tests against the mutant that KVORUM_MUTANT names. Vitest loads sources itself, so the hook in register.ts does not see them.
import { join } from "node:path";
import { defineConfig } from "vitest/config";
import { mutate } from "./mutant.ts";
import { mustFindMutant } from "./mutants.ts";

const mutant = mustFindMutant(process.env.KVORUM_MUTANT ?? "");

export default defineConfig({
  root: join(import.meta.dirname, "..", ".."),
  plugins: [{ name: "mutant", enforce: "pre", transform: (source, path) => mutate(mutant, { path, source }) }],
  test: {
    include: "test" in mutant.killedBy ? [mutant.killedBy.test] : [],
    deps: { interopDefault: false },
    setupFiles: ["test/support/put-back.ts", "test/support/fixed-draws.ts"],
    // A timeout on a busy machine must not count as a kill.
    testTimeout: 0,
    bail: 1,
  },
});
