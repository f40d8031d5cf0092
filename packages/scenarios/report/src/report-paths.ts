// The files of a report. The CLI needs their names before it loads the code that renders them.
import { join } from "node:path";

export interface ReportPaths {
  readonly json: string;
  readonly html: string;
  readonly junit: string;
  readonly markdown: string;
}

/** The paths of a report's files in its directory. */
export function reportPathsIn(directory: string): ReportPaths {
  return {
    json: join(directory, "report.json"),
    html: join(directory, "report.html"),
    junit: join(directory, "report.junit.xml"),
    markdown: join(directory, "summary.md"),
  };
}
