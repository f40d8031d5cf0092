// What `kvorum races` and the process that runs the application send each other.

import type { ErrorCode } from "@kvorum/base";
import type { Recording } from "@kvorum/preload/recording";
import type { RaceProgress } from "./find-races.ts";
import type { Finding, RaceReport } from "./race-report.ts";

export interface SearchRequest {
  readonly runs?: number | undefined;
  readonly seed?: number | undefined;
  readonly timeMs?: number | undefined;
  readonly accept: readonly string[];
  /** Of a recording, each request is only replayed alone, which gives its round trips. */
  readonly skipsRaces?: boolean | undefined;
}

/** The requests and the data that reproduce a race. */
export interface RaceCase extends Pick<Finding, "cause" | "site"> {
  readonly id: string;
  readonly recording: Recording;
}

export interface SearchResult {
  readonly report: RaceReport;
  readonly cases: readonly RaceCase[];
}

/** The checks of single requests, which follow the search of a recording's pairs. */
export type RequestChecks = Pick<RaceReport, "reads" | "routes" | "replayedRoutes" | "readLevels" | "failedCalls">;

/** What a search has done so far. It continues from here after the application has been restarted. */
export interface Checkpoint {
  /** Of the finished steps, by their keys. */
  readonly results: Record<string, unknown>;
  readonly cases: RaceCase[];
}

export type SearchMessage =
  | { readonly kind: "progress"; readonly progress: RaceProgress }
  | ({ readonly kind: "result" } & SearchResult)
  /** Follows the result of a recording. */
  /** Each is sent when it is ready, so that a later check that ends the process does not lose it. */
  | { readonly kind: "checks"; readonly checks: RequestChecks; readonly isLast: boolean }
  /** The application's memory has changed how it responds. Nothing follows from this process. */
  | { readonly kind: "restart"; readonly checkpoint: Checkpoint }
  | { readonly kind: "error"; readonly code: ErrorCode; readonly message: string; readonly remedy: string };
