// kvorum import: records from lines of JSON, a SQLite file of Deno KV or a KV Connect URL into a database.
import { createReadStream } from "node:fs";
import { resolve } from "node:path";
import type { Readable } from "node:stream";
import { countDenoMessages } from "@kvorum/backup";
import { counted, KvorumError } from "@kvorum/base";
import { tuneGarbageCollector } from "@kvorum/runtime";
import { findStats, STDIN_PATHS } from "@kvorum/runtime/files";
import type { Command } from "commander";
import type { CliContext } from "../frame/cli-context.ts";
import { type CommandReport, type OutputOptions, runInterruptible } from "../frame/run-command.ts";
import { showTransfer } from "../frame/transfer-progress.ts";
import { CliCommand } from "../input/options.ts";
import { prefixExpiryOption } from "../input/prefix-expiry-option.ts";
import { embeddedOption } from "./embedded-store.ts";
import type { UrlImportOptions } from "./import/import-from-url.ts";
import { denoInput, fileInput, type ImportInput, pipeInput } from "./import/import-input.ts";
import { mustReadPosition } from "./import/import-position.ts";
import { type ImportTarget, withImportTarget } from "./import/import-target.ts";
import {
  describeOrder,
  type Finding,
  NO_FINDING,
  reportFindings,
  reportInterruption,
  warnOfLostPosition,
  writeInput,
} from "./import/write-input.ts";

type ImportOptions = Omit<UrlImportOptions, "signal"> & OutputOptions & { readonly fromDeno?: string };

const STDIN = "-";
const HTTP_URL = /^https?:\/\//i;

export function createImportCommand(context: CliContext): Command {
  return new CliCommand("import")
    .description("import the output of `kvorum export`, or a database of Deno KV from its file or its URL")
    .argument("[file]", "input file; - for standard input", STDIN)
    .option(
      "--from-deno <file or url>",
      "read a Deno KV SQLite file instead, or a KV Connect URL with the token in DENO_KV_ACCESS_TOKEN",
    )
    .addOption(prefixExpiryOption())
    .option("--no-verify", "from a URL: skip the second scan, which finds changes of the source and doubles the reads")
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
      `kvorum import --from-deno "$SOURCE_URL" --embedded ./data --expire-in '["sessions"]=30d'`,
    )
    .action((file: string, options: ImportOptions) => runImport(context, file, options));
}

async function runImport(context: CliContext, file: string, options: ImportOptions): Promise<void> {
  tuneGarbageCollector();
  await runInterruptible(context, { ...options, printsErrorIfInterrupted: true }, async ({ signal }) => {
    const url = findUrl(file, options);
    if (url === undefined) {
      return await importFromPlace(context, placeOf(context, file, options), { ...options, signal });
    }
    const { importFromUrl } = await import("./import/import-from-url.ts");
    return await importFromUrl(context, url, { ...options, signal });
  });
}

/** Its errors do not repeat a URL, which may hold a secret. @throws KvorumError invalid_argument — the options do not fit the input */
function findUrl(file: string, { fromDeno = "", expireIn, verify }: ImportOptions): string | undefined {
  if (HTTP_URL.test(file)) {
    throw new KvorumError("invalid_argument", "the input is a file, found a URL", {
      remedy: "for a database of Deno KV, write --from-deno URL; for an export, download it first",
    });
  }
  if (!HTTP_URL.test(fromDeno)) {
    if (expireIn !== undefined || !verify) {
      const problem = verify ? "--expire-in is for a URL: a file has its own expiry times" : "--no-verify is for a URL";
      throw new KvorumError("invalid_argument", problem, { remedy: "write --from-deno https://…, or leave it out" });
    }
    return undefined;
  }
  if (file !== STDIN) {
    throw new KvorumError("invalid_argument", `one input at a time: found ${file} and --from-deno with a URL`);
  }
  if (expireIn === undefined) {
    const text = "--from-deno: KV Connect carries no expiry times, so sessions and the like would become permanent";
    throw new KvorumError("invalid_argument", text, {
      remedy: `search your code and its libraries for expireIn, and name each such prefix, as in --expire-in '["sessions"]=30d'; if no key expires, add --expire-in none`,
    });
  }
  return fromDeno;
}

async function importFromPlace(
  context: CliContext,
  place: Place,
  options: ImportOptions & { readonly signal: AbortSignal },
): Promise<CommandReport> {
  const { fromDeno, resume = false, signal } = options;
  const messages = fromDeno !== undefined && place.kind === "file" ? await countDenoMessages(place.file) : 0;
  return await withImportTarget(context, options, async (target) => {
    const job = { target, signal, messages };
    if (place.kind === "pipe") {
      return await run(context, pipeInput(place.name, place.open(), signal), job);
    }
    const saved = resume ? mustReadPosition(place.file, target.id) : null;
    if (saved !== null) {
      await target.continueFrom(saved.target);
    }
    const onForgotten = (positionFile: string): void => warnOfLostPosition(context, positionFile);
    const fileImport = { file: place.file, target: target.id, saved, onForgotten };
    return fromDeno === undefined
      ? await run(context, fileInput(fileImport, signal), job)
      : await run(context, denoInput(fileImport), job);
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

interface Job {
  readonly target: ImportTarget;
  readonly signal: AbortSignal;
  /** In the queue of a Deno file. */
  readonly messages: number;
}

async function run<Position extends { readonly records: number }>(
  context: CliContext,
  input: ImportInput<Position>,
  { target, signal, messages }: Job,
): Promise<CommandReport> {
  const { name, memory } = input;
  const onProgress = (records: number): void => showTransfer(context, "imported", records, input.fractionRead());
  const records = await writeInput(input, { target, signal, onProgress });
  if (signal.aborted) {
    return reportInterruption(records, { isResumable: memory?.writer.isKept === true });
  }
  await memory?.writer.remove();
  const cut = input.form() === "cut";
  const ending = cut ? `, and ${name} ends in the middle: its export was interrupted` : "";
  return reportFindings(!cut && messages === 0, [
    { fields: { records, ...(cut ? { cut } : {}) }, text: `${counted(records, "record")} imported${ending}\n` },
    await describeOthers(target),
    describeMessages(messages, { isExport: input.form() !== "plain" }),
    describeOrder(target),
  ]);
}

async function describeOthers(target: ImportTarget): Promise<Finding> {
  const others = await target.countOthers();
  if ("problem" in others) {
    const text = `the target may have records that are not in the source; they were not counted: ${others.problem}\n`;
    return { fields: { otherRecords: null }, text };
  }
  const { count, isLowerBound } = others;
  if (count === 0 && isLowerBound) {
    const text = "the target may have records that are not in the source; the count was stopped before it found any\n";
    return { fields: { otherRecords: 0, isLowerBound }, text };
  }
  const found = `${isLowerBound ? "at least " : ""}${counted(count, "record")}`;
  const text = `the target already had ${found} that the source does not have; an import deletes nothing\n`;
  return count === 0
    ? NO_FINDING
    : { fields: { otherRecords: count, ...(isLowerBound ? { isLowerBound } : {}) }, text };
}

function describeMessages(queueMessages: number, { isExport }: { readonly isExport: boolean }): Finding {
  if (isExport) {
    return { fields: {}, text: "an export has no queue messages: any that its source had stay there\n" };
  }
  const text = `${counted(queueMessages, "queue message")} not imported: to lose none, let the Deno program empty its queue, and import into an empty target\n`;
  return queueMessages === 0 ? NO_FINDING : { fields: { queueMessages }, text };
}
