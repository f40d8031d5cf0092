// kvorum restore: creates a new cluster from a backup or an archive, without starting it.

import type { PreparedCluster, Restored } from "@kvorum/backup/restore";
import { KvorumError, shellWord } from "@kvorum/base";
import { loadTopology, TOPOLOGY_DEFAULT } from "@kvorum/cluster";
import { type ClusterRecord, mustFindCluster } from "@kvorum/launchers";
import { tuneGarbageCollector } from "@kvorum/runtime";
import { type Command, Option } from "commander";
import { resolveStorePath } from "../data/embedded-store.ts";
import type { CliContext } from "../frame/cli-context.ts";
import type { Interruption } from "../frame/interruption.ts";
import { type CommandReport, type OutputOptions, runInterruptible } from "../frame/run-command.ts";
import { CliCommand, seedOption } from "../input/options.ts";

export interface RestoreOptions extends OutputOptions {
  readonly data: string;
  readonly topology: string;
  readonly seed: number;
  readonly cluster?: string;
  readonly embedded?: boolean;
  readonly to?: string;
  readonly history?: string;
}

export function createRestoreCommand(context: CliContext): Command {
  return new CliCommand("restore")
    .description("restore a backup or an archive into a new cluster, which you then start with `kvorum up --data`")
    .argument(
      "<file>",
      "a backup file, compressed or not; - for standard input; or an archive: s3://BUCKET/PREFIX or a directory",
    )
    .option(
      "--to <point>",
      'the last commit to restore from an archive: "10 minutes ago", "2026-01-31 14:05 UTC" or a versionstamp (default: the newest)',
    )
    .option(
      "--history <name>",
      "which cluster history of an archive (not a file), if several could be meant; see `kvorum archive list`",
    )
    .addOption(new Option("--data <dir>", "an empty directory for the data of all datacenters").makeOptionMandatory())
    .option(
      "--topology <file or name>",
      "topology of the new cluster, which may differ from the original",
      TOPOLOGY_DEFAULT,
    )
    .addOption(
      new Option("--cluster <file>", "a JSON cluster file: create a data directory for each of its hosts").conflicts(
        "topology",
      ),
    )
    .addOption(
      new Option("--embedded", "create an embedded store in --data instead of a cluster").conflicts([
        "topology",
        "cluster",
      ]),
    )
    .addOption(seedOption().default(1))
    .sharedOptions("json")
    .examples(
      "kvorum restore monday.backup --data ./restored && kvorum up --data ./restored",
      'kvorum restore s3://bucket/prefix --to "10 minutes ago" --data ./restored',
      "kvorum up --restore monday.backup --data ./restored",
    )
    .action((file: string, options: RestoreOptions) => runRestore(context, file, options));
}

async function runRestore(context: CliContext, file: string, options: RestoreOptions): Promise<void> {
  await runInterruptible(context, options, async (interruption) => {
    if (options.embedded === true) {
      return await restoreStore(context, {
        ...options,
        file,
        dataDirectory: options.data,
        signal: interruption.signal,
      });
    }
    const prepared = await restoreBackup(context, { ...options, file, interruption });
    return report(prepared, options);
  });
}

async function restoreStore(
  context: CliContext,
  options: {
    readonly history?: string;
    readonly file: string;
    readonly to?: string;
    readonly dataDirectory: string;
    readonly signal: AbortSignal;
  },
): Promise<CommandReport> {
  const { prepareRestoredStore, openSource } = await import("@kvorum/backup/restore");
  tuneGarbageCollector();
  const { directory } = context;
  const store = resolveStorePath(directory, options.dataDirectory);
  const restored = await prepareRestoredStore({
    ...options,
    open: (target) =>
      openSource({ ...options, startDirectory: directory, onProgress: replayProgress(context) }, target),
    startDirectory: directory,
    onProgress: () => {},
  });
  return {
    document: { ok: true, store, ...documentOf(restored) },
    text: describe(restored, `the embedded store ${store}`),
  };
}

