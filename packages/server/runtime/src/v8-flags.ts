// Settings of V8 for kvorum's own processes, never for an application's.

/** V8's flags change between its versions, and it prints an error for one that it does not know. */
const MEASURED_NODE_MAJOR = 26;

const COLLECTOR_FLAGS = [
  // With a small heap and many short-lived buffers, V8 would run several full collections per second.
  "--external-memory-accounted-in-global-limit",
  // A minor collection is too short to gain from threads that wait for a core.
  "--no-parallel-scavenge",
];

/**
 * Trades memory under load for throughput. Call it after loading: a changed flag makes V8 reject its code caches.
 * @param heapGrowthPercent by how much the heap may grow between two full collections
 */
export function tuneGarbageCollector(heapGrowthPercent = 200): void {
  setFlags([...COLLECTOR_FLAGS, `--heap-growing-percent=${heapGrowthPercent}`]);
}

/**
 * Switches the optimizing compilers. Code that is already optimized stays so. It sets their filters, because a flag that enables a
 * compiler crashes a process that was started with --jitless.
 */
export function setOptimizing(isOn: boolean): void {
  const filter = isOn ? "*" : "~";
  setFlags([`--maglev-filter=${filter}`, `--turbo-filter=${filter}`]);
}

function setFlags(flags: readonly string[]): void {
  const { node, deno, bun } = process.versions;
  if (Number.parseInt(node, 10) === MEASURED_NODE_MAJOR && deno === undefined && bun === undefined) {
    for (const flag of flags) {
      process.getBuiltinModule("node:v8").setFlagsFromString(flag);
    }
  }
}
