// The reads that a baseline allows to be stale. Any other read must be strong, so that weakening one shows in the diff of that file.
// A read is identified by its route and its key's first part, so formatting, renaming and moving code change nothing.
// Timing decides which route fills a cache in memory, so any route that keeps its strong reads of the key may make such a read.
import { mustExist, sumOf } from "@kvorum/base";
import type { SavedRead } from "@kvorum/preload/recording";
import { comparable, placeOf } from "@kvorum/races/reports";
import { baselineRouteOf } from "./baseline-writes.ts";

export interface BaselineRead extends Pick<SavedRead, "route" | "key" | "level" | "maxStalenessMs"> {
  /** How many source lines make it. That shows a weakened read where the route had a weak read of the key already. */
  readonly lines: number;
}

type Level = Pick<SavedRead, "level" | "maxStalenessMs">;

const STRONG: Level = { level: "strong" };

/** All levels of each route and key that has a weak read. */
export function baselineReadsOf(reads: readonly SavedRead[]): readonly BaselineRead[] {
  return entriesOf(groupsOf(reads).filter(hasWeakRead).flat());
}

/** Of the other routes, for the keys that some route reads weakly. A route that moves to a cache loses one of them. */
export function strongReadsOf(reads: readonly SavedRead[]): readonly BaselineRead[] {
  const weakKeys = new Set(baselineReadsOf(reads).map(({ key }) => key));
  const strong = groupsOf(reads).filter((group) => !hasWeakRead(group));
  return entriesOf(strong.flat().filter(({ key }) => weakKeys.has(key)));
}

function entriesOf(listed: readonly SavedRead[]): readonly BaselineRead[] {
  return [...Map.groupBy(listed, (read) => `${idOf(read)}\n${levelText(read)}`)]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([, same]) => {
      const { route, key, level, maxStalenessMs } = mustExist(same[0], "a read");
      return { route, key, level, maxStalenessMs, lines: countLines(same) };
    });
}

export function hasWeakRead(reads: readonly Level[]): boolean {
  return reads.some(({ level }) => level !== "strong");
}

/**
 * One message for each line that has become weaker, with all its routes.
 * @param oldStrong without them, a cache's read cannot be told from a weakened one
 */
export function findWeakenedReads(
  old: readonly BaselineRead[],
  oldStrong: readonly BaselineRead[] | undefined,
  reads: readonly SavedRead[],
): readonly string[] {
  const oldById = Map.groupBy(old, idOf);
  const checked = oldStrong === undefined ? reads : withoutListedCacheReads([...old, ...oldStrong], reads);
  const weakened = groupsOf(checked).flatMap((group) =>
    weakenedAmong(group, oldById.get(idOf(mustExist(group[0], "a read"))) ?? []),
  );
  const byText = Map.groupBy(
    weakened,
    ({ read, before }) =>
      `${read.site} reads ${JSON.stringify(read.key)} at ${levelText(read)}, and the baseline has ${before}`,
  );
  return [...byText].map(([text, same]) => {
    const routes = [...new Set(same.map(({ read }) => read.route))].sort();
    return `${text}, in ${routes.join(", ")}: undo it, or add --update-baseline`;
  });
}

/** An entry of the baseline that other lines still account for does not allow the read of a cache. */
function withoutListedCacheReads(old: readonly BaselineRead[], reads: readonly SavedRead[]): readonly SavedRead[] {
  const cacheSites = new Set(reads.flatMap(({ isCached, site }) => (isCached ? site : [])));
  const uncached = entriesOf(groupsOf(reads.filter(({ site }) => !cacheSites.has(site))).flat());
  const unused = old.filter(
    (listed) =>
      !uncached.some(
        (it) => idOf(it) === idOf(listed) && levelText(it) === levelText(listed) && it.lines >= listed.lines,
      ),
  );
  const isAllowed = (read: SavedRead): boolean =>
    read.isCached === true &&
    unused.some((listed) => listed.key === read.key && isAtLeast(read, listed)) &&
    !unused.some((listed) => idOf(listed) === idOf(read) && listed.level === "strong");
  return groupsOf(reads)
    .flat()
    .filter((read) => !isAllowed(read));
}

/** @param now the reads of one route and key */
function weakenedAmong(
  now: readonly SavedRead[],
  old: readonly BaselineRead[],
): readonly { readonly read: SavedRead; readonly before: string }[] {
  const allowed = old.length > 0 ? old : [STRONG];
  const unlisted = now.filter((read) => !allowed.some((level) => isAtLeast(read, level)));
  if (unlisted.length > 0) {
    return unlisted.map((read) => ({ read, before: allowed.map(levelText).join(" and ") }));
  }
  const replaced = old.find((level) => isReplaced(level, old, baselineReadsOf(now)));
  return replaced === undefined
    ? []
    : now
        .filter((read) => !isAtLeast(read, replaced))
        .map((read) => ({ read, before: `${levelText(replaced)} for one more line` }));
}

/** Whether weaker reads have taken the place of one at this level. Merging or splitting reads changes only one of the two counts. */
function isReplaced(level: Level, old: readonly BaselineRead[], now: readonly BaselineRead[]): boolean {
  const asStrong = (reads: readonly BaselineRead[]): number =>
    sumOf(reads, (it) => (isAtLeast(it, level) ? it.lines : 0));
  const weaker = (reads: readonly BaselineRead[]): number => sumOf(reads, ({ lines }) => lines) - asStrong(reads);
  return weaker(now) > 0 && (asStrong(now) === 0 || (asStrong(now) < asStrong(old) && weaker(now) > weaker(old)));
}

/** Session and bounded reads give different guarantees, so neither is at least as strong as the other. */
function isAtLeast(one: Level, other: Level): boolean {
  return one.level === other.level
    ? (one.maxStalenessMs ?? 0) <= (other.maxStalenessMs ?? 0)
    : one.level === "strong" || other.level === "eventual";
}

/** By route and key, with the names that a baseline gives them. */
function groupsOf(reads: readonly SavedRead[]): readonly (readonly SavedRead[])[] {
  const named = reads.map((read) => ({
    ...read,
    // Which of the two a call outside a handler gets depends on timing.
    route: baselineRouteOf(read.route).replace(/^unattributed$/, "background"),
    key: comparable(read.key),
  }));
  return [...Map.groupBy(named, idOf).values()];
}

function countLines(reads: readonly SavedRead[]): number {
  return new Set(reads.map(placeOf)).size;
}

function idOf({ route, key }: Pick<SavedRead, "route" | "key">): string {
  return `${route}\n${key}`;
}

function levelText({ level, maxStalenessMs }: Level): string {
  return maxStalenessMs === undefined ? level : `${level} (maxStalenessMs ${maxStalenessMs})`;
}
