// The start date of a scenario: the wall time at which its virtual clock starts.
import { KvorumError } from "@kvorum/base";
import { type Cluster, parseDate, START_DATES } from "@kvorum/cluster/portable";
import { z } from "zod";

const FORM_RULE =
  'a start date is text such as "2028-02-29" or "2028-02-28T23:59:00Z": a day that exists, and a time only with Z or an offset';

/** Its output is in ms since 1970. */
export const startDateText = z
  .string(FORM_RULE)
  .refine((text) => !Number.isNaN(parseDate(text)), FORM_RULE)
  .transform(parseDate)
  .refine(
    (atMs) => atMs >= Date.parse(START_DATES.min) && atMs <= Date.parse(START_DATES.max),
    `a start date is from ${START_DATES.min} to ${START_DATES.max}`,
  );

/** As `startDate` takes it. */
export function formatDate(atMs: number): string {
  return new Date(atMs).toISOString().replace(".000Z", "Z");
}

/** Null on a real cluster. */
export function findStartAtMs({ mode, clock }: Pick<Cluster, "mode" | "clock">): number | null {
  return mode === "sim" ? Math.round(clock.wallMs() - clock.nowMs()) : null;
}

/**
 * @param clusterStartAtMs null for a real cluster
 * @throws KvorumError invalid_argument — the scenario has a start date, and the cluster has another
 */
export function requireStartDate(
  { name, startAtMs }: { readonly name: string; readonly startAtMs?: number | undefined },
  clusterStartAtMs: number | null,
): void {
  if (startAtMs !== undefined && startAtMs !== clusterStartAtMs) {
    const found =
      clusterStartAtMs === null
        ? "a real cluster cannot start at another date"
        : `this cluster started at ${formatDate(clusterStartAtMs)}`;
    throw new KvorumError(
      "invalid_argument",
      `scenario ${name} has the startDate ${formatDate(startAtMs)}, but ${found}`,
      {
        remedy: "remove startDate, or run it with: kvorum run FILE --on sim",
      },
    );
  }
}
