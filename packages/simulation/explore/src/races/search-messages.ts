// What `kvorum races` and the process that runs the application send each other.

import type { ErrorCode } from "@kvorum/base";
import type { Recording } from "@kvorum/hook/recording";
import type { RaceProgress } from "./find-races.ts";
import type { Finding, RaceReport } from "./race-report.ts";
import type { ReadResult } from "./read-results.ts";

export interface SearchRequest {
  readonly runs?: number | undefined;
  readonly seed?: number | undefined;
  readonly timeMs?: number | undefined;
  readonly accept: readonly string[];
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

export type SearchMessage =
  | { readonly kind: "progress"; readonly progress: RaceProgress }
  | ({ readonly kind: "result" } & SearchResult)
  /** Follows the result of a recording. */
  | { readonly kind: "reads"; readonly reads: readonly ReadResult[] }
  | { readonly kind: "error"; readonly code: ErrorCode; readonly message: string; readonly remedy: string };
