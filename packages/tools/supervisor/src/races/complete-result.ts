// Merges what the replayed programs found, and adds what the recording holds and no replay reached.
import {
  type FailedCallResult,
  mergeRaceReports,
  mergeReads,
  mergeWriteLines,
  notCheckedFailedCalls,
  pairsOf,
  type ReadResult,
  type SearchRequest,
  type SearchResult,
  Secrets,
  type WriteLine,
} from "@kvorum/explore/reports";
import type { Recording } from "@kvorum/hook/recording";
import { fileOf, SourceFiles } from "../application/source-files.ts";
import { findUnsearched } from "./write-lines.ts";

export interface RecordedApplication {
  readonly directory: string;
  readonly recording: Recording;
  readonly request: SearchRequest;
}

export function completeResult(job: RecordedApplication, results: readonly SearchResult[]): SearchResult {
  const { recording, request } = job;
  const report = mergeRaceReports(
    results.map((result) => result.report),
    request.accept,
  );
  const hasPairs = pairsOf(recording).length > 0;
  const hasWrites = recording.requests.some(({ writes }) => writes.length > 0);
  const idle = hasWrites ? "no recorded request uses the keys of a cron job" : "no recorded request wrote anything";
  const lacking = recording.requests.length === 0 ? "no recorded request made a KV call" : idle;
  const reads = withUnreplayedReads(recording, report.reads ?? [], !hasPairs && !hasWrites);
  const warnings = [...(!hasPairs ? [lacking] : []), ...recording.warnings, ...report.warnings];
  const writeLines = withRecordedWrites(job, report.writeLines ?? []);
  const failedCalls = withUnreplayedRoutes(recording, report.failedCalls ?? []);
  const cases = results.flatMap((result) => result.cases);
  return { report: { requests: 0, ...report, reads, warnings, writeLines, failedCalls }, cases };
}

/** Adds the recorded lines that no checked pair ran. One that was edited since is replaced by the lines that its route runs now. */
function withRecordedWrites(
  { recording, directory }: RecordedApplication,
  reached: readonly WriteLine[],
): readonly WriteLine[] {
  const secrets = new Secrets(recording);
  const source = new SourceFiles(directory);
  const searched = new Set(reached.flatMap(({ routes, isSearched }) => (isSearched ? routes.map(comparable) : [])));
  const known = [...Map.groupBy(recording.writeLines, ({ site }) => site)].map(([site, group]) => {
    const routes = group.map(({ route }) => nameOf(route, secrets));
    const code = group[0]?.code ?? null;
    const isEdited = code !== null && source.sitesOf(fileOf(site), code).length === 0;
    return { site, routes, code: isEdited && !routes.some((route) => searched.has(comparable(route))) ? null : code };
  });
  return mergeWriteLines([...reached, ...findUnsearched(known, reached, source)]);
}

/** Such as the messages of a WebSocket. A queue handler's calls count for the request that enqueued its message. */
function withUnreplayedRoutes(recording: Recording, results: readonly FailedCallResult[]): readonly FailedCallResult[] {
  const secrets = new Secrets(recording);
  const known = new Set(["queue", ...results.map(({ route }) => comparable(route))]);
  const recorded = new Set([...recording.requests, ...recording.writeLines].map(({ route }) => nameOf(route, secrets)));
  const others = [...recorded].filter((route) => !known.has(comparable(route)) && !recording.isOnePair);
  return [...results, ...others.map((route) => notCheckedFailedCalls(route, "it was not replayed"))];
}

/** A recorded route as the search names it. */
function nameOf(route: string, secrets: Secrets): string {
  return route.startsWith("queue ") ? "queue" : secrets.hideIn(route);
}

/** Each process numbers the placeholders of secrets by itself. */
export function comparable(route: string): string {
  return route.replace(/<hidden \d+>/g, "<hidden>");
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
    const route = nameOf(recorded, secrets);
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
