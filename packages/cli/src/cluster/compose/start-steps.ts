// What `kvorum compose up` shows while it works: one line for each step, and on a terminal the engine's latest line below it.
import { type ComposeStart, startContainers } from "@kvorum/launchers";
import type { CliContext } from "../../frame/cli-context.ts";
import { COMPOSE_START } from "../../limits.ts";

/** Compose prints these after the build. With another implementation, the first step lasts until it ends. */
const RESOURCE_EVENT = /^\s*(?:Network|Volume|Container) /;

export function showStep({ progress, stderr }: CliContext, text: string): void {
  progress.clear();
  stderr.write(`${text}\n`);
}

/** Prints the engine's output if it fails, or at once with `verbose`. */
export async function startWithSteps(
  context: CliContext,
  start: ComposeStart,
  { verbose, signal }: { readonly verbose: boolean; readonly signal: AbortSignal },
): Promise<void> {
  const held: string[] = [];
  let isBuilding = true;
  const onLine = (line: string): void => {
    if (isBuilding && RESOURCE_EVENT.test(line)) {
      isBuilding = false;
      showStep(context, `starting the containers of the Compose project ${start.project}`);
    }
    if (verbose) {
      context.stderr.write(`${line}\n`);
      return;
    }
    if (held.push(line) > COMPOSE_START.outputLinesMax) {
      held.shift();
    }
    if (context.stderr.isTty && line.trim() !== "") {
      context.progress.show(`  ${line.trim().replace(/\s+/g, " ")}`);
    }
  };
  showStep(context, "building the image, which takes a minute or two the first time");
  try {
    await startContainers(start, signal, onLine);
  } catch (error) {
    if (!signal.aborted && held.length > 0) {
      showStep(context, held.join("\n"));
    }
    throw error;
  }
}
