// The tests that Stryker runs for each mutant: those of `npm test` that run.ts names, in that order.
import { matchesGlob, relative } from "node:path";
import { defineConfig } from "vitest/config";
import { BaseSequencer, type TestSpecification } from "vitest/node";
import { QUICK_TESTS } from "../../vitest.config.ts";
import { reusedWorkerPool } from "./reused-worker-pool.ts";

const patterns: string[] = JSON.parse(process.env.KVORUM_MUTATION_TESTS ?? "[]");

class GivenOrderSequencer extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rankOf = ({ moduleId }: TestSpecification): number =>
      patterns.findIndex((pattern) => matchesGlob(relative(".", moduleId), pattern));
    return files.toSorted((a, b) => rankOf(a) - rankOf(b));
  }
}

export default defineConfig({
  // Stryker overrides the option `pool`, so a plugin sets it afterwards.
  plugins: [
    {
      name: reusedWorkerPool.name,
      configureVitest: ({ project }) => {
        Object.assign(project.config, { pool: reusedWorkerPool.name, poolRunner: reusedWorkerPool });
      },
    },
  ],
  test: { ...QUICK_TESTS, include: patterns, sequence: { sequencer: GivenOrderSequencer } },
});
