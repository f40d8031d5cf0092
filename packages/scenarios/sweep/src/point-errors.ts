// The exceptions and error statuses of a script at one point. They need not fail a check.
import { sumOf } from "@kvorum/base";
import type { FunctionRow, Report } from "@kvorum/report";
import { placeOf } from "@kvorum/wan";
import { LAG_ERROR_RISE_MIN } from "./limits.ts";

/** One kind of error of a function in one region, or of a job in any, over all seeds. */
export interface PointError {
  /** Equal for the same kind at another point. */
  readonly id: string;
  /** The same, and in any region: one bug has one limit, although it shows in several regions. */
  readonly failureId: string;
  readonly text: string;
  readonly count: number;
  /** The operations, or for a status the responses, among which it occurred. */
  readonly outOf: number;
}

const ERROR_STATUS_MIN = 400;

/** The most frequent first. */
export function errorsOf(reports: readonly Report[]): readonly PointError[] {
  const rows = reports.flatMap(({ functions = [], jobs = [] }) => [
    ...functions.map((row) => ({ row, region: row.region })),
    // Any region may get a job's message.
    ...jobs.map((row) => ({ row, region: null })),
  ]);
  return [...Map.groupBy(rows, ({ row, region }) => JSON.stringify([row.name, region])).values()]
    .flatMap((same) =>
      errorsOfFunction(
        same.map(({ row }) => row),
        same[0]?.region ?? null,
      ),
    )
    .sort((a, b) => b.count - a.count);
}

/** The errors that are new, or more frequent than chance explains. */
export function addedErrors(errors: readonly PointError[], baseline: readonly PointError[]): readonly PointError[] {
  return errors.filter((error) => {
    const before = baseline.find(({ id }) => id === error.id);
    return before === undefined || hasRisen(before, error);
  });
}

function errorsOfFunction(rows: readonly FunctionRow[], region: string | null): readonly PointError[] {
  const name = rows[0]?.name ?? "";
  const subject = region === null ? name : `from ${placeOf(region)}, ${name}`;
  const idsOf = (...kind: readonly (string | null)[]): Pick<PointError, "id" | "failureId"> => ({
    id: JSON.stringify([name, region, ...kind]),
    failureId: JSON.stringify([name, ...kind]),
  });
  const exceptions = rows.flatMap((row) =>
    row.exceptions
      .filter(({ kind }) => !isStatus(row, kind))
      .map(({ kind, place, text, count }) => ({
        ...idsOf(kind, place),
        text: `${subject} fails${place === null ? "" : ` at ${place}`}: ${text.replace(/^AssertionError: /, "")}`,
        count,
        outOf: sumOf(rows, ({ functionMs, failed }) => functionMs.count + failed),
      })),
  );
  const responses = rows.flatMap(({ statuses = {} }) => Object.entries(statuses));
  const statuses = responses
    .filter(([status]) => Number(status) >= ERROR_STATUS_MIN)
    .map(([status, count]) => ({
      ...idsOf(status),
      text: `${subject} gets status ${status}`,
      count,
      outOf: sumOf(responses, ([, all]) => all),
    }));
  return [...Map.groupBy([...exceptions, ...statuses], ({ id }) => id).values()].flatMap((same) =>
    same.slice(0, 1).map((first) => ({ ...first, count: sumOf(same, ({ count }) => count) })),
  );
}

/** A server error fails its operation, and is among the statuses too. */
function isStatus({ statuses = {} }: FunctionRow, kind: string): boolean {
  return Object.keys(statuses).some((status) => kind === `status ${status}`);
}

/** A one-sided z-test of two proportions. */
function hasRisen(before: PointError, after: PointError): boolean {
  // An assertion in the warm-up is counted, and its operation is not.
  const sizeOf = ({ count, outOf }: PointError): number => Math.max(count, outOf);
  const pooled = (before.count + after.count) / (sizeOf(before) + sizeOf(after));
  const standardError = Math.sqrt(pooled * (1 - pooled) * (1 / sizeOf(before) + 1 / sizeOf(after)));
  return after.count / sizeOf(after) - before.count / sizeOf(before) > LAG_ERROR_RISE_MIN * standardError;
}
