// `node gate.ts` only defines a scenario, and would end without output.
import { readFileSync } from "node:fs";
import { basename, relative } from "node:path";
import { isMainThread } from "node:worker_threads";
import { shellWord } from "@kvorum/base";
import { isPermitted } from "@kvorum/runtime";

/** What `kvorum run` loads from a script. Importing the file to see its exports could run it a second time. */
const SCENARIO_EXPORT = /^export\s+(?:const\s+scenario\b|\{[^}]*\bscenario\s*[,}])/m;

/** Leaves the exit code alone, since the file may do other work when it is the entry point. */
export function warnOfDirectRun(): void {
  const [, entry] = process.argv;
  if (entry !== undefined && isMainThread && exportsScenario(entry)) {
    const command = `npx kvorum run ${shellWord(relative(process.cwd(), entry))}`;
    process.stderr.write(
      `kvorum: ${basename(entry)} was started directly, which does not run its scenario\n  to run it: ${command}\n`,
    );
  }
}

function exportsScenario(path: string): boolean {
  try {
    return isPermitted({ name: "read", path }) && SCENARIO_EXPORT.test(readFileSync(path, "utf8"));
  } catch {
    return false; // With --eval, it is an ordinary argument.
  }
}
