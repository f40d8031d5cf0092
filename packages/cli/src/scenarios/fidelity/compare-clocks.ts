// kvorum fidelity FILE: runs a scenario on processes and on virtual time, and compares each metric to show how accurate
// the simulation is.

import { join, relative, resolve } from "node:path";
import { topologyFilesIn } from "@kvorum/cluster";
import type { Column } from "@kvorum/report/table";
import { requireOutputDirectory, writeOutputFile } from "@kvorum/runtime/files";
import { type Fidelity, verifyFidelity, writeReport } from "@kvorum/scenario";
import { loadScenarioFile, reloaded } from "@kvorum/scenario/loading";
import { importScripts } from "@kvorum/scripts";
import type { CliContext } from "../../frame/cli-context.ts";
import { type CommandReport, type OutputOptions, runInterruptible } from "../../frame/run-command.ts";
import { formatTable } from "../../output/table.ts";
import { runLive, runOnSim } from "../run/run-on-clock.ts";
import { createRunView } from "../run/run-view.ts";

export interface FidelityOptions extends OutputOptions {
  /** Absolute path of the scenario file. */
  readonly file: string;
  readonly seed?: number | undefined;
  readonly processes?: number | undefined;
  readonly out?: string | undefined;
  readonly command: string;
  /** A machine profile's file, relative to the working directory. */
  readonly machine?: string | undefined;
  /** Exit code 1 when a simulated metric is outside its tolerance. */
  readonly failOnDifference?: boolean | undefined;
}

export async function runFidelityCommand(context: CliContext, options: FidelityOptions): Promise<void> {
  await runInterruptible(context, options, async (interruption) => {
    const written = await loadScenarioFile(options.file, importScripts, "live");
    const machine = options.machine && topologyFilesIn(context.directory).readMachine(options.machine);
    const loaded = machine ? { ...written, topology: { ...written.topology, machine } } : written;
    const out = resolve(context.directory, options.out ?? `reports/${loaded.scenario.name}-fidelity`);
    requireOutputDirectory(out);
    const view = createRunView(context);
    try {
      const run = {
        loaded,
        seed: options.seed,
        processes: options.processes,
        command: options.command,
        interruption,
        onProgress: view.show,
        onMessage: view.message,
      };
      const live = await runLive(context, run, undefined);
      // Half a run has no distributions to compare.
      interruption.signal.throwIfAborted();
      view.message("the same on virtual time");
      const sim = await runOnSim({
        ...run,
        loaded: { ...(await reloaded(written, "sim")), topology: loaded.topology },
      });
      interruption.signal.throwIfAborted();
      const fidelity = verifyFidelity(live, sim);
      const { html: liveHtml } = await writeReport(live, join(out, "live"));
      const { html: simHtml } = await writeReport(sim, join(out, "sim"));
      const json = join(out, "fidelity.json");
      await writeOutputFile(json, `${JSON.stringify(fidelity, null, 2)}\n`);
      view.clear();
      return describe(context, { fidelity, files: [json, liveHtml, simHtml], busy: live.busy }, options);
    } finally {
      view.clear();
    }
  });
}

const METRIC_TITLES = ["live p50", "sim p50", "live p99", "sim p99", "mean distance", "KS"] as const;

const LEGEND = "p50 and p99 in ms; KS: 0 for identical distributions, 1 for disjoint ones";

const COLUMNS: readonly Column[] = [
  { title: "region", align: "left" },
  { title: "metric", align: "left" },
  ...METRIC_TITLES.map((title) => ({ title, align: "right" as const })),
  { title: "", align: "left" },
];

interface Compared {
  readonly fidelity: Fidelity;
  /** What was written about it. */
  readonly files: readonly string[];
  /** Of the live run. */
  readonly busy: string | undefined;
}

function describe(
  { paint, directory }: CliContext,
  { fidelity, files, busy }: Compared,
  { failOnDifference = false }: FidelityOptions,
): CommandReport {
  const { good, bad, faint } = paint;
  const digits = (value: number): string => value.toFixed(1);
  const table = formatTable(
    COLUMNS,
    fidelity.rows.map(({ region, figure, live, sim, wassersteinMs, ks, isFaithful }) => [
      region,
      figure,
      digits(live.p50),
      digits(sim.p50),
      digits(live.p99),
      digits(sim.p99),
      `${digits(wassersteinMs)} ms`,
      ks.toFixed(2),
      isFaithful ? good("faithful") : bad("off"),
    ]),
    paint,
  );
  const off = fidelity.rows.filter(({ isFaithful }) => !isFaithful).length;
  const verdict =
    off === 0
      ? "Every simulated metric is within tolerance of the measured one."
      : `${off} of ${fidelity.rows.length} simulated metrics are outside their tolerance.`;
  return {
    document: fidelity,
    text: [
      `${table}${faint(LEGEND)}\n\n${verdict}\n`,
      off === 0 || busy === undefined ? "" : `${busy}: the measurements are unreliable\n`,
      "\nreport\n",
      ...files.map((file) => `  ${relative(directory, file)}\n`),
    ].join(""),
    exitCode: failOnDifference && !fidelity.ok ? 1 : 0,
  };
}
