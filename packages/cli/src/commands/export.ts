// kvorum export: the records of a database as lines of JSON.
import {
  type ExportPosition,
  exportRecords,
  formatEnd,
  formatHeader,
  type RecordsHeader,
  resumeExport,
} from "@kvorum/backup";
import { counted, KvorumError, shellWord } from "@kvorum/base";
import { tuneGarbageCollector } from "@kvorum/runtime";
import {
  findStats,
  isCompressedPath,
  type OutputFile,
  openOutputFile,
  resolveOutputPath,
  resumedPathOf,
  STDOUT_PATH,
  writeChunk,
} from "@kvorum/runtime/files";
import { parseKeyText } from "@kvorum/sdk/value-text";
import { embeddedOption, type StoreOptions, withStoreOrCluster } from "../data/embedded-store.ts";
import type { CliContext } from "../frame/cli-context.ts";
import type { ClientOptions } from "../frame/client.ts";
import { type CommandReport, type OutputOptions, runInterruptible } from "../frame/run-command.ts";
import { showTransfer } from "../frame/transfer-progress.ts";
import {
  addBatchConsistencyOptions,
  batchConsistencyFrom,
  type ConsistencyOptions,
} from "../input/consistency-options.ts";
import { CliCommand } from "../input/options.ts";

type ExportOptions = ClientOptions &
  StoreOptions &
  OutputOptions &
  ConsistencyOptions & { readonly prefix?: string; readonly resume?: boolean };

export function createExportCommand(context: CliContext): CliCommand {
  const command = new CliCommand("export")
    .description("stream every record as a line of typed JSON")
    .argument("[file]", "output file; - for standard output; a name ending in .gz is compressed", STDOUT_PATH)
    .option("--prefix <key>", "export only keys with this prefix")
    .option("--resume", "continue an interrupted export of this file")
    .sharedOptions("database", "region");
  return addBatchConsistencyOptions(command)
    .sharedOptions("transferTimeout", "cluster")
    .addOption(embeddedOption())
    .sharedOptions("json")
    .examples(
      "kvorum export all.ndjson",
      `kvorum export --prefix '["user"]' --region asia-southeast1 --consistency eventual users.ndjson.gz`,
      "kvorum export all.ndjson --embedded ./data",
      "kvorum export all.ndjson --resume",
    )
    .action((file: string, options: ExportOptions) => runExport(context, file, options));
}

async function runExport(context: CliContext, file: string, options: ExportOptions): Promise<void> {
  tuneGarbageCollector();
  await runInterruptible(context, { ...options, printsErrorIfInterrupted: true }, ({ signal }) =>
    exportTo(context, file, { ...options, signal }),
  );
}

async function exportTo(
  context: CliContext,
  file: string,
  options: ExportOptions & { readonly signal: AbortSignal },
): Promise<CommandReport | null> {
  const path = resolveOutputPath(context.directory, file);
  assertTarget({ file, path }, options);
  const consistency = batchConsistencyFrom(options);
  const header: RecordsHeader = {
    database: options.database ?? "",
    prefix: options.prefix === undefined ? null : parseKeyText(options.prefix),
  };
  return await withStoreOrCluster(context, { ...options, mayCreate: false }, async (submitter) => {
    const position = options.resume === true ? await resumeExport(resumedPathOf(path), header) : null;
    const target = openOutputFile(path, position === null ? "w" : "a", { isPrivate: true });
    if (position?.isWhole === true) {
      await target.close();
      return report(context, { file, path }, { records: position.records, isWhole: true, isResumable: false });
    }
    const read = { ...header, submitter, consistency, timeoutMs: options.timeout, after: position?.after ?? null };
    const batches = exportRecords(read);
    const done = await writeLines(context, { target, batches, header, position, signal: options.signal });
    return report(context, { file, path }, done);
  });
}

interface TargetName {
  /** As the user wrote it. */
  readonly file: string;
  readonly path: string;
}

/**
 * @throws KvorumError invalid_argument — only an uncompressed file can be resumed; --json and the records cannot share
 * stdout
 */
function assertTarget({ file, path }: TargetName, { json, resume }: ExportOptions): void {
  if (path === STDOUT_PATH && (json === true || resume === true)) {
    throw new KvorumError("invalid_argument", `${json === true ? "--json" : "--resume"} needs a file to export to`);
  }
  if (resume === true && isCompressedPath(path)) {
    throw new KvorumError("invalid_argument", `a compressed export cannot be resumed: export ${file} without --resume`);
  }
  if (resume === true && findStats(resumedPathOf(path))?.isFile() !== true) {
    throw new KvorumError("invalid_argument", `nothing to resume: there is no ${file}, or it is not a regular file`);
  }
}

interface Writing {
  readonly target: OutputFile;
  readonly batches: AsyncIterable<readonly string[]>;
  readonly header: RecordsHeader;
  readonly position: ExportPosition | null;
  readonly signal: AbortSignal;
}

interface Exported {
  readonly records: number;
  readonly isWhole: boolean;
  readonly isResumable: boolean;
}

/** Writes whole lines, each batch after the previous one has drained, so a slow reader applies backpressure. */
async function writeLines(context: CliContext, writing: Writing): Promise<Exported> {
  const { target, batches, header, position, signal } = writing;
  const isResumable = target.seekableFd !== null;
  let records = position?.records ?? 0;
  try {
    await writeChunk(target, position === null ? formatHeader(header) : "", signal);
    for await (const lines of batches) {
      await writeChunk(target, lines.join(""), signal);
      records += lines.length;
      showTransfer(context, "exported", records);
      if (signal.aborted) {
        return { records, isWhole: false, isResumable };
      }
    }
    await writeChunk(target, formatEnd(records), signal);
    await target.close();
    return { records, isWhole: true, isResumable };
  } finally {
    context.progress.clear();
    await target.abort({ keepPartial: isResumable && records > 0 });
  }
}

/** If the records go to stdout, the summary goes to stderr. */
function report(
  context: CliContext,
  { file, path }: TargetName,
  { records, isWhole, isResumable }: Exported,
): CommandReport | null {
  const count = counted(records, "record");
  const text = isWhole
    ? `${count} exported\n`
    : `interrupted after ${count}${isResumable ? `; continue with: kvorum export ${shellWord(file)} --resume` : ""}\n`;
  if (path === STDOUT_PATH) {
    context.stderr.write(context.errorPaint.faint(text));
  }
  return {
    document: { ok: isWhole, file, records },
    text: path === STDOUT_PATH ? "" : text,
    exitCode: isWhole ? 0 : 1,
  };
}
