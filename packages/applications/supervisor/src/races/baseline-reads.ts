// The reads that a baseline allows to be stale. Any other read must be strong, so that weakening one shows in the diff of that file.
// A read is identified by its route and its key's first part, so formatting, renaming and moving code change nothing.
// Timing decides which route fills a cache in memory, so the baseline may list such a read under any route.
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
  const listed = groupsOf(reads).filter(hasWeakRead).flat();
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

/** One message for each line that has become weaker, with all its routes. */
export function findWeakenedReads(old: readonly BaselineRead[], reads: readonly SavedRead[]): readonly string[] {
  const oldById = Map.groupBy(old, idOf);
  const weakened = groupsOf(withoutListedCacheReads(old, reads)).flatMap((group) =>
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
  const uncached = baselineReadsOf(reads.filter(({ site }) => !cacheSites.has(site)));
  const unused = old.filter(
    (listed) =>
      !uncached.some(
        (it) => idOf(it) === idOf(listed) && levelText(it) === levelText(listed) && it.lines >= listed.lines,
      ),
  );
  return reads.filter(
    (read) =>
      !read.isCached || !unused.some((listed) => listed.key === comparable(read.key) && isAtLeast(read, listed)),
  );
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
