// Merges what the replayed programs found, and adds what the recording holds and no replay reached.
import { mustExist } from "@kvorum/base";
import type { Recording, SavedLine } from "@kvorum/preload/recording";
import {
  comparable,
  type FailedCallResult,
  mergeRaceReports,
  mergeReads,
  mergeWriteLines,
  notCheckedFailedCalls,
  pairsOf,
  QUEUE_ROUTE,
  type ReadResult,
  type SearchRequest,
  type SearchResult,
  Secrets,
  type WriteLine,
} from "@kvorum/races/reports";
import { fileOf, SourceFiles } from "../application/source-files.ts";
import { readLevelsOf, recordedRouteName } from "./read-levels.ts";
import { findUnsearched } from "./write-lines.ts";

export interface RecordedApplication {
  readonly directory: string;
  readonly recording: Recording;
  readonly request: SearchRequest;
}

/** The routes of calls that the recording could not attribute to a request. */
const OUTSIDE_REQUESTS = /^(?:background|unattributed) /;

export function completeResult(job: RecordedApplication, results: readonly SearchResult[]): SearchResult {
  const { recording, request } = job;
  const report = mergeRaceReports(
    results.map((result) => result.report),
    request.accept,
  );
  const readLevels = readLevelsOf(recording, report);
  if (request.skipsRaces) {
    return { report: { ...report, readLevels, warnings: recording.warnings }, cases: [] };
  }
  const hasPairs = pairsOf(recording).length > 0;
  const hasWrites = recording.requests.some(({ writes }) => writes.length > 0);
  const idle = hasWrites ? "no recorded request uses the keys of a cron job" : "no recorded request wrote anything";
  const lacking = recording.requests.length === 0 ? "no recorded request made a KV call" : idle;
  const reads = withUnreplayedReads(recording, report.reads ?? [], !hasPairs && !hasWrites);
  const warnings = [...(!hasPairs ? [lacking] : []), ...recording.warnings, ...report.warnings];
  const writeLines = withRecordedWrites(job, report.writeLines ?? []);
  const failedCalls = withUnreplayedRoutes(recording, report.failedCalls ?? []);
  const cases = results.flatMap((result) => result.cases);
  return { report: { requests: 0, ...report, reads, readLevels, warnings, writeLines, failedCalls }, cases };
}

/**
 * Adds the recorded lines that no checked pair ran in their route. One that was edited since is replaced by the lines that its route
 * runs now.
 */
function withRecordedWrites(
  { recording, directory }: RecordedApplication,
  reached: readonly WriteLine[],
): readonly WriteLine[] {
  const secrets = new Secrets(recording);
  const source = new SourceFiles(directory);
  const recorded = recording.writeLines.map((line) => ({ ...line, route: recordedRouteName(line.route, secrets) }));
  const isRecordedIn = (route: string, { site, caller }: WriteLine): boolean =>
    recorded.some(
      (it) =>
        comparable(it.after === undefined ? it.route : recordedRouteName(it.after, secrets)) === comparable(route) &&
        (it.site === site || it.code === source.codeAt(site)) &&
        (it.caller?.site === caller || (caller !== undefined && it.caller?.code === source.codeAt(caller))),
    );
  const byRoute = Map.groupBy(recorded, ({ route, after }) => {
    const cause = after === undefined ? route : recordedRouteName(after, secrets);
    return OUTSIDE_REQUESTS.test(cause) ? null : comparable(cause);
  });
  const unsearched = [...byRoute].flatMap(([route, lines]) => {
    // A replay may attribute a write that the recording did not. It shows as one that the route did not make while recording.
    const own = reached.filter(
      (line) =>
        line.isSearched &&
        line.routes.some((it) => (route === null ? !isRecordedIn(it, line) : comparable(it) === route)),
    );
    const known = [...Map.groupBy(lines, ({ site, caller }) => `${site} ${caller?.site}`).values()].map((group) => {
      const { site, code, caller } = mustExist(group[0], "a line");
      const isReplaced = route !== null && own.length > 0;
      const located = (line: SavedLine): SavedLine =>
        isReplaced || (line.code !== null && source.sitesOf(fileOf(line.site), line.code).length > 0)
          ? line
          : { site: line.site, code: null };
      const keys = group.flatMap((it) => it.keys.map((key) => ({ route: it.route, key: secrets.hideIn(key) })));
      return {
        ...located({ site, code }),
        keys,
        caller: caller && located(caller),
        routes: group.map((it) => it.route),
      };
    });
    return findUnsearched(known, own, source);
  });
  return mergeWriteLines([...reached, ...unsearched]);
}

/** Such as the messages of a WebSocket. A queue handler's calls count for the request that enqueued its message. */
function withUnreplayedRoutes(recording: Recording, results: readonly FailedCallResult[]): readonly FailedCallResult[] {
  const secrets = new Secrets(recording);
  const known = new Set([QUEUE_ROUTE, ...results.map(({ route }) => comparable(route))]);
  const routes = [
    ...recording.requests.map(({ route }) => route),
    ...recording.writeLines.map((it) => it.after ?? it.route),
  ];
  const recorded = new Set(routes.map((route) => recordedRouteName(route, secrets)));
  const others = [...recorded].filter((route) => !known.has(comparable(route)) && !recording.isOnePair);
  return [...results, ...others.map((route) => notCheckedFailedCalls(route, "it was not replayed"))];
}

/** A line that was also used outside the replay, as for a WebSocket message, cannot be called safe. */
function withUnreplayedReads(
  recording: Recording,
  reads: readonly ReadResult[],
  isReadOnly: boolean,
): readonly ReadResult[] {
  const secrets = new Secrets(recording);
  const replayed = new Set(reads.flatMap(({ site, routes }) => routes.map((route) => `${site} ${comparable(route)}`)));
  const gaps = recording.strongReads.flatMap(({ site, route: recorded }) => {
    const route = recordedRouteName(recorded, secrets);
    const ofRequest = isReadOnly ? "no recorded write to its keys" : `the replay of ${route} did not reach this line`;
    const reason = recording.requests.some((it) => it.route === recorded)
      ? ofRequest
      : `its use in ${route} was not replayed`;
    return replayed.has(`${site} ${comparable(route)}`)
      ? []
      : { site, routes: [route], result: "not-checked" as const, reason };
  });
  return mergeReads([...reads, ...gaps]);
}
