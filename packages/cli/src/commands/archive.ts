// kvorum archive: continuous backup to S3 or a directory.
import { setTimeout as delay } from "node:timers/promises";
import type { ObjectStore, Point, Range } from "@kvorum/backup";
import {
  Archiver,
  type ArchiverEvent,
  connectNodes,
  describePoint,
  mustReadRanges,
  openStore,
  verifyArchive,
  versionstampOf,
} from "@kvorum/backup";
import { counted, findDurationMs } from "@kvorum/base";
import { type ClusterClock, mustFindCluster } from "@kvorum/cluster";
import { InvalidArgumentError, Option } from "commander";
import type { CliContext } from "../frame/cli-context.ts";
import { Interruption } from "../frame/interruption.ts";
import { type CommandReport, type OutputOptions, runCommand, writeReport } from "../frame/run-command.ts";
import { CliCommand } from "../input/options.ts";
import { ARCHIVE_RETENTION_MS_DEFAULT, ARCHIVE_RETENTION_MS_MIN } from "../limits.ts";
import { formatTable } from "../output/table.ts";

interface RunOptions extends OutputOptions {
  readonly cluster?: string;
  readonly retention: number;
}

type Work<Options> = (
  context: CliContext,
  store: ObjectStore,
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
      .action(async (location: string, options: Options) => {
        using interruption = new Interruption();
        const { signal } = interruption;
        await runCommand(context, { ...options, interruption }, async () =>
          work(context, await openStore(context.directory, location, signal), { ...options, signal }),
        );
      });
  return new CliCommand("archive")
    .description("back up continuously, so that `kvorum restore --to` can return to any point in time")
    .examples("kvorum archive run s3://bucket/prefix", "kvorum archive list s3://bucket/prefix")
    .addCommand(
      subcommand("run", "archive every commit until stopped; resumes where the archive ends", run)
        .addOption(
          new Option("--retention <duration>", "how far back a restore can go")
            .argParser(retentionMs)
            .default(ARCHIVE_RETENTION_MS_DEFAULT, "7d"),
        )
        .sharedOptions("cluster"),
    )
    .addCommand(subcommand("list", "show the restorable ranges, as times and versionstamps", list))
    .addCommand(subcommand("verify", "read every object, and name those that are missing or damaged", verify));
}

/** A plain number is refused: taken for milliseconds, `30` would remove the archive. */
function retentionMs(text: string): number {
  const durationMs = findDurationMs(text);
  if (durationMs === undefined || durationMs < ARCHIVE_RETENTION_MS_MIN) {
    throw new InvalidArgumentError("expected a minute or more, with its unit, such as 12h or 30d.");
  }
  return durationMs;
}

const run: Work<RunOptions> = async (context, store, { signal, ...options }) => {
  const nodes = connectNodes(mustFindCluster(context.directory, options.cluster), signal);
  const onEvent = (event: ArchiverEvent): void => {
    const time = new Date().toISOString();
    writeReport(context, options, { document: { time, ...event }, text: `${time} ${describeEvent(event)}\n` });
  };
  await new Archiver({ nodes, store, clock: CLOCK, retentionMs: options.retention, signal, onEvent }).run();
  return null;
};

function describeEvent(event: ArchiverEvent): string {
  switch (event.kind) {
    case "following":
      return `archiving ${event.history} in epoch ${event.epoch}, after index ${event.index}`;
    case "gap":
      return `gap: the cluster no longer has the entries ${event.firstIndex} to ${event.lastIndex}; taking a new base`;
    case "base":
      return `base at ${describePoint(event)}`;
    case "removed":
      return `removed ${counted(event.objects, "object")} past the retention period`;
    case "failed":
      return `retrying: ${event.message}`;
  }
}

const list: Work<OutputOptions> = async ({ paint }, store) => {
  const ranges = (await mustReadRanges(store)).map(describeRange);
  const columns = ["from", "", "to", "", "history", ""].map((title) => ({ title, align: "left" as const }));
  const rows = ranges.map(({ from, to, history, isBranch }) => [
    from.time,
    from.versionstamp,
    to.time,
    to.versionstamp,
    history,
    isBranch ? "discarded branch" : "",
  ]);
  return { document: { ranges }, text: formatTable(columns, rows, paint) };
};

type Bound = { readonly time: string; readonly versionstamp: string };

function describeRange({ history, bases: [base], pieces, to, branchIndex }: Range): {
  history: string;
  isBranch: boolean;
  from: Bound;
  to: Bound;
} {
  const boundOf = (point: Point): Bound => ({
    time: new Date(point.atMs).toISOString(),
    versionstamp: versionstampOf(point),
  });
  const fork =
    branchIndex !== null && branchIndex > base.index ? pieces.find(({ last }) => last >= branchIndex) : undefined;
  const from =
    fork === undefined ? base : { epoch: fork.segment.epoch, index: branchIndex ?? 0, atMs: fork.segment.fromMs };
  return { history: history.name, isBranch: branchIndex !== null, from: boundOf(from), to: boundOf(to) };
}

const verify: Work<OutputOptions> = async (_context, store, { signal }) => {
  const { objects, problems } = await verifyArchive(store, signal);
  const ok = problems.length === 0;
  const summary = `${counted(objects, "object")} read, ${ok ? "all intact" : counted(problems.length, "problem")}`;
  return { document: { ok, objects, problems }, text: `${[...problems, summary].join("\n")}\n`, exitCode: ok ? 0 : 1 };
};
