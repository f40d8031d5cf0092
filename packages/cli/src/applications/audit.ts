// kvorum audit start | stop | report: which of an application's eventual reads were stale, and their call sites.

import { ClusterConnections, mustFindCluster } from "@kvorum/launchers";
import { AUDIT_PREFIX_PARTS_MAX } from "@kvorum/protocol";
import { Option } from "commander";
import type { CliContext } from "../frame/cli-context.ts";
import { type CommandReport, type OutputOptions, runCommand, runInterruptible } from "../frame/run-command.ts";
import { durationMsBetween } from "../input/duration-argument.ts";
import { CliCommand, examplesText, integerBetween } from "../input/options.ts";
import { AUDIT_MIN_AGE_MS_MAX, AUDIT_PREFIX_PARTS_DEFAULT } from "../limits.ts";

interface AuditOptions extends OutputOptions {
  readonly cluster?: string;
}

interface ReportOptions extends AuditOptions {
  readonly minAge: number;
  readonly failOn?: "stale" | "violations";
}

export function createAuditCommand(context: CliContext): CliCommand {
  const audit = new CliCommand("audit").description("find the stale eventual reads of an application").addHelpText(
    "after",
    `${examplesText("kvorum audit start", "KVORUM_AUDIT=1 node app.ts", "kvorum audit report", "kvorum audit stop")}
Only reads made while the audit runs are counted. With KVORUM_AUDIT=1 or openKv(…, { audit: true }), an SDK client also reports
the call site of each read and the session guarantees that it violated. For KV Connect clients, the datacenters record their own
responses; DENO_KV_ACCESS_TOKEN=TOKEN~NAME groups all connections of a program as one client called NAME.
`,
  );
  for (const command of [createStartCommand(context), createStopCommand(context), createReportCommand(context)]) {
    audit.addCommand(command.sharedOptions("cluster", "json"));
  }
  return audit;
}

function createStartCommand(context: CliContext): CliCommand {
  return new CliCommand("start")
    .description("start recording eventual reads at every datacenter; if an audit is running, discard its results")
    .addOption(
      new Option("--prefix-parts <number>", "number of key parts by which reads are grouped")
        .default(AUDIT_PREFIX_PARTS_DEFAULT)
        .argParser(integerBetween(0, AUDIT_PREFIX_PARTS_MAX)),
    )
    .examples("kvorum audit start", "kvorum audit start --prefix-parts 2")
    .action((options: AuditOptions & { readonly prefixParts: number }) =>
      runCommand(context, options, () => start(context, options)),
    );
}

function createStopCommand(context: CliContext): CliCommand {
  return new CliCommand("stop")
    .description("stop recording; the results remain available")
    .examples("kvorum audit stop")
    .action((options: AuditOptions) => runCommand(context, options, () => stop(context, options)));
}

function createReportCommand(context: CliContext): CliCommand {
  return new CliCommand("report")
    .description("show stale reads and their age, grouped by key prefix, region and call site, and list the worst ones")
    .addOption(
      new Option("--min-age <duration>", "show only groups with a read at least this stale")
        .default(0)
        .argParser(durationMsBetween(0, AUDIT_MIN_AGE_MS_MAX)),
    )
    .addOption(
      new Option(
        "--fail-on <finding>",
        "exit with 1 if such a read occurred, or if any or all reads were not checked",
      ).choices(["stale", "violations"] satisfies Finding[]),
    )
    .examples("kvorum audit report --min-age 50ms", "kvorum audit report --fail-on violations")
    .action((options: ReportOptions) =>
      runInterruptible(context, options, ({ signal }) => report(context, options, signal)),
    );
}

type Finding = NonNullable<ReportOptions["failOn"]>;

async function start(
  context: CliContext,
  options: AuditOptions & { readonly prefixParts: number },
): Promise<CommandReport> {
  using connections = new ClusterConnections(mustFindCluster(context.directory, options.cluster));
  const { startAudit } = await import("./audit/cluster-audit.ts");
  const { wasRunning, silent } = await startAudit(connections, options);
  const begins = wasRunning ? "the audit is running; the previous one was discarded" : "the audit is running";
  return {
    document: { ok: silent.length === 0, wasRunning, silent },
    text: `${begins}: use the application, with KVORUM_AUDIT=1 where it uses the SDK, then kvorum audit report\n${silentText(silent)}`,
    exitCode: silent.length === 0 ? 0 : 1,
  };
}

async function stop(context: CliContext, options: AuditOptions): Promise<CommandReport> {
  using connections = new ClusterConnections(mustFindCluster(context.directory, options.cluster));
  const { stopAudit } = await import("./audit/cluster-audit.ts");
  const { wasRunning, silent } = await stopAudit(connections);
  const ends = wasRunning ? "the audit has ended" : "the audit had already ended";
  return {
    document: { ok: silent.length === 0, wasRunning, silent },
    text: `${ends}: kvorum audit report\n${silentText(silent)}`,
    exitCode: silent.length === 0 ? 0 : 1,
  };
}

async function report(context: CliContext, options: ReportOptions, signal: AbortSignal): Promise<CommandReport> {
  using connections = new ClusterConnections(mustFindCluster(context.directory, options.cluster));
  // Loads the histogram library on demand.
  const { reportAudit } = await import("./audit/report-audit.ts");
  return await reportAudit(connections, { ...options, paint: context.paint, progress: context.progress, signal });
}

function silentText(silent: readonly string[]): string {
  return silent.map((datacenter) => `${datacenter} does not answer and was skipped\n`).join("");
}