/** Prepares the directory from the backup, showing progress. @throws as prepareRestoredCluster */
export async function restoreBackup(
  context: CliContext,
  options: Omit<RestoreOptions, "json"> & { readonly file: string; readonly interruption: Interruption },
): Promise<PreparedCluster> {
  // Storage is loaded on demand, so that other commands start faster.
  const { prepareRestoredCluster, openSource } = await import("@kvorum/backup/restore");
  tuneGarbageCollector();
  const { progress } = context;
  try {
    return await prepareRestoredCluster({
      open: (target) =>
        openSource(
          {
            ...options,
            startDirectory: context.directory,
            signal: options.interruption.signal,
            onProgress: replayProgress(context),
          },
          target,
        ),
      startDirectory: context.directory,
      dataDirectory: options.data,
      topology: loadTopology(context.directory, options.topology),
      seed: options.seed,
      hosts: options.cluster === undefined ? undefined : mustFindHosts(context, options.cluster),
      signal: options.interruption.signal,
      onProgress: (datacenter) =>
        progress.show(datacenter === null ? "checking the backup" : `preparing ${datacenter}`, null),
    });
  } finally {
    progress.clear();
  }
}

/** A terminal is redrawn for every percent, and a log gets a line for every ten. */
function replayProgress({ stderr, progress }: CliContext): (step: "base" | "log", fraction: number) => void {
  let shown = "";
  return (step, fraction) => {
    const message = step === "base" ? "reading the base" : "replaying the log";
    const line = `${message}: ${stderr.isTty ? Math.floor(fraction * 100) : Math.floor(fraction * 10) * 10}%`;
    if (line !== shown) {
      shown = line;
      progress.show(stderr.isTty ? message : line, fraction);
    }
  };
}

function mustFindHosts({ directory }: CliContext, named: string): ClusterRecord {
  const record = mustFindCluster(directory, named);
  if (record.site.kind !== "hosts") {
    throw new KvorumError(
      "invalid_argument",
      `restore takes a JSON cluster file as --cluster, and ${named} is not one`,
    );
  }
  return record;
}

function report({ record, backup }: PreparedCluster, { topology, data }: RestoreOptions): CommandReport {
  const named = topology === TOPOLOGY_DEFAULT ? "" : ` --topology ${shellWord(topology)}`;
  const next =
    record.site.kind === "hosts"
      ? `stop all datacenters, put ${data}/DATACENTER/data in place of each one's data directory unless it is there already, and only then start them`
      : `start it with: kvorum up --data ${shellWord(data)}${named}`;
  const { archives } = backup.header;
  const reminders = archives.map(
    (destination) =>
      `the original was archived to ${destination}, and doctor fails until this cluster is too: start kvorum archive run for it, or run kvorum archive retire ${shellWord(destination)}\n`,
  );
  return {
    document: {
      ok: true,
      cluster: record.directory,
      archives,
      ...documentOf(backup),
    },
    text: `${describe(backup, `${record.datacenters.length} datacenters`)}${next}\n${reminders.join("")}`,
  };
}

function documentOf({ header, point }: Restored): object {
  const { cluster, datacenter, versionstamp, rows, epoch, index } = header;
  return { backup: { cluster, datacenter, versionstamp, rows, epoch, index }, ...(point && { point }) };
}

function describe({ header: { rows, datacenter, versionstamp }, point }: Restored, place: string): string {
  const lines = [`${rows} rows of ${point?.history ?? datacenter} at versionstamp ${versionstamp}, in ${place}`];
  if (point !== undefined) {
    const digest = point.isDigestVerified
      ? "the state's digest matches the cluster's"
      : "the archive has no digest near it, so only checksums were verified";
    lines.push(
      `its last commit is of ${point.time}; ${digest}`,
      ...point.skippedBases.map((reason) => `an earlier base was used, because ${reason}`),
      ...(point.isBranch ? ["it is on a branch that a forced failover discarded"] : []),
      ...(point.divergence === null ? [] : [`warning: ${point.divergence}`]),
      ...(point.isAmbiguous
        ? ["the cluster's clock went back and passed that time again: this is the first time"]
        : []),
    );
  }
  return `${lines.join("\n")}\n`;
}
