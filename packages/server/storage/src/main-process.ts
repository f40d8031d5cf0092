// The thread's real `process`. In a test runner's sandbox the global one is a copy, which emits no events and ends with its test file.
import { runInThisContext } from "node:vm";

let found: NodeJS.Process | undefined;

export function mainProcess(): NodeJS.Process {
  found ??= (runInThisContext("globalThis.process") as NodeJS.Process | undefined) ?? process;
  return found;
}
