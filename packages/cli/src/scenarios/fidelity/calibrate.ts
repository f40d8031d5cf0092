// kvorum fidelity --calibrate: writes this machine's profile.

import { mkdir } from "node:fs/promises";
import { join, relative, resolve } from "node:path";
import { calibrateMachine } from "@kvorum/bench/calibration";
import { loadTopology, TOPOLOGY_DEFAULT } from "@kvorum/cluster";
import { requireOutputDirectory, writeFailure, writeOutputFile } from "@kvorum/runtime/files";
import { loadScenarioFile } from "@kvorum/scenario/loading";
import { importScripts } from "@kvorum/scripts";
import type { CliContext } from "../../frame/cli-context.ts";
import { type OutputOptions, runInterruptible } from "../../frame/run-command.ts";
import { createRunView } from "../run/run-view.ts";

interface CalibrateOptions extends OutputOptions {
  /** Absolute path of a scenario whose topology is measured. */
  readonly file: string | undefined;
  readonly out?: string | undefined;
}

export async function runCalibrateCommand(context: CliContext, options: CalibrateOptions): Promise<void> {
  await runInterruptible(context, options, async (interruption) => {
    const { directory } = context;
    const topology =
      options.file === undefined
        ? loadTopology(directory, TOPOLOGY_DEFAULT)
        : (await loadScenarioFile(options.file, importScripts)).topology;
    const out = resolve(directory, options.out ?? ".");
    requireOutputDirectory(out);
    const view = createRunView(context);
    const { machine, busy } = await calibrateMachine({ topology, interruption, onMessage: view.message }).finally(
      view.clear,
    );
    const lines = Object.entries(machine)
      .map(([name, value]) => `${name}: ${value}\n`)
      .join("");
    const file = join(out, "machine.yaml");
    await mkdir(out, { recursive: true }).catch((cause: unknown) => Promise.reject(writeFailure(out, cause)));
    await writeOutputFile(
      file,
      `# Measured by kvorum fidelity --calibrate, with all of topology ${topology.name} on one machine.\n${lines}`,
    );
    const warning = busy === undefined ? "" : `${busy}: the measurements are unreliable\n`;
    return {
      document: { file, machine, busy },
      text: `${lines}\n${warning}Name it in a topology: machine: ${relative(directory, file)}\n`,
    };
  });
}
