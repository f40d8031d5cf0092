// kvorum branch list | show | export | apply | certificate: inspects and recovers quarantined branches.

import { counted, EPOCH_MAX, KvorumError } from "@kvorum/base";
import { certifyLater, readSinceFork } from "@kvorum/cluster";
import { decodeCommand } from "@kvorum/kv";
import { type ClusterRecord, LiveOperator, mustFindCluster, mustFindDatacenter, withAdmin } from "@kvorum/launchers";
import type { BranchApplyProgress, SinceFork } from "@kvorum/protocol";
import { findLeader } from "@kvorum/replica";
import { resolveOutputPath, STDOUT_PATH, writeOutputFile } from "@kvorum/runtime/files";
import { Option } from "commander";
import type { CliContext } from "../frame/cli-context.ts";
import { type CommandReport, type OutputOptions, runCommand } from "../frame/run-command.ts";
import { CliCommand, integerBetween } from "../input/options.ts";
import { BRANCH_LIMIT_DEFAULT, BRANCH_LIMIT_MAX } from "../limits.ts";
import { formatTable } from "../output/table.ts";
import { certificateDocument } from "./branch/certificate-document.ts";
import { type CommandDocument, commandDocument, keyDocument } from "./branch/command-document.ts";
import { formatLost } from "./branch/failover-text.ts";
import { type FoundBranch, findBranches, mustFindBranch } from "./branch/find-branches.ts";

interface BranchOptions extends OutputOptions {
  readonly cluster?: string;
}

const EXAMPLE_ID = "epoch-0-after-1041";

export function createBranchCommand(context: CliContext): CliCommand {
  const branch = new CliCommand("branch").description("inspect and reapply writes that a forced failover quarantined");
  const commands = [
    createListCommand(context),
    createShowCommand(context),
    createExportCommand(context),
    createApplyCommand(context),
    createCertificateCommand(context),
  ];
  for (const command of commands) {
    branch.addCommand(command.sharedOptions("cluster", "json"));
  }
  return branch;
}

function createListCommand(context: CliContext): CliCommand {
  return new CliCommand("list")
    .description("list the quarantined branches of all datacenters")
    .examples("kvorum branch list")
    .action((options: BranchOptions) =>
      runCommand(context, options, async () => {
        const branches = await findBranches(mustFindCluster(context.directory, options.cluster));
        return { document: { branches }, text: formatBranches(context, branches) };
      }),
    );
}

function createShowCommand(context: CliContext): CliCommand {
  return new CliCommand("show")
    .description("show a quarantined branch's commands in log order")
    .argument("<id>", "an id from `branch list`")
    .addOption(
      new Option("--limit <number>", "maximum number of commands")
        .default(BRANCH_LIMIT_DEFAULT)
        .argParser(integerBetween(1, BRANCH_LIMIT_MAX)),
    )
    .examples(`kvorum branch show ${EXAMPLE_ID}`)
    .action((id: string, options: BranchOptions & { readonly limit: number }) =>
      runCommand(context, options, async () => {
        const record = mustFindCluster(context.directory, options.cluster);
        const branch = await mustFindBranch(record, id);
        const commands = await Array.fromAsync(take(readCommands(record, branch), options.limit));
        return { document: { branch, commands }, text: formatCommands(context, branch, commands) };
      }),
    );
}

function createExportCommand(context: CliContext): CliCommand {
  return new CliCommand("export")
    .description("export a quarantined branch as JSON, one command per line")
    .argument("<id>", "an id from `branch list`")
    .option("--out <file>", "output file (default: standard output)")
    .examples(`kvorum branch export ${EXAMPLE_ID} --out lost.ndjson`)
    .action((id: string, options: BranchOptions & { readonly out?: string }) =>
      runCommand(context, options, async () => {
        const record = mustFindCluster(context.directory, options.cluster);
        const branch = await mustFindBranch(record, id);
        if (options.out !== undefined) {
          return exportToFile(readCommands(record, branch), resolveOutputPath(context.directory, options.out));
        }
        const commands = await Array.fromAsync(readCommands(record, branch));
        return { document: { branch, commands }, text: commands.map(lineOf).join("") };
      }),
    );
}

