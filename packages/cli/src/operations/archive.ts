// kvorum archive: continuous backup to S3 or a directory.
import { resolve } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import {
  Archiver,
  type ArchiverEvent,
  connectNodes,
  describePoint,
  listArchive,
  openStore,
  retireArchive,
  verifyArchive,
} from "@kvorum/backup";
import { counted, findDurationMs, formatExactMs } from "@kvorum/base";
import type { ClusterClock } from "@kvorum/cluster";
import { mustFindCluster } from "@kvorum/launchers";
import { InvalidArgumentError, Option } from "commander";
import type { CliContext } from "../frame/cli-context.ts";
import { type CommandReport, type OutputOptions, runInterruptible, writeReport } from "../frame/run-command.ts";
import { CliCommand } from "../input/options.ts";

/** The shortest `--retention`, in ms. It keeps bases several seconds apart. */
const ARCHIVE_RETENTION_MS_MIN = 60_000;

import { formatTable } from "../output/table.ts";

interface ClusterOptions extends OutputOptions {
  readonly cluster?: string;
}

interface RunOptions extends ClusterOptions {
  readonly retention?: number;
}

type Work<Options> = (
  context: CliContext,
  location: string,
  options: Options & { readonly signal: AbortSignal },
) => Promise<CommandReport | null>;

const CLOCK: ClusterClock = {
  nowMs: () => performance.now(),
  wallMs: () => Date.now(),
  sleepUntil: (atMs, signal) =>
    delay(Math.max(0, atMs - performance.now()), undefined, { signal }).catch(() => undefined),
};

export function createArchiveCommand(context: CliContext): CliCommand {
  const subcommand = <Options extends OutputOptions>(
    name: string,
    description: string,
    work: Work<Options>,
  ): CliCommand =>
    new CliCommand(name)
      .description(description)
      .argument("<archive>", "s3://BUCKET/PREFIX, with the standard AWS variables; or a directory")
      .sharedOptions("json")
      .examples(`kvorum archive ${name} s3://bucket/prefix`, `kvorum archive ${name} ./archive`)
      .action((location: string, options: Options) =>
        runInterruptible(context, options, ({ signal }) => work(context, location, { ...options, signal })),
      );
  return new CliCommand("archive")
    .description("back up continuously, so that `kvorum restore --to` can return to any point in time")
    .examples("kvorum archive run s3://bucket/prefix", "kvorum archive list s3://bucket/prefix")
    .addCommand(
      subcommand("run", "archive every commit until stopped; resumes where the archive ends", run)
        .addOption(
          new Option(
            "--retention <duration>",
            "how far back a restore can go, such as 12h or 30d (default: as recorded in the archive, or 7d)",
          ).argParser(retentionMs),
        )
        .sharedOptions("cluster"),
    )
    .addCommand(subcommand("list", "show an archive's restorable ranges, as times and versionstamps", list))
    .addCommand(subcommand("verify", "read an archive's objects, and list any missing or damaged ones", verify))
    .addCommand(
      subcommand(
        "retire",
        "tell the cluster to stop monitoring an archive that you no longer write to; deletes nothing",
        retire,
      ).sharedOptions("cluster"),
    );
}

/** A plain number is refused: taken for milliseconds, `30` would remove the archive. */
function retentionMs(text: string): number {
  const durationMs = findDurationMs(text);
  if (durationMs === undefined || durationMs < ARCHIVE_RETENTION_MS_MIN) {
    throw new InvalidArgumentError("expected a minute or more, with its unit, such as 12h or 30d.");
  }
  // The archive records it as an integer.
  return Math.min(Math.round(durationMs), Number.MAX_SAFE_INTEGER);
}

const run: Work<RunOptions> = async (context, location, { signal, ...options }) => {
  // The connections outlast the signal, so that the archiver can store the last commits.
  using opened = new DisposableStack();
  const closed = opened.adopt(new AbortController(), (controller) => controller.abort()).signal;
  const store = await openStore(context.directory, location, closed);
  const nodes = connectNodes(mustFindCluster(context.directory, options.cluster), closed);
  const onEvent = (event: ArchiverEvent): void => {
    const time = new Date().toISOString();
    writeReport(context, options, { document: { time, ...event }, text: `${time} ${describeEvent(event)}\n` });
  };
  const problem = await new Archiver({
    nodes,
    store,
    clock: CLOCK,
    retentionMs: options.retention,
    signal,
    onEvent,
  }).run();
  if (problem === null) {
    return null;
  }
  const time = new Date().toISOString();
  const message = `stopped, and the archive may lack the last commits: ${problem}`;
  return { document: { time, kind: "failed", message }, text: `${time} ${message}\n`, exitCode: 1 };
};

function describeEvent(event: ArchiverEvent): string {
  switch (event.kind) {
    case "following":
      return `archiving ${event.history} in epoch ${event.epoch}, after index ${event.index}`;
    case "retention":
      return `the retention is ${formatExactMs(event.retentionMs)}${event.warning && `; warning: ${event.warning}`}`;
    case "gap":
      return `gap: the cluster no longer has the entries ${event.firstIndex} to ${event.lastIndex}; taking a new base`;
    case "base":
      return `base at ${describePoint(event)}`;
    case "removed":
      return `removed ${counted(event.objects, "object")} past the retention period`;
    case "lost":
      return `warning: ${event.message}`;
    case "failed":
      return `retrying: ${event.message}`;
  }
}

const list: Work<OutputOptions> = async ({ paint, directory }, location, { signal }) => {
  const { ranges, histories } = await listArchive(await openStore(directory, location, signal));
  const columns = ["from", "", "to", "", "history", ""].map((title) => ({ title, align: "left" as const }));
  const rows = ranges.map(({ from, to, history, isBranch }) => [
    from.time,
    from.versionstamp,
    to.time,
    to.versionstamp,
    history,
    isBranch ? "discarded branch" : "",
  ]);
  const notes = histories.flatMap(({ history, description, retentionMs, warnings }) => [
    `${history}: ${description}; retention ${retentionMs === null ? "not recorded" : formatExactMs(retentionMs)}`,
    ...warnings.map((warning) => `warning: ${warning}`),
  ]);
  return {
    document: { ranges, histories },
    text: `${formatTable(columns, rows, paint)}\n${notes.join("\n")}\n`,
  };
};

const retire: Work<ClusterOptions> = async ({ directory }, location, { cluster }) => {
  const names = [location.replace(/\/+$/, ""), resolve(directory, location)];
  const { destination, unreached } = await retireArchive(mustFindCluster(directory, cluster), names);
  const ok = unreached.length === 0;
  const rest = ok
    ? "; its objects remain. If its archiver is still running, stop it and run this again"
    : `, except on ${unreached.join(", ")}: run this again when all datacenters answer`;
  return { document: { ok, destination, unreached }, text: `retired ${destination}${rest}\n`, exitCode: ok ? 0 : 1 };
};

const verify: Work<OutputOptions> = async ({ directory }, location, { signal }) => {
  const { objects, problems } = await verifyArchive(await openStore(directory, location, signal), signal);
  const ok = problems.length === 0;
  const summary = `${counted(objects, "object")} read, ${ok ? "all intact" : counted(problems.length, "problem")}`;
  return { document: { ok, objects, problems }, text: `${[...problems, summary].join("\n")}\n`, exitCode: ok ? 0 : 1 };
};
