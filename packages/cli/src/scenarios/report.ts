// kvorum report open | show | compare: reads the saved reports of runs.
import type { CliContext } from "../frame/cli-context.ts";
import type { OutputOptions } from "../frame/run-command.ts";
import { CliCommand } from "../input/options.ts";
import type { CompareOptions } from "./report/saved-reports.ts";

// The report package is loaded on demand, so that other commands start faster.
const load = () => import("./report/saved-reports.ts");

export function createReportCommand(context: CliContext): CliCommand {
  const report = new CliCommand("report").description("open, print and compare scenario reports");
  const commands = [createOpenCommand(context), createShowCommand(context), createCompareCommand(context)];
  for (const command of commands) {
    report.addCommand(command.sharedOptions("json"));
  }
  return report;
}

function createOpenCommand(context: CliContext): CliCommand {
  return new CliCommand("open")
    .description("open report.html in a browser; without a display, print its path")
    .argument("[dir]", "a report directory (default: the newest under reports/)")
    .examples("kvorum report open", "kvorum report open reports/replication-lag")
    .action(async (directory: string | undefined, options: OutputOptions) => {
      const { runReportOpen } = await load();
      const situation = { platform: process.platform, environment: process.env };
      await runReportOpen(context, directory, { ...options, situation });
    });
}

function createShowCommand(context: CliContext): CliCommand {
  return new CliCommand("show")
    .description("print a run's full report: faults and their effects, checks, p99 latencies, recovery and workloads")
    .argument("<dir>", "a report directory, or its report.json")
    .examples("kvorum report show reports/replication-lag")
    .action(async (path: string, options: OutputOptions) => {
      const { runReportShow } = await load();
      await runReportShow(context, path, options);
    });
}

function createCompareCommand(context: CliContext): CliCommand {
  return new CliCommand("compare")
    .description("say what changed significantly between two reports, and by how much")
    .argument("<a>", "a report directory, or its report.json")
    .argument("<b>", "the report to compare it with")
    .option("--details", "also print every metric, changed or not, with its samples and statistics")
    .option("--fail-on-difference", "exit with 1 if a metric, a proportion or a verdict differs")
    .examples("kvorum report compare reports/before reports/after --fail-on-difference")
    .action(async (a: string, b: string, options: CompareOptions) => {
      const { runReportCompare } = await load();
      await runReportCompare(context, { a, b }, options);
    });
}