function createApplyCommand(context: CliContext): CliCommand {
  return new CliCommand("apply")
    .description("reapply a quarantined branch's writes in order, unless they conflict with a write since the fork")
    .argument("<id>", "an id from `branch list`")
    .examples(`kvorum branch apply ${EXAMPLE_ID}`)
    .action((id: string, options: BranchOptions) =>
      runCommand(context, options, async () => apply(context, mustFindCluster(context.directory, options.cluster), id)),
    );
}

async function apply(context: CliContext, record: ClusterRecord, id: string): Promise<CommandReport> {
  const branch = await mustFindBranch(record, id);
  const sinceFork = await readLeadersLog(record, branch);
  // By their text, since several writes may have one key.
  const skippedKeys = new Map<string, object>();
  const total = await withKeeper(record, branch, async (admin) => {
    let last: BranchApplyProgress | undefined;
    for await (const progress of admin.applyBranch({ id, sinceFork })) {
      last = progress;
      for (const { database, key } of progress.skippedKeys) {
        const document = { database, key: keyDocument(key) };
        skippedKeys.set(`${database} ${JSON.stringify(document.key)}`.trim(), document);
      }
      const done =
        progress.applied + progress.checkFailed + progress.alreadyThere + progress.skipped + progress.refused;
      // An entry may hold many commands or none, so the fraction of entries is the best progress estimate.
      context.progress.show(`applying ${id}`, Math.min(1, done / (branch.lastIndex - branch.firstIndex + 1)));
    }
    return last;
  });
  const complete = total !== undefined && total.checkFailed + total.skipped + total.refused === 0;
  return {
    document: { ok: complete, id, ...total, skippedKeys: [...skippedKeys.values()] },
    text:
      total === undefined ? `${id} is empty\n` : `${formatProgress(total)}\n${formatSkipped([...skippedKeys.keys()])}`,
    exitCode: complete ? 0 : 1,
  };
}

/** @throws KvorumError no_leader */
async function readLeadersLog(record: ClusterRecord, branch: FoundBranch): Promise<SinceFork | null> {
  using operator = new LiveOperator(record);
  const leader = findLeader(await operator.awaitLeaderStatuses());
  if (leader === undefined) {
    throw new KvorumError("no_leader", `cannot apply ${branch.id}: no leader answers`, {
      remedy: "kvorum doctor shows why",
    });
  }
  const batches = await withKeeper(record, branch, (admin) => Array.fromAsync(admin.readBranch(branch.id)));
  const commands = batches.flat().map(({ command }) => decodeCommand(command));
  return await readSinceFork(
    (fromIndex) => operator.readLog(leader.datacenter, fromIndex),
    branch.forkIndex,
    commands.flatMap((command) => (command.kind === "write" ? [command.write] : [])),
  );
}

/** Asks the datacenter that has the longest copy. */
function withKeeper<T>(
  record: ClusterRecord,
  { id, datacenters }: FoundBranch,
  exchange: Parameters<typeof withAdmin<T>>[1],
): Promise<T> {
  return withAdmin(mustFindDatacenter(record, datacenters[0] ?? id), exchange);
}

async function* readCommands(record: ClusterRecord, branch: FoundBranch): AsyncGenerator<CommandDocument> {
  const batches = await withKeeper(record, branch, (admin) => Array.fromAsync(admin.readBranch(branch.id)));
  for (const command of batches.flat()) {
    yield commandDocument(command, branch);
  }
}

async function* take<T>(items: AsyncIterable<T>, limit: number): AsyncGenerator<T> {
  let taken = 0;
  for await (const item of items) {
    yield item;
    taken += 1;
    if (taken === limit) {
      return;
    }
  }
}

async function exportToFile(commands: AsyncIterable<CommandDocument>, file: string): Promise<CommandReport> {
  let count = 0;
  const lines = async function* (): AsyncGenerator<string> {
    for await (const command of commands) {
      count += 1;
      yield lineOf(command);
    }
  };
  await writeOutputFile(file, lines(), { isPrivate: true });
  return {
    document: { ok: true, file, commands: count },
    text: file === STDOUT_PATH ? "" : `${count} commands in ${file}\n`,
  };
}

