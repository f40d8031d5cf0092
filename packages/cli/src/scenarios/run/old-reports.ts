// CI publishes a report's files whatever the exit code, so those of an earlier run must not outlive a run that cannot start.
import { readdir, readFile, rm } from "node:fs/promises";
import { join, resolve } from "node:path";
import { shellWord } from "@kvorum/base";
import { reportPathsIn } from "@kvorum/report/paths";

export const SEEDS_FILE = "seeds.json";

/**
 * Removes the reports that `kvorum run` is about to replace. Unless --out names it, a report's directory has the name of its scenario,
 * which a file that does not load cannot tell. The old report can: it has that name, and the command that made it.
 * @param names the command's scenarios
 */
export async function removeOldReports(
  directory: string,
  names: readonly string[],
  { out, seeds }: { readonly out?: string | undefined; readonly seeds?: unknown },
): Promise<void> {
  const parent = resolve(directory, out ?? "reports");
  const hasSeeds = seeds !== undefined;
  if (out !== undefined && names.length === 1) {
    return await removeReport(parent, { hasSeeds });
  }
  const suffix = out === undefined && hasSeeds ? "-seeds" : "";
  for (const entry of await readdir(parent).catch(() => [])) {
    const { scenario, command } = await readFile(reportPathsIn(join(parent, entry)).json, "utf8")
      .then((text) => ({ ...JSON.parse(text) }))
      .catch(() => ({}));
    const isOwn = names.some((name) => `${command} `.startsWith(`npx kvorum run ${shellWord(name)} `));
    if (isOwn && entry === `${scenario}${suffix}`) {
      await removeReport(join(parent, entry), { hasSeeds });
    }
  }
}

/**
 * Removes only the files that the run writes, since the directory may be the project's own. It never throws: a file that cannot be
 * removed cannot be replaced either, and the run reports that.
 */
export async function removeReport(directory: string, { hasSeeds }: { readonly hasSeeds: boolean }): Promise<void> {
  const paths = [...Object.values(reportPathsIn(directory)), ...(hasSeeds ? [join(directory, SEEDS_FILE)] : [])];
  await Promise.allSettled(paths.map((path) => rm(path)));
}
