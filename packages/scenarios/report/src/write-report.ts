// Puts a report on disk: report.json for programs, report.html for people, report.junit.xml and summary.md for CI.
import { READABLE_MODE, writeFileAtomic } from "@kvorum/runtime/files";
import { renderReportPage } from "./html/report-page.ts";
import { renderJunit } from "./junit.ts";
import { renderMarkdown } from "./markdown.ts";
import type { Report } from "./report.ts";
import { type ReportPaths, reportPathsIn } from "./report-paths.ts";

/** Writes all files, creating the directory if needed and replacing each existing file atomically. */
export async function writeReport(report: Report, directory: string): Promise<ReportPaths> {
  const paths = reportPathsIn(directory);
  await writeFileAtomic(paths.json, `${JSON.stringify(report, null, 2)}\n`, READABLE_MODE);
  await writeFileAtomic(paths.html, renderReportPage(report), READABLE_MODE);
  await writeFileAtomic(paths.junit, renderJunit(report), READABLE_MODE);
  await writeFileAtomic(paths.markdown, renderMarkdown(report), READABLE_MODE);
  return paths;
}
