// A report that a run has left on disk.
import { stat } from "node:fs/promises";
import { join, resolve } from "node:path";
import { KvorumError } from "@kvorum/base";
import { readTextFile } from "@kvorum/runtime/files";
import { type Report, reportSchema } from "@kvorum/scenario";
import { parseJson } from "../input/parse-json.ts";
import { REPORT_BYTES_MAX } from "../limits.ts";

/**
 * @param folder the working directory @param path a report's directory, or its report.json
 * @throws KvorumError invalid_argument: not found, or not readable by this version
 */
export async function mustReadReport(folder: string, path: string): Promise<Report> {
  const file = await reportFileAt(resolve(folder, path));
  return parseJson(readTextFile(file, file, REPORT_BYTES_MAX), reportSchema, (reason) => {
    throw new KvorumError("invalid_argument", `${file} is not a report that this kvorum can read: ${reason}`);
  });
}

async function reportFileAt(path: string): Promise<string> {
  try {
    return (await stat(path)).isDirectory() ? join(path, "report.json") : path;
  } catch (cause) {
    throw new KvorumError("invalid_argument", `there is no report at ${path}`, { cause });
  }
}
