// kvorum bench: benchmarks kvorum on this machine, against another store or the machine's baseline in the same run.
import { KvorumError } from "@kvorum/base";
import type { BenchReport, GrowthBenchOptions } from "@kvorum/bench";
import { Argument, Command } from "commander";
import type { CliContext } from "../frame/cli-context.ts";
import { Interruption } from "../frame/interruption.ts";
import { type CommandReport, type OutputOptions, runCommand } from "../frame/run-command.ts";
import { examplesText, jsonOption } from "../input/options.ts";
import { counted } from "../output/counted.ts";
import { type OutputFile, openOutputFile, resolveOutputPath } from "../output/output-file.ts";
import { createProgressLine } from "../output/progress-line.ts";
import { type Column, formatTable } from "../output/table.ts";

const PARTS = ["cluster", "kv-connect", "embedded", "growth"] as const;
type Part = (typeof PARTS)[number];

/** How long each takes, and with --quick. */
const MINUTES: Readonly<Record<Part, readonly [full: number, quick: number]>> = {
  cluster: [3, 1],
  "kv-connect": [2, 1],
  embedded: [2, 1],
  growth: [4, 2],
};

interface BenchCommandOptions extends OutputOptions {
  readonly quick?: boolean;
  readonly chart?: string;
  readonly large?: boolean;
}

export function createBenchCommand(context: CliContext): Command {
  return new Command("bench")
    .description("benchmark throughput and latency without the emulated WAN, against etcd or Deno if installed")
    .addArgument(
      new Argument(
        "[part]",
        "the SDK on three datacenters, a Deno program on one, the embedded store, or scaling with size",
      )
        .choices(PARTS)
        .default("cluster"),
    )
    .option("--quick", "use shorter measurement windows; results are less precise")
    .option("--chart <file>", "growth: write the charts to an HTML file")
    .option("--large", "growth: also measure ten million keys, which takes several minutes and 3 GB of disk")
    .addOption(jsonOption())
    .addHelpText(
      "after",
      examplesText(
        "kvorum bench",
        "kvorum bench kv-connect",
        "kvorum bench embedded",
        "kvorum bench growth --chart growth.html",
        "kvorum bench --quick --json",
      ),
    )
    .action((part: Part, options: BenchCommandOptions) => runBenchCommand(context, part, options));
}

async function runBenchCommand(context: CliContext, part: Part, options: BenchCommandOptions): Promise<void> {
  using interruption = new Interruption();
  await runCommand(context, { ...options, interruption }, async () => {
    const { quick = false, large = false, chart } = options;
    if (part !== "growth" && (large || chart !== undefined)) {
      throw new KvorumError("invalid_argument", "--chart and --large are for `kvorum bench growth`");
    }
    const chartFile = chart === undefined ? null : openOutputFile(resolveOutputPath(context.folder, chart), "w");
    context.stderr.write(`this takes about ${counted(MINUTES[part][quick ? 1 : 0], "minute")}\n`);
    const progress = createProgressLine(context.stderr, context.errorPaint);
    const onProgress = (message: string): void => progress.show(message, null);
    const report = await measure(part, { quick, large, interruption, onProgress }, chartFile).finally(() =>
      chartFile?.abort(),
    );
    progress.clear();
    return describe(context, report);
  });
}

async function measure(part: Part, options: GrowthBenchOptions, chartFile: OutputFile | null): Promise<BenchReport> {
  const bench = await import("@kvorum/bench");
  switch (part) {
    case "cluster":
      return await bench.runBench(options);
    case "kv-connect":
      return await bench.runKvConnectBench(options);
    case "embedded":
      return await bench.runEmbeddedBench(options);
    case "growth": {
      const curves = await bench.runGrowthBench(options);
      chartFile?.stream.write(bench.growthPage(curves));
      await chartFile?.close();
      return bench.growthReport(curves);
    }
  }
}

function describe({ paint }: CliContext, { beside, rows, skipped }: BenchReport): CommandReport {
  const columns: readonly Column[] = [
    { title: "measured", align: "left" },
    { title: "kvorum", align: "right" },
    { title: beside, align: "right" },
    { title: "ratio", align: "right" },
  ];
  const cells = rows.map(({ name, unit, value, floor, ratio }) => [
    name,
    `${formatMetric(value)} ${unit}`,
    floor === null ? "" : `${formatMetric(floor)} ${unit}`,
    ratio === null ? "" : `${ratio.toFixed(2)} ×`,
  ]);
  const notes = skipped.map((sentence) => `skipped: ${sentence}\n`).join("");
  return { document: { beside, rows, skipped }, text: `${formatTable(columns, cells, paint)}${notes}` };
}

function formatMetric(value: number): string {
  return value >= 100 ? Math.round(value).toLocaleString("en-US") : value.toFixed(2);
}