function lineOf(command: CommandDocument): string {
  return `${JSON.stringify(command)}\n`;
}

function formatBranches({ paint }: CliContext, branches: readonly FoundBranch[]): string {
  if (branches.length === 0) {
    return "no running datacenter has a branch\n";
  }
  return formatTable(
    [
      { title: "branch", align: "left" },
      { title: "epoch", align: "right" },
      { title: "entries", align: "left" },
      { title: "committed to", align: "right" },
      { title: "bytes", align: "right" },
      { title: "since", align: "left" },
      { title: "kept by", align: "left" },
    ],
    branches.map((branch) => [
      branch.id,
      `${branch.epoch}`,
      `${branch.firstIndex}..${branch.lastIndex}${gapOf(branch)}`,
      `${branch.commitIndex}`,
      `${branch.bytes}`,
      new Date(branch.quarantinedAtMs).toISOString(),
      branch.datacenters.join(", "),
    ]),
    paint,
  );
}

function gapOf({ forkIndex, firstIndex }: FoundBranch): string {
  return firstIndex === forkIndex + 1 ? "" : ` (${forkIndex + 1}..${firstIndex - 1} had been compacted)`;
}

function formatCommands({ paint }: CliContext, branch: FoundBranch, commands: readonly CommandDocument[]): string {
  const lines = commands.map(({ kind, database, versionstamp, committed, mutations, checks, enqueues }) => {
    const parts = [...mutations, ...enqueues.map((enqueue) => ({ enqueue }))].map((part) => JSON.stringify(part));
    const what = [...(database === "" ? [] : [database]), ...(kind === "write" ? parts : [kind])].join(" ");
    const given = checks.length === 0 ? "" : ` given ${checks.length} checks`;
    return `${paint.faint(versionstamp)} ${committed ? "committed" : paint.warning("possibly uncommitted")}${given}  ${what}\n`;
  });
  const count = counted(commands.length, "command");
  return `${lines.join("")}${paint.faint(`${count} · kept by ${branch.datacenters.join(", ")}`)}\n`;
}

function formatProgress({
  applied,
  checkFailed,
  alreadyThere,
  skipped,
  refused,
  refusal,
}: BranchApplyProgress): string {
  const refusals = refusal === null ? "" : ` (the last: ${refusal})`;
  return `applied ${applied} · check failed ${checkFailed} · already there ${alreadyThere} · skipped ${skipped} · refused ${refused}${refusals}`;
}

function formatSkipped(keys: readonly string[]): string {
  const lines = keys.map((key) => `  ${key}\n`).join("");
  return (
    lines &&
    `these keys keep their values, since their commit would replace a write after the fork; kvorum branch export has the branch's:\n${lines}`
  );
}

interface CertificateOptions extends OutputOptions {
  readonly cluster?: string;
  readonly epoch?: number;
}

/** kvorum branch certificate: what a forced failover lost, queried from the old voters once they are back. */
function createCertificateCommand(context: CliContext): CliCommand {
  return new CliCommand("certificate")
    .description("list the writes that a forced failover lost, by asking the former voters that are reachable")
    .argument("<voters...>", "all voters of the ended epoch, including those that are still down")
    .addOption(
      new Option("--epoch <number>", "the ended epoch (default: the most recent)").argParser(
        integerBetween(0, EPOCH_MAX),
      ),
    )
    .examples("kvorum branch certificate us-east4-a us-east4-b us-east4-c")
    .action((names: readonly string[], options: CertificateOptions) =>
      runCommand(context, options, async () => {
        const record = mustFindCluster(context.directory, options.cluster);
        const voters = [...new Set(names)].map((name) => mustFindDatacenter(record, name).datacenter);
        using operator = new LiveOperator(record);
        await operator.mustGetStatuses();
        const { epoch, forkIndex, lost } = await certifyLater(operator, { epoch: options.epoch, voters });
        return {
          document: { epoch, forkIndex, voters, certificate: certificateDocument(lost) },
          text: [`epoch ${epoch} ended after entry ${forkIndex}`, ...formatLost(lost), ""].join("\n"),
        };
      }),
    );
}
