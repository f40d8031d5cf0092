// Loads the rest of the package on demand, so that a YAML scenario runs without the code that hosts a script.
import type { ScriptsPort } from "@kvorum/scenario/internals";

let loaded: typeof import("./scripts.ts") | undefined;

export async function importScripts(): Promise<ScriptsPort> {
  loaded ??= await import("./scripts.ts");
  return loaded.SCRIPTS;
}

/** Whether a script has loaded a package, whose state a later run in this thread would inherit. */
export function hasLoadedPackages(): boolean {
  return loaded?.hasLoadedPackages() ?? false;
}
