// Runs on Deno before kvorum's other modules are loaded, so it imports no package.
import process from "node:process";

/**
 * Makes the named export `Worker` of node:worker_threads follow the host's later replacements of the class. Deno fixes it at the first
 * import, and no module hook can redirect a static import of that module. A later call has no effect.
 */
export async function forwardWorkerExport(): Promise<void> {
  const threads = process.getBuiltinModule("node:worker_threads");
  const { Worker } = threads;
  const construct = (_: unknown, values: unknown[], subclass: () => void): object =>
    Reflect.construct(threads.Worker, values, subclass);
  Reflect.set(threads, "Worker", new Proxy(Worker, { construct }));
  // Deno would load a literal specifier together with this module.
  await import(["node", "worker_threads"].join(":"));
  Reflect.set(threads, "Worker", Worker);
}
