// Finds a report's HTML page: in the given directory, or the newest under reports/.
import { readdir, stat } from "node:fs/promises";
import { join, resolve } from "node:path";
import { KvorumError } from "@kvorum/base";

const REPORTS_FOLDER = "reports";
const PAGE = "report.html";

/**
 * @param folder the working directory @param directory the report's; undefined: the newest
 * @throws KvorumError invalid_argument: not found
 */
export async function mustFindPage(folder: string, directory: string | undefined): Promise<string> {
  if (directory === undefined) {
    return await newestPage(resolve(folder, REPORTS_FOLDER));
  }
  const page = resolve(folder, directory, PAGE);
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
