// Decides which objects no point within the retention period needs.
import { ARCHIVE_UNFINISHED_MS_MAX } from "../limits.ts";
import { headerNameOf, partNamesOf } from "./base.ts";
import { type History, rangesOf } from "./catalog.ts";

/**
 * In stages, each of which is removed before the next, so that an interruption leaves no base without its parts or its log.
 * The newest range stays restorable, however old it is.
 */
export function findExpired(
  histories: readonly History[],
  nowMs: number,
  retentionMs: number,
): readonly (readonly string[])[] {
  const fromMs = nowMs - retentionMs;
  const ranges = histories.flatMap(rangesOf);
  const newest = ranges.findLast(({ branchIndex }) => branchIndex === null);
  const needed = new Set<string>();
  for (const { bases, pieces, to } of ranges.filter((range) => range === newest || range.to.atMs >= fromMs)) {
    const kept = bases.slice(
      Math.max(
        0,
        bases.findLastIndex(({ atMs }) => atMs <= fromMs),
      ),
    );
    const names = [
      ...kept.flatMap((base) => [headerNameOf(base), ...partNamesOf(base)]),
      ...pieces.filter(({ last }) => last > (kept[0]?.index ?? to.index)).map(({ segment }) => segment.name),
    ];
    for (const name of names) {
      needed.add(name);
    }
  }
  const bases = histories.flatMap((history) => history.bases).filter((base) => !needed.has(headerNameOf(base)));
  const others = histories.flatMap(({ segments, parts, idleMarks }) => [
    ...segments.filter(({ toMs }) => toMs < fromMs),
    ...idleMarks.filter(({ atMs }) => atMs < fromMs),
    ...parts.filter(({ takenAtMs }) => takenAtMs < nowMs - ARCHIVE_UNFINISHED_MS_MAX),
  ]);
  const rest = new Set([...bases.flatMap(partNamesOf), ...others.map(({ name }) => name)]);
  return [bases.map(headerNameOf), [...rest].filter((name) => !needed.has(name))];
}
