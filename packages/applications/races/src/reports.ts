// For the process that starts a search and shows its result.
export { type FailedCallResult, notCheckedFailedCalls, rowsOfFailedCalls } from "./races/failed-call-results.ts";
export type { RaceProgress } from "./races/find-races.ts";
export { NO_KEY, writtenKeyNameOf } from "./races/key-names.ts";
export {
  comparable,
  formatRaceReportWith,
  gapsOf,
  headingOf,
  isCompleteSearch,
  isPassing,
  mergeRaceReports,
  mergeWriteLines,
  placeOf,
  QUEUE_ROUTE,
  type RaceReport,
  type RouteRoundTrips,
  summaryOfRaceReport,
  type WriteLine,
  withoutUnusedIdWarnings,
} from "./races/race-report.ts";
export { detailsOfRead, mergeReads, READ_LABELS, type ReadResult } from "./races/read-results.ts";
export type {
  Checkpoint,
  RaceCase,
  RequestChecks,
  SearchMessage,
  SearchRequest,
  SearchResult,
} from "./races/search-messages.ts";
export { pairsOf } from "./replay/choose-pairs.ts";
export type { ReplayHookConfig } from "./replay/install-replay.ts";
export { Secrets } from "./replay/secrets.ts";
