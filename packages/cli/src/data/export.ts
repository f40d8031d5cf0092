// kvorum export: the records of a database as lines of JSON, or as a SQLite file of Deno KV.
import { sep } from "node:path";
import {
  type ExportPosition,
  exportRecords,
  exportToDeno,
  formatEnd,
  formatHeader,
  type RecordsHeader,
  resumeExport,
} from "@kvorum/backup";
import { counted, KvorumError } from "@kvorum/base";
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
import { Option } from "commander";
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
import { embeddedOption, type StoreOptions, withStoreOrCluster } from "./embedded-store.ts";

type ExportOptions = ClientOptions &
  StoreOptions &
  OutputOptions &
  ConsistencyOptions & { readonly prefix?: string; readonly resume?: boolean; readonly toDeno?: string };

export function createExportCommand(context: CliContext): CliCommand {
  const command = new CliCommand("export")
    .description("stream every record as a line of typed JSON, or write a file that Deno KV opens")
    .argument("[file]", "output file; - for standard output; a name ending in .gz is compressed", STDOUT_PATH)
    .addOption(
      new Option("--to-deno <file>", "create a SQLite file for Deno.openKv(path) and denokv instead").conflicts(
        "resume",
      ),
    )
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
      "kvorum export --to-deno kv.sqlite3",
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
  const { toDeno, signal } = options;
  const path = resolveOutputPath(context.directory, toDeno ?? file);
  if (toDeno === undefined) {
    assertTarget({ file, path }, options);
  } else {
    assertDenoTarget({ file: toDeno, path }, file);
  }
  const consistency = batchConsistencyFrom(options);
  const header: RecordsHeader = {
    database: options.database ?? "",
    prefix: options.prefix === undefined ? null : parseKeyText(options.prefix),
  };
  return await withStoreOrCluster(context, { ...options, mayCreate: false }, async (submitter) => {
    const read = { ...header, submitter, consistency, timeoutMs: options.timeout, after: null };
    if (toDeno !== undefined) {
      const onProgress = (records: number): void => showTransfer(context, "exported", records);
      return reportDenoFile(toDeno, await exportToDeno(path, { ...read, signal, onProgress }));
    }
    const position = options.resume === true ? await resumeExport(resumedPathOf(path), header) : null;
    const target = openOutputFile(path, position === null ? "w" : "a", { isPrivate: true });
    if (position?.isWhole === true) {
      await target.close();
      return report(context, { file, path }, { records: position.records, isWhole: true, isResumable: false });
    }
    const batches = exportRecords({ ...read, after: position?.after ?? null });
    const done = await writeLines(context, { target, batches, header, position, signal });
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

/** @throws KvorumError invalid_argument — a second output, or one that SQLite cannot write */
function assertDenoTarget({ file, path }: TargetName, argument: string): void {
  if (argument !== STDOUT_PATH) {
    throw new KvorumError("invalid_argument", `one output at a time: found ${argument} and --to-deno ${file}`);
  }
  if (path === STDOUT_PATH || isCompressedPath(path) || path.endsWith(sep)) {
    throw new KvorumError("invalid_argument", `--to-deno writes an uncompressed regular file, found ${file}`);
  }
}

/** @param records null if it was interrupted */
function reportDenoFile(file: string, records: number | null): CommandReport {
  if (records === null) {
    return { document: { ok: false, file, records: 0 }, text: `interrupted: ${file} was not created\n`, exitCode: 1 };
  }
  const text = `${counted(records, "record")} exported, with their expiry times and without queue messages\n`;
  return { document: { ok: true, file, records }, text };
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
    : `interrupted after ${count}${isResumable ? "; continue with --resume" : ""}\n`;
  if (path === STDOUT_PATH) {
    context.stderr.write(context.errorPaint.faint(text));
  }
  return {
    document: { ok: isWhole, file, records },
    text: path === STDOUT_PATH ? "" : text,
    exitCode: isWhole ? 0 : 1,
  };
}
