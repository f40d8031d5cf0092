// The consistency levels of an application's reads, from its recording and from the replays of its present code.
import { KvorumError } from "@kvorum/base";
import type { Recording, SavedRead } from "@kvorum/preload/recording";
import { comparable, QUEUE_ROUTE, type RaceReport, Secrets } from "@kvorum/races/reports";
import { RECORDED_LINES_MAX } from "../dev/limits.ts";

/** @throws KvorumError invalid_argument */
export function requireReadLevels({ readLevels }: Recording): void {
  if (readLevels === undefined) {
    const causes = `it is from an earlier release, or has more than ${RECORDED_LINES_MAX} combinations of route, line and first key part`;
    throw new KvorumError(
      "invalid_argument",
      `the recording lacks the consistency levels that a baseline needs: ${causes}`,
      {
        remedy: "record again with kvorum dev, and with fewer tests if it was too large",
      },
    );
  }
}

/** @param replays they add only the levels that the recording lacks, since an edit may have moved the recorded lines */
export function readLevelsOf(
  recording: Recording,
  replays: Pick<RaceReport, "readLevels" | "replayedRoutes"> = {},
): Recording["readLevels"] {
  const { readLevels: replayed = [], replayedRoutes = [] } = replays;
  const secrets = new Secrets(recording);
  const hide = ({ route, key, ...read }: SavedRead): SavedRead => ({
    route: recordedRouteName(route, secrets),
    key: secrets.hideIn(key),
    ...read,
  });
  const idOf = ({ route, key, level, maxStalenessMs }: SavedRead): string =>
    comparable([route, key, level, maxStalenessMs].join("\n"));
  const repeated = new Set(replayed.map(idOf));
  const routes = new Set(replayedRoutes.map(comparable));
  const isCached = (read: SavedRead): boolean =>
    read.level !== "strong" && routes.has(comparable(read.route)) && !repeated.has(idOf(read));
  const recorded = recording.readLevels
    ?.map(hide)
    .map((read): SavedRead => (isCached(read) ? { ...read, isCached: true } : read));
  const known = new Set(recorded?.map(idOf));
  return recorded && [...recorded, ...replayed.filter((read) => !known.has(idOf(read)))];
}

/** A recorded route as the search names it. */
export function recordedRouteName(route: string, secrets: Secrets): string {
  return route.startsWith("queue ") ? QUEUE_ROUTE : secrets.hideIn(route);
}
