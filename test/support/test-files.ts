// Which test files `npm test` runs.

export const QUICK_OUTSIDE_PACKAGES = ["test/*/{routing,replica,faults,tidy,mutants}/**/*.test.ts"];

// test/README.md says which files belong in `npm test`. Another stays out by naming its project: `heavy` if it computes, and `slow` if it
// waits for processes or disks. A result that depends on real time needs `slow`: .ci/run gives `heavy` only spare CPU time.
// `heavy` runs the sources and needs no build. A simulation that starts the command belongs in test/AREA/simulated.
export const HEAVY_FILES = "{packages,test}/**/*.heavy.test.ts";
export const SLOW_PROCESSES = "packages/**/*.slow.test.ts";

export const QUICK_FILES = {
  include: ["packages/**/src/**/*.test.ts", ...QUICK_OUTSIDE_PACKAGES],
  exclude: ["**/node_modules", HEAVY_FILES, SLOW_PROCESSES],
};
