// kvorum doctor: checks this machine and the clusters of this directory, or only a named cluster.
import { KvorumError } from "@kvorum/base";
import { clusterFindings, examineCluster, type Finding } from "@kvorum/doctor";
import {
  type ClusterRecord,
  COMPOSE_CLUSTER,
  findStartedClusters,
  hasComposeCluster,
  mustFindCluster,
} from "@kvorum/launchers";
import type { Command } from "commander";
import type { CliContext } from "../frame/cli-context.ts";
import { type CommandReport, type OutputOptions, runCommand } from "../frame/run-command.ts";
import { CliCommand } from "../input/options.ts";
import type { Paint } from "../output/paint.ts";
import { VERSION } from "../version.ts";
import { DOCTOR_CHECKS, deletedNodeFindings, tlsFileFindings } from "./doctor/checks.ts";

interface DoctorOptions extends OutputOptions {
  readonly cluster?: string;
}

interface CheckedCluster {
  /** Its value for --cluster. */
  readonly cluster: string;
  readonly findings: readonly Finding[];
}

export function createDoctorCommand(context: CliContext): Command {
  return new CliCommand("doctor")
    .description("check this machine and this directory's clusters, and look for orphaned clusters")
    .option("--cluster <file>", "check only this cluster: a JSON cluster file, a directory, or `compose`")
    .sharedOptions("json")
    .examples("kvorum doctor", "kvorum doctor --json", "kvorum doctor --cluster ours.json")
    .action((options: DoctorOptions) => runCommand(context, options, () => doctor(context, options)));
}

async function doctor(context: CliContext, { cluster }: DoctorOptions): Promise<CommandReport> {
  const { directory, paint } = context;
  const findings =
    cluster === undefined
      ? await checkMachine(context)
      : await checkCluster(mustFindCluster(directory, cluster), cluster);
  const clusters = cluster === undefined ? await checkOwnClusters(directory) : [];
  const checks = [
    ...findings,
    ...clusters.flatMap(({ cluster, findings }) => findings.map((it) => ({ ...it, cluster }))),
  ];
  const ok = checks.every(({ verdict }) => verdict !== "bad");
  const format = (some: readonly Finding[]): string => some.map((finding) => formatFinding(finding, paint)).join("");
  return {
    document: { ok, checks },
    text: [format(findings), ...clusters.map((it) => `cluster ${it.cluster}\n${format(it.findings)}`)].join("\n"),
    exitCode: ok ? 0 : 1,
  };
}

async function checkMachine(context: CliContext): Promise<readonly Finding[]> {
  const findings: Finding[] = [];
  for (const check of DOCTOR_CHECKS) {
    findings.push(await check(context));
  }
  return [
    ...findings,
    ...deletedNodeFindings(context.directory),
    ...(await tlsFileFindings(context.directory, process.env)),
  ];
}

/** The remedies name their cluster, since a directory may have several. */
async function checkOwnClusters(directory: string): Promise<readonly CheckedCluster[]> {
  const names = findStartedClusters(directory).map((record) => record.directory);
  const checked: CheckedCluster[] = [];
  for (const cluster of hasComposeCluster(directory) ? [...names, COMPOSE_CLUSTER] : names) {
    try {
      checked.push({ cluster, findings: await checkCluster(mustFindCluster(directory, cluster), cluster) });
    } catch (error) {
      const { message: detail, remedy } = KvorumError.from(error);
      checked.push({ cluster, findings: [{ name: "reachability", verdict: "bad", detail, remedy }] });
    }
  }
  return checked;
}

async function checkCluster(record: ClusterRecord, named: string): Promise<readonly Finding[]> {
  return clusterFindings(await examineCluster(record, { named, version: VERSION }));
}

function formatFinding({ name, verdict, detail, remedy }: Finding, paint: Paint): string {
  const marks = { good: paint.good("✓"), warning: paint.warning("!"), bad: paint.bad("✗") };
  const advice = remedy === null ? "" : `\n  ${paint.faint(remedy.replaceAll("\n", "\n  "))}`;
  return `${marks[verdict]} ${name}: ${detail}${advice}\n`;
}
