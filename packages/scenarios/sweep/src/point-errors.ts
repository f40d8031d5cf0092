// The exceptions and error statuses of a script at one point. They need not fail a check.
import { mustExist, sumOf } from "@kvorum/base";
import { type FunctionRow, groupExceptions, type Report } from "@kvorum/report";
import { placeOf } from "@kvorum/wan";

/** An error that also occurs without lag counts if its share rises by this many standard errors. Chance does that in 1 of 700 comparisons. */
const LAG_ERROR_RISE_MIN = 3;

/** One kind of error of a function in one region, or of a job in any, over all seeds. */
export interface PointError {
  /** Equal for the same kind at another point. */
  readonly id: string;
  /** The same, and in any region: one bug has one limit, although it shows in several regions. */
  readonly failureId: string;
  readonly text: string;
  readonly count: number;
  /** The operations, or for a status the responses of its route, among which it occurred. */
  readonly outOf: number;
  /** Of an exception: its count by message. One line, such as an assertion in a shared helper, may report several bugs. */
  readonly messages?: readonly ErrorMessage[];
}

interface ErrorMessage extends Pick<PointError, "text" | "count"> {
  /** Without the function and the region; null if the count includes several messages. */
  readonly message: string | null;
}

interface Responses {
  readonly route: string | null;
  readonly status: number;
  readonly count: number;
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
  const thrown = rows.flatMap((row) => row.exceptions.filter(({ kind }) => !isStatus(row, kind)));
  const exceptions = [...Map.groupBy(thrown, ({ kind, place }) => idsOf(kind, place).id).values()].map((same) => {
    const { kind, place, text } = mustExist(same[0], "an exception");
    const textOf = (message: string, isMixed: boolean): string =>
      `${subject} fails${place === null ? "" : ` at ${place}`}${isMixed ? ", with different messages, the first" : ""}: ${message.replace(/^AssertionError: /, "")}`;
    const messages = groupExceptions(same).map(({ total: { text, count, hasOtherTexts = false } }) => ({
      text: textOf(text, hasOtherTexts),
      count,
      message: hasOtherTexts ? null : text,
    }));
    const isMixed = messages.some(({ message }) => message !== text);
    return {
      ...idsOf(kind, place),
      text: textOf(text, isMixed),
      count: sumOf(same, ({ count }) => count),
      outOf: sumOf(rows, ({ functionMs, failed }) => functionMs.count + failed),
      messages,
    };
  });
  const byRoute = [...Map.groupBy(rows.flatMap(responsesOf), ({ route }) => route)];
  const statuses = byRoute.flatMap(([route, responses]) =>
    [...Map.groupBy(responses, ({ status }) => status)]
      .filter(([status]) => status >= ERROR_STATUS_MIN)
      .map(([status, same]) => ({
        ...(route === null ? idsOf(`${status}`) : idsOf(`${status}`, route)),
        text: `${subject} gets status ${status}${route === null ? "" : ` from ${route}`}`,
        count: sumOf(same, ({ count }) => count),
        outOf: sumOf(responses, ({ count }) => count),
      })),
  );
  return [...exceptions, ...statuses];
}

/** A response that the function has built or got in another way than by `app.fetch` has no route. */
function responsesOf({ statuses = {}, routeStatuses = [] }: FunctionRow): readonly Responses[] {
  const others = Object.entries(statuses).map(([status, all]) => ({
    route: null,
    status: Number(status),
    count: all - sumOf(routeStatuses, (it) => (it.status === Number(status) ? it.count : 0)),
  }));
  return [...routeStatuses, ...others.filter(({ count }) => count > 0)];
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
