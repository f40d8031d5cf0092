// Finds the lines that are known to write, and that a search did not reach. The code may have changed since they were noted.
import { mergeWriteLines, type WriteLine } from "@kvorum/explore/reports";
import { fileOf, type SourceFiles } from "../application/source-files.ts";

export interface KnownLine {
  /** `file:line` when it was noted, or only the file. */
  readonly site: string;
  readonly code: string | null;
  readonly routes: readonly string[];
}

/** Those of the known lines that are still in the source and were not searched, at their present positions. */
export function findUnsearched(
  known: readonly KnownLine[],
  reached: readonly WriteLine[],
  source: SourceFiles,
): readonly WriteLine[] {
  const searched = new Set(reached.flatMap(({ site, isSearched }) => (isSearched ? site : [])));
  const groups = Map.groupBy(known, ({ site, code }) => `${fileOf(site)}\n${code}`);
  const lines = [...groups.values()].flatMap((group): readonly Omit<KnownLine, "code">[] => {
    const [{ site = "", code = null } = {}] = group;
    const sites = code === null ? undefined : source.sitesOf(fileOf(site), code);
    if (sites === undefined || group.every((line) => sites.includes(line.site))) {
      return group;
    }
    // Equal statements that have moved cannot be told apart, so they are counted.
    const isCovered = sites.filter((it) => searched.has(it)).length >= group.length;
    return isCovered ? [] : sites.map((it) => ({ site: it, routes: group.flatMap(({ routes }) => routes) }));
  });
  return mergeWriteLines(
    lines.filter(({ site }) => !searched.has(site)).map(({ site, routes }) => ({ site, routes, isSearched: false })),
  );
}
