// Turns per-datacenter problems into the doctor's findings, merging identical ones.
import type { Finding } from "./checks.ts";

export interface Problem {
  readonly verdict: "warning" | "bad";
  /** A datacenter, a link, or the cluster. */
  readonly where: string;
  readonly what: string;
  readonly remedy: string;
}

/** @param good the message if there is no problem; null: no message, because the check could not run */
export function findingsOf(name: string, problems: readonly Problem[], good: string | null): readonly Finding[] {
  if (problems.length === 0) {
    return good === null ? [] : [{ name, verdict: "good", detail: good, remedy: null }];
  }
  return [...Map.groupBy(problems, ({ what }) => what).values()].flatMap((same) => {
    const places = [...new Set(same.map(({ where }) => where))].join(", ");
    return same
      .slice(0, 1)
      .map(({ verdict, what, remedy }) => ({ name, verdict, detail: `${places}: ${what}`, remedy }));
  });
}
