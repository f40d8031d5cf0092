// A configuration error and its location.
import { KvorumError } from "@kvorum/base";
import { PROBLEMS_MAX } from "./limits.ts";

export type ConfigPath = readonly (string | number)[];

export interface ConfigProblem {
  readonly path: ConfigPath;
  /** Whether the key at the end of the path is at fault, rather than the value below it. */
  readonly at: "key" | "value";
  readonly message: string;
}

/** More problems than this usually share one cause, such as the wrong kind of file. */
const PROBLEMS_REPORTED_MAX = 20;
const PROBLEM_CHARACTERS_MAX = 1_500;

/**
 * The error for an invalid file. Lists the first problems, one `place: message` line each; also in `details.problems`.
 */
export function configError(problems: readonly { readonly place: string; readonly message: string }[]): KvorumError {
  const lines = problems.slice(0, PROBLEMS_REPORTED_MAX).map(({ place, message }) => shortened(`${place}: ${message}`));
  const more = problems.length - lines.length;
  const text = [
    ...lines,
    ...(more > 0 ? [`and ${problems.length >= PROBLEMS_MAX ? "at least " : ""}${more} more`] : []),
  ].join("\n");
  return new KvorumError("invalid_config", text, { details: { problems: lines } });
}

/** A message may quote half of a file. */
function shortened(line: string): string {
  return line.length <= PROBLEM_CHARACTERS_MAX ? line : `${line.slice(0, PROBLEM_CHARACTERS_MAX)}…`;
}
