// kvorum doctor: checks this machine and leftovers of earlier clusters, or diagnoses a running cluster.
import { hasComposeCluster, mustFindCluster } from "@kvorum/cluster";
import { clusterFindings, examineCluster, type Finding } from "@kvorum/cluster/doctor";
import type { Command } from "commander";
import { DOCTOR_CHECKS, tlsFileFindings } from "../doctor/checks.ts";
import type { CliContext } from "../frame/cli-context.ts";
import { type CommandReport, type OutputOptions, runCommand } from "../frame/run-command.ts";
import { CliCommand } from "../input/options.ts";
import type { Paint } from "../output/paint.ts";
import { VERSION } from "../version.ts";

interface DoctorOptions extends OutputOptions {
  readonly cluster?: string;
}

export function createDoctorCommand(context: CliContext): Command {
  return new CliCommand("doctor")
    .description("check this machine's requirements, and look for orphaned clusters")
    .option("--cluster <file>", "check a cluster instead: a JSON cluster file, a directory, or `compose`")
    .sharedOptions("json")
    .examples("kvorum doctor", "kvorum doctor --json", "kvorum doctor --cluster ours.json")
    .action((options: DoctorOptions) => runCommand(context, options, () => doctor(context, options)));
}

async function doctor(context: CliContext, { cluster }: DoctorOptions): Promise<CommandReport> {
  const findings = cluster === undefined ? await checkMachine(context) : await checkCluster(context, cluster);
  const ok = findings.every(({ verdict }) => verdict !== "bad");
  return {
    document: { ok, checks: findings },
    text: findings.map((finding) => formatFinding(finding, context.paint)).join(""),
    exitCode: ok ? 0 : 1,
  };
}

async function checkMachine(context: CliContext): Promise<readonly Finding[]> {
  const findings: Finding[] = [];
  for (const check of DOCTOR_CHECKS) {
    findings.push(await check(context));
  }
  if (hasComposeCluster(context.directory)) {
    const remedy = "to check it: kvorum doctor --cluster compose";
    findings.push({ name: "Compose cluster", verdict: "warning", detail: "found here, and not checked", remedy });
  }
  return [...findings, ...(await tlsFileFindings(context.directory, process.env))];
}

async function checkCluster({ directory }: CliContext, named: string): Promise<readonly Finding[]> {
  return clusterFindings(await examineCluster(mustFindCluster(directory, named), { named, version: VERSION }));
}

function formatFinding({ name, verdict, detail, remedy }: Finding, paint: Paint): string {
  const marks = { good: paint.good("✓"), warning: paint.warning("!"), bad: paint.bad("✗") };
  const advice = remedy === null ? "" : `\n  ${paint.faint(remedy)}`;
  return `${marks[verdict]} ${name}: ${detail}${advice}\n`;
}
