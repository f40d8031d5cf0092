// Projects, by the command that runs them.
//
// - `npm test`: `unit` beside the code; `integration` under test/, on simulated clusters or a single process.
// - `npm run test:long`: `slow`, the command line, clients and security against real nodes, and slow unit tests; `simulation`, seeds, mutants and
//   scenarios; `long`, slow tests with the built command, every command of the documentation among them; `chaos`, real processes
//   under faults; `distance`, real connections compared with the emulated WAN (`npm run test:distance` runs it alone).
// - `npm run test:browser`: `browser` looks at pages in a real one.
// - `npm run test:package`: `package` installs kvorum into empty projects, as its users do.
// - `npm run test:windows`: `windows` runs the packed package on Windows' Node under Wine.
// - `npm run test:docker`: `docker` needs real containers.
// - `npm run test:hosts`: `hosts` runs seven datacenters in network namespaces, with TLS and real delays.
// - `npm run test:kubernetes`: `kubernetes` checks the manifests.
import { join } from "node:path";
import { defineConfig } from "vitest/config";
import { SummaryReporter } from "./test/reporter.ts";

/** For CPU-bound tests, allowing for two workers and other load on a shared machine. */
const unitTestTimeoutMs = 30_000;
const processTestTimeoutMs = 120_000;
/** For tests that are CPU-bound for minutes on two cores: a busy machine takes several times as long. */
const simulationTestTimeoutMs = 900_000;
const longTestTimeoutMs = 300_000;
const containerTestTimeoutMs = 300_000;

// Type stripping and compilation take half of a process's startup, so all processes that tests start share a cache.
process.env.NODE_COMPILE_CACHE ??= join(import.meta.dirname, "node_modules", ".cache", "kvorum", "compiled");

/** In the published package `kvorum` resolves to built files; here it resolves to the sources. */
const resolve = {
  alias: [
    { find: /^kvorum$/, replacement: join(import.meta.dirname, "packages", "kvorum", "src", "index.ts") },
    { find: /^kvorum\/(.+)$/, replacement: join(import.meta.dirname, "packages", "kvorum", "src", "$1.ts") },
  ],
};

const QUICK_INTEGRATION = ["test/{replica,faults,deno-types}/**/*.test.ts", "test/open-kv.test.ts"];

/** Tests beside the code that take ten seconds or more. */
const SLOW_UNIT = [
  "packages/simulator/src/run/run.test.ts",
  "packages/scenario/src/run/{run-scenario,consistency-check}.test.ts",
  "packages/console/src/playground/playback.test.ts",
  "packages/bench/src/process/child-process.test.ts",
  "packages/embedded/src/drop-in.test.ts",
  "packages/storage/src/crash.test.ts",
];

export default defineConfig({
  test: {
    maxWorkers: 2,
    // Import CommonJS libraries as Node does.
    deps: { interopDefault: false },
    reporters: ["default", new SummaryReporter()],
    projects: [
      {
        resolve,
        test: {
          name: "unit",
          include: ["packages/*/src/**/*.test.ts", "test/tidy/**/*.test.ts", "test/mutants/**/*.test.ts"],
          exclude: SLOW_UNIT,
          // Loading the same modules again for each of 300 files took two fifths of the time.
          isolate: false,
          setupFiles: ["test/support/restore-globals.ts", "test/support/fixed-seed.ts"],
          testTimeout: unitTestTimeoutMs,
        },
      },
      {
        // CPU-bound processes that run alongside those of `long`.
        resolve,
        test: { name: "simulation", include: ["test/simulation/**/*.test.ts"], testTimeout: simulationTestTimeoutMs },
      },
      {
        resolve,
        test: {
          name: "integration",
          include: QUICK_INTEGRATION,
          isolate: false,
          setupFiles: ["test/support/restore-globals.ts", "test/support/fixed-seed.ts"],
          testTimeout: processTestTimeoutMs,
          hookTimeout: processTestTimeoutMs,
        },
      },
      {
        resolve,
        test: {
          name: "slow",
          include: ["test/**/*.test.ts", ...SLOW_UNIT],
          exclude: [
            ...QUICK_INTEGRATION,
            "test/{tidy,mutants,docker,simulation,chaos,long,distance,browser,package,hosts,kubernetes,windows}/**",
          ],
          isolate: false,
          setupFiles: ["test/support/restore-globals.ts", "test/support/fixed-seed.ts"],
          // One file more at a time: clusters mostly wait for their elections and leases.
          sequence: { groupOrder: 1 },
          maxWorkers: 3,
          testTimeout: processTestTimeoutMs,
          hookTimeout: processTestTimeoutMs,
        },
      },
      {
        test: {
          name: "chaos",
          include: ["test/chaos/**/*.test.ts"],
          fileParallelism: false,
          // Run alone, because they measure write outages.
          sequence: { groupOrder: 2 },
          testTimeout: processTestTimeoutMs,
          hookTimeout: processTestTimeoutMs,
        },
      },
      {
        resolve,
        test: {
          name: "long",
          include: ["test/long/**/*.test.ts"],
          globalSetup: "test/support/build-kvorum.ts",
          env: { KVORUM_PROGRAM: join(import.meta.dirname, "packages", "kvorum", "dist", "kvorum.js") },
          testTimeout: longTestTimeoutMs,
          hookTimeout: processTestTimeoutMs,
        },
      },
      {
        test: {
          name: "distance",
          include: ["test/distance/**/*.test.ts"],
          // Runs alone, because it compares timings.
          sequence: { groupOrder: 3 },
          testTimeout: longTestTimeoutMs,
          hookTimeout: processTestTimeoutMs,
        },
      },
      {
        test: {
          name: "hosts",
          include: ["test/hosts/**/*.test.ts"],
          globalSetup: "test/support/build-kvorum.ts",
          env: { KVORUM_PROGRAM: join(import.meta.dirname, "packages", "kvorum", "dist", "kvorum.js") },
          fileParallelism: false,
          testTimeout: longTestTimeoutMs,
          hookTimeout: processTestTimeoutMs,
        },
      },
      {
        test: {
          name: "kubernetes",
          include: ["test/kubernetes/**/*.test.ts"],
          fileParallelism: false,
          testTimeout: containerTestTimeoutMs,
          hookTimeout: containerTestTimeoutMs,
        },
      },
      {
        test: {
          name: "browser",
          include: ["test/browser/**/*.test.ts"],
          testTimeout: processTestTimeoutMs,
          hookTimeout: processTestTimeoutMs,
        },
      },
      {
        test: {
          name: "package",
          include: ["test/package/**/*.test.ts"],
          // Each file builds the package.
          fileParallelism: false,
          testTimeout: longTestTimeoutMs,
        },
      },
      {
        test: {
          name: "windows",
          include: ["test/windows/**/*.test.ts"],
          testTimeout: simulationTestTimeoutMs,
          hookTimeout: simulationTestTimeoutMs,
        },
      },
      {
        resolve,
        test: {
          name: "docker",
          include: ["test/docker/**/*.test.ts"],
          globalSetup: "test/docker/support/build-image.ts",
          fileParallelism: false,
          testTimeout: containerTestTimeoutMs,
          hookTimeout: containerTestTimeoutMs,
        },
      },
    ],
  },
});
