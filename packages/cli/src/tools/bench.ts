// kvorum bench: benchmarks kvorum on this machine, against another store or the machine's baseline in the same run.
import { counted, KvorumError, mustExist } from "@kvorum/base";
import type { BenchReport, GrowthBenchOptions } from "@kvorum/bench";
import type { ClusterRecord } from "@kvorum/launchers";
import type { Column } from "@kvorum/report/table";
import { type OutputFile, openOutputFile, resolveOutputPath } from "@kvorum/runtime/files";
import { Argument, type Command, InvalidArgumentError } from "commander";
import type { CliContext } from "../frame/cli-context.ts";
import { type CommandReport, type OutputOptions, runInterruptible } from "../frame/run-command.ts";
import { CliCommand, integerBetween } from "../input/options.ts";
import { BENCH_RECORDS_MAX, DAY_MS } from "../limits.ts";
import { formatTable } from "../output/table.ts";

const PARTS = ["cluster", "features", "growth", "tls", "import"] as const;
type Part = (typeof PARTS)[number];

/** How long each takes, and with --quick. */
const MINUTES: Readonly<Record<Part, readonly [full: number, quick: number]>> = {
  cluster: [6, 1],
  features: [6, 3],
  growth: [4, 2],
  tls: [3, 1],
  import: [2, 1],
};

/** The options that apply to some parts only. */
const PART_OPTIONS = [
  { key: "chart", flag: "--chart", parts: ["growth"] },
  { key: "large", flag: "--large", parts: ["growth"] },
  { key: "goClient", flag: "--go-client", parts: ["cluster"] },
  { key: "records", flag: "--records", parts: ["import"] },
  { key: "only", flag: "--only", parts: ["features"] },
] as const;

interface MeasureOptions extends GrowthBenchOptions {
  readonly goClient: boolean;
  readonly recordCounts: readonly number[];
  readonly only: RegExp;
}

interface BenchCommandOptions extends OutputOptions {
  readonly quick?: boolean;
  readonly chart?: string;
  readonly large?: boolean;
  readonly goClient?: boolean;
  readonly records?: readonly number[];
  readonly only?: RegExp;
}

export function createBenchCommand(context: CliContext): Command {
  return new CliCommand("bench")
    .description("benchmark kvorum without the emulated WAN; compare with etcd, Deno or BullMQ if installed")
    .addArgument(
      new Argument(
        "[part]",
        "what to measure: cluster (throughput and latency of three datacenters), features (the CPU time of each feature " +
          "through each interface; needs Linux), growth (how costs grow with size), tls (the cost of TLS), " +
          "or import (from a KV Connect URL, compared with a file)",
      )
        .choices(PARTS)
        .default("cluster"),
    )
    .option("--quick", "use shorter measurement windows; results are less precise")
    .option("--chart <file>", "growth: write the charts to an HTML file")
    .option("--large", "growth: also measure ten million keys, which takes several minutes and 3 GB of disk")
    .option("--go-client", "cluster: also measure etcd with its own Go client; needs Go")
    .option(
      "--only <pattern>",
      "features: measure only the rows whose name matches this regular expression",
      parsePattern,
    )
    .option(
      "--records <count>",
      "import: the number of records; repeat it for a growth curve (default: 1000000, with --quick 100000)",
      (text: string, counts: readonly number[] = []) => [...counts, integerBetween(1, BENCH_RECORDS_MAX)(text)],
    )
    .sharedOptions("json")
    .examples(
      "kvorum bench",
      "kvorum bench features",
      "kvorum bench features --only embedded",
      "kvorum bench growth --chart growth.html",
      "kvorum bench import --records 20000 --records 200000",
      "kvorum bench --quick --json",
    )
    .action((part: Part, options: BenchCommandOptions) => runBenchCommand(context, part, options));
}

function parsePattern(text: string): RegExp {
  try {
    return new RegExp(text);
  } catch (error) {
    throw new InvalidArgumentError(KvorumError.from(error).message);
  }
}

async function runBenchCommand(context: CliContext, part: Part, options: BenchCommandOptions): Promise<void> {
  await runInterruptible(context, options, async (interruption) => {
    const {
      quick = false,
      large = false,
      goClient = false,
      records: recordCounts = [],
      only = /(?:)/,
      chart,
    } = options;
    const misplaced = PART_OPTIONS.find(
      (option) => !option.parts.some((it) => it === part) && options[option.key] !== undefined,
    );
    if (misplaced !== undefined) {
      throw new KvorumError(
        "invalid_argument",
        `${misplaced.flag} is for \`kvorum bench ${misplaced.parts.join("` or `kvorum bench ")}\``,
      );
    }
    const chartFile = chart === undefined ? null : openOutputFile(resolveOutputPath(context.directory, chart), "w");
    if (options.only === undefined) {
      context.stderr.write(`this takes about ${counted(MINUTES[part][quick ? 1 : 0], "minute")}\n`);
    }
    const report = await measure(
      part,
      { quick, large, goClient, recordCounts, only, interruption, onProgress: context.progress.show },
      chartFile,
    ).finally(() => chartFile?.abort());
    return describe(context, report);
  });
}

async function measure(part: Part, options: MeasureOptions, chartFile: OutputFile | null): Promise<BenchReport> {
  const bench = await import("@kvorum/bench");
  const cliProgram = mustExist(process.argv[1], "the path of this program");
  switch (part) {
    case "cluster":
      return await bench.runBench(options);
    case "features":
      return await bench.runFeaturesBench({ ...options, cliProgram });
    case "tls":
      return await bench.runTlsBench({ ...options, writeCertificates });
    case "import":
      return await bench.runImportBench({ ...options, cliProgram });
    case "growth": {
      const curves = await bench.runGrowthBench(options);
      chartFile?.stream.write(bench.growthPage(curves));
      await chartFile?.close();
      return bench.growthReport(curves);
    }
  }
}

async function writeCertificates(directory: string, { id, datacenters }: ClusterRecord): Promise<void> {
  const { writeSecrets } = await import("../operations/cert/write-secrets.ts");
  const names = datacenters.map(({ datacenter }) => datacenter);
  await writeSecrets({
    directory,
    cluster: id,
    datacenters: names,
    hosts: [],
    expiresAt: new Date(Date.now() + DAY_MS),
  });
}

function describe({ paint }: CliContext, { beside, rows, skipped }: BenchReport): CommandReport {
  const columns: readonly Column[] = [
    { title: "measured", align: "left" },
    { title: "kvorum", align: "right" },
    { title: beside, align: "right" },
    { title: "ratio", align: "right" },
  ];
  const cells = rows.map(({ name, unit, value, floor, ratio, isAboutLevel }) => [
    name,
    `${formatMetric(value)} ${unit}`,
    floor === null ? "" : `${formatMetric(floor)} ${unit}`,
    ratio === null ? "" : `${isAboutLevel ? "about level, " : ""}${ratio.toFixed(2)} ×`,
  ]);
  const legend = rows.some(({ isAboutLevel }) => isAboutLevel)
    ? "about level: the ratios of the rounds fell on both sides of 1\n"
    : "";
  const notes = legend + skipped.map((sentence) => `skipped: ${sentence}\n`).join("");
  return { document: { beside, rows, skipped }, text: `${formatTable(columns, cells, paint)}${notes}` };
}

function formatMetric(value: number): string {
  return value >= 100 ? Math.round(value).toLocaleString("en-US") : value.toFixed(2);
}
