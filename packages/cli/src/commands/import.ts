// kvorum import: records from lines of JSON, or from a SQLite file of Deno KV, into a database.
import { createReadStream } from "node:fs";
import { resolve } from "node:path";
import type { Readable } from "node:stream";
import { assertDenoFile, importRecords } from "@kvorum/backup";
import { counted, KvorumError } from "@kvorum/base";
import { tuneGarbageCollector } from "@kvorum/runtime";
import { findStats, STDIN_PATHS } from "@kvorum/runtime/files";
import type { Command } from "commander";
import { embeddedOption, type StoreOptions, withStoreOrCluster } from "../data/embedded-store.ts";
import { denoInput, fileInput, type ImportInput, pipeInput } from "../data/import-input.ts";
import type { CliContext } from "../frame/cli-context.ts";
import type { ClientOptions } from "../frame/client.ts";
import { type CommandReport, type OutputOptions, runInterruptible } from "../frame/run-command.ts";
import { showTransfer } from "../frame/transfer-progress.ts";
import { CliCommand } from "../input/options.ts";

type ImportOptions = ClientOptions &
  StoreOptions &
  OutputOptions & { readonly resume?: boolean; readonly fromDeno?: string };

const STDIN = "-";

export function createImportCommand(context: CliContext): Command {
  return new CliCommand("import")
    .description("import a Deno KV file or the output of `kvorum export`; the import is idempotent")
    .argument("[file]", "input file; - for standard input", STDIN)
    .option("--from-deno <file>", "read a Deno KV SQLite file instead")
    .option("--resume", "continue an interrupted import of the same input")
    .sharedOptions("database", "region", "transferTimeout", "cluster")
    .addOption(embeddedOption())
    .sharedOptions("json")
    .examples(
      "kvorum import all.ndjson",
      "kvorum import all.ndjson --database copy --resume",
      "kvorum import users.ndjson.gz",
      "jq -c .users all.json | kvorum import -",
      "kvorum import --from-deno ./kv.sqlite3",
    )
    .action((file: string, options: ImportOptions) => runImport(context, file, options));
}

async function runImport(context: CliContext, file: string, options: ImportOptions): Promise<void> {
  tuneGarbageCollector();
  await runInterruptible(context, { ...options, printsErrorIfInterrupted: true }, ({ signal }) =>
    importFrom(context, file, { ...options, signal }),
  );
}

async function importFrom(
  context: CliContext,
  file: string,
  options: ImportOptions & { readonly signal: AbortSignal },
): Promise<CommandReport> {
  const { fromDeno, resume = false, signal } = options;
  const place = placeOf(context, file, options);
  if (fromDeno !== undefined && place.kind === "file") {
    await assertDenoFile(place.file);
  }
  return await withStoreOrCluster(context, { ...options, mayCreate: true }, async (submitter, id) => {
    const target = { cluster: id, database: options.database ?? "" };
    const write = { submitter, ...target, timeoutMs: options.timeout, signal };
    if (place.kind === "pipe") {
      return await run(context, pipeInput(place.name, place.open(), signal), write);
    }
    const onForgotten = (positionFile: string): void => {
      const text = `${positionFile} cannot be written: the import continues, but cannot be resumed`;
      context.stderr.write(`${context.errorPaint.warning(`kvorum: ${text}`)}\n`);
    };
    const fileImport = { file: place.file, target, resume, onForgotten };
    return fromDeno === undefined
      ? await run(context, fileInput(fileImport, signal), write)
      : await run(context, denoInput(fileImport), write);
  });
}

type Place =
  | { readonly kind: "file"; readonly file: string }
  | { readonly kind: "pipe"; readonly name: string; readonly open: () => Readable };

/** @throws KvorumError invalid_argument — no input, two of them, or one that cannot be resumed */
function placeOf(context: CliContext, file: string, { fromDeno, resume }: ImportOptions): Place {
  if (fromDeno !== undefined && file !== STDIN) {
    throw new KvorumError("invalid_argument", `one input at a time: found ${file} and --from-deno ${fromDeno}`);
  }
  const path = resolve(context.directory, fromDeno ?? file);
  const isStdin = fromDeno === undefined && (file === STDIN || STDIN_PATHS.includes(file));
  if (!isStdin && isFile(path, fromDeno ?? file)) {
    return { kind: "file", file: path };
  }
  if (fromDeno !== undefined) {
    throw new KvorumError(
      "invalid_argument",
      `--from-deno: SQLite cannot read a pipe; save ${fromDeno} to a file first`,
    );
  }
  if (resume === true) {
    throw new KvorumError("invalid_argument", "--resume needs a file to import from, found a pipe");
  }
  return isStdin
    ? { kind: "pipe", name: "standard input", open: () => process.stdin }
    : { kind: "pipe", name: file, open: () => createReadStream(path) };
}

/** @throws KvorumError invalid_argument — the path does not exist, or is a directory */
function isFile(path: string, name: string): boolean {
  const found = findStats(path);
  if (found === undefined || found.isDirectory()) {
    throw new KvorumError(
      "invalid_argument",
      found === undefined ? `there is no file ${name}` : `${name} is a directory`,
    );
  }
  return found.isFile();
}

type Write = Pick<Parameters<typeof importRecords>[1], "submitter" | "database" | "timeoutMs" | "signal">;

async function run<Position extends { readonly records: number }>(
  context: CliContext,
  input: ImportInput<Position>,
  write: Write,
): Promise<CommandReport> {
  const { memory } = input;
  let written = 0;
  try {
    await importRecords(input.records, {
      ...write,
      onWritten: async (records, position) => {
        written += records;
        showTransfer(context, "imported", position.records, input.fractionRead());
        await memory?.writer.note(memory.positionAt(position));
      },
    });
  } catch (error) {
    await memory?.writer.settle();
    throw error instanceof KvorumError && written > 0 ? withRecordsWritten(error, written) : error;
  }
  await (write.signal.aborted ? memory?.writer.settle() : memory?.writer.remove());
  return report(input, { written, isInterrupted: write.signal.aborted });
}

/** An import is not atomic, and the bare error would read as if the whole input had been rejected. */
function withRecordsWritten({ code, message, remedy, details, cause }: KvorumError, records: number): KvorumError {
  return new KvorumError(code, `${message}\n${counted(records, "record")} imported before this error`, {
    remedy,
    details: { ...details, records },
    cause,
  });
}

function report(
  { name, isCut, memory }: Pick<ImportInput<never>, "name" | "isCut" | "memory">,
  { written, isInterrupted }: { readonly written: number; readonly isInterrupted: boolean },
): CommandReport {
  const count = counted(written, "record");
  const cut = !isInterrupted && isCut();
  const resumable = memory?.writer.isKept === true ? "; continue with --resume" : "";
  const text = isInterrupted
    ? `interrupted after ${count}${resumable}\n`
    : `${count} imported${cut ? `, and ${name} ends in the middle: its export was interrupted` : ""}\n`;
  return {
    document: { ok: !isInterrupted && !cut, records: written, ...(cut ? { cut } : {}) },
    text,
    exitCode: isInterrupted || cut ? 1 : 0,
  };
}
