// Implements kvorum report open | show | compare.

import { readdir, stat } from "node:fs/promises";
import { join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { KvorumError } from "@kvorum/base";
import { readTextFile } from "@kvorum/runtime/files";
import { compareReports, formatReportTable, formatVerdict, type Report, reportSchema } from "@kvorum/scenario";
import { parseJson } from "@kvorum/wan";
import type { CliContext } from "../../frame/cli-context.ts";
import { type OpenerEnvironment, openerFor, startOpener } from "../../frame/open-page.ts";
import { type OutputOptions, runCommand } from "../../frame/run-command.ts";
import { REPORT_BYTES_MAX } from "../../limits.ts";
import { formatComparison } from "./format-comparison.ts";

const REPORTS_DIRECTORY = "reports";
const PAGE = "report.html";

/** Opens the page, or prints its path if there is no display. */
export async function runReportOpen(
  context: CliContext,
  directory: string | undefined,
  options: OutputOptions & { readonly situation: OpenerEnvironment },
): Promise<void> {
  await runCommand(context, options, async () => {
    const page = await mustFindPage(context.directory, directory);
    const opener = openerFor(page, options.situation);
    const opened = opener !== null && (await startOpener(opener));
    const url = pathToFileURL(page).href;
    return {
      document: { page, url, opened },
      text: opened ? `opened ${page}\n` : `${page}\n${url}\n`,
    };
  });
}

/** The table that the run ended with; its exit code is that of the command, not of the run. */
export async function runReportShow(context: CliContext, path: string, options: OutputOptions): Promise<void> {
  await runCommand(context, options, async () => {
    const report = await mustReadReport(context.directory, path);
    const look = { color: context.colour, width: context.stdout.columns, details: true };
    return { document: report, text: `${formatReportTable(report, look)}\n\n${formatVerdict(report, look)}\n` };
  });
}

export interface CompareOptions extends OutputOptions {
  readonly details?: boolean;
  readonly failOnDifference?: boolean;
}

/** With `failOnDifference`, exit code 1 if a difference exceeds the noise. */
export async function runReportCompare(
  context: CliContext,
  { a, b }: { readonly a: string; readonly b: string },
  options: CompareOptions,
): Promise<void> {
  await runCommand(context, options, async () => {
    const comparison = compareReports(
      await mustReadReport(context.directory, a),
      await mustReadReport(context.directory, b),
    );
    return {
      document: comparison,
      text: formatComparison(comparison, context.paint, { details: options.details === true }),
      exitCode: options.failOnDifference && comparison.isDifferent ? 1 : 0,
    };
  });
}

/**
 * @param directory the working directory @param path a report's directory, or its report.json
 * @throws KvorumError invalid_argument: not found, or not readable by this version
 */
async function mustReadReport(directory: string, path: string): Promise<Report> {
  const file = await reportFileAt(resolve(directory, path));
  return parseJson(readTextFile(file, file, REPORT_BYTES_MAX), reportSchema, (reason) => {
    throw new KvorumError("invalid_argument", `${file} is not a report that this kvorum can read: ${reason}`);
  });
}

async function reportFileAt(path: string): Promise<string> {
  try {
    const file = (await stat(path)).isDirectory() ? join(path, "report.json") : path;
    await stat(file);
    return file;
  } catch (cause) {
    throw new KvorumError("invalid_argument", `there is no report at ${path}`, {
      cause,
      remedy: "name the directory of one run, or its report.json; the results of a sweep are in its sweep.html",
    });
  }
}

/**
 * @param directory the report's; undefined: the newest
 * @throws KvorumError invalid_argument: not found
 */
async function mustFindPage(startDirectory: string, directory: string | undefined): Promise<string> {
  if (directory === undefined) {
    return await newestPage(resolve(startDirectory, REPORTS_DIRECTORY));
  }
  const page = resolve(startDirectory, directory, PAGE);
  if ((await writtenAtMs(page)) === null) {
    throw new KvorumError("invalid_argument", `${page} does not exist: kvorum run and kvorum demo create it`);
  }
  return page;
}

async function newestPage(reports: string): Promise<string> {
  const names = await readdir(reports).catch(() => []);
  const pages = await Promise.all(
    names.map(async (name) => {
      const page = join(reports, name, PAGE);
      return { page, atMs: await writtenAtMs(page) };
    }),
  );
  const [newest] = pages
    .flatMap(({ page, atMs }) => (atMs === null ? [] : [{ page, atMs }]))
    .sort((a, b) => b.atMs - a.atMs);
  if (newest === undefined) {
    throw new KvorumError(
      "invalid_argument",
      `no report found under ${reports}: specify its directory, or run a scenario`,
    );
  }
  return newest.page;
}

/** Null when there is no such file. */
async function writtenAtMs(path: string): Promise<number | null> {
  try {
    return (await stat(path)).mtimeMs;
  } catch {
    return null;
  }
}
