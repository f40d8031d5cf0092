// What `kvorum races` and the process that runs the application send each other.
import type { ErrorCode } from "@kvorum/base";
import type { RaceProgress, RaceReport } from "@kvorum/explore";

/** The process's only argument, as JSON. */
export interface RacesRequest {
  readonly file: string;
  readonly runs?: number | undefined;
  readonly seed?: number | undefined;
  readonly accept: readonly string[];
}

export type RacesMessage =
  | { readonly kind: "progress"; readonly progress: RaceProgress }
  | { readonly kind: "report"; readonly report: RaceReport; readonly text: string }
  | { readonly kind: "error"; readonly code: ErrorCode; readonly message: string; readonly remedy: string };

/** Begins a line of stdout that holds a message. The application may write there too. */
export const MESSAGE_PREFIX = "kvorum-races-message ";
