// The uncertainty of a sampled run's numbers: how a report stores it, and how it is shown.
import { formatNumber } from "@kvorum/base";
import { z } from "zod";

/**
 * By a number's path within its row, such as `writeMs.p99`: the range in which a run of every operation has it in about 95% of the
 * cases; null: there is no upper bound. A number without an entry is exact. Only the rows of a sampled run have this field.
 */
export const uncertaintyField = {
  uncertainty: z
    .record(z.string(), z.tuple([z.number(), z.number().nullable()]).readonly())
    .readonly()
    .optional(),
};

export type Uncertainty = NonNullable<z.output<typeof uncertaintyField.uncertainty>>;

export interface UncertainRow {
  readonly uncertainty?: Uncertainty | undefined;
}

export function uncertaintyOf(
  { uncertainty }: UncertainRow,
  name: string,
  value: number,
): readonly [low: number, high: number] {
  const [low, high] = uncertainty?.[name] ?? [value, value];
  return [low, high ?? Infinity];
}

/** A formatted number with its uncertainty: `120 ms ±3%`, `80 ms to 300 ms`, or `at least 80 ms`. A wide range is shown without the number. */
export function withMargin(
  row: UncertainRow,
  name: string,
  value: number,
  format: (value: number) => string = formatNumber,
): string {
  const [low, high] = uncertaintyOf(row, name, value);
  if (high === Infinity && low < high) {
    return low === 0 ? "unknown" : `at least ${format(low)}`;
  }
  const percent = Math.ceil((100 * Math.max(high - value, value - low)) / value);
  if (low === high || format(low) === format(high)) {
    return format(value);
  }
  return percent <= MARGIN_PERCENT_MAX && !format(value).endsWith("%")
    ? `${format(value)} ±${percent}%`
    : `${format(low)} to ${format(high)}`;
}

/** A wider range is rarely symmetric. */
const MARGIN_PERCENT_MAX = 25;

/** A copy in which every uncertain number is at one end of its range. */
export function atEndOfRange<T>(tree: T, end: 0 | 1, row: UncertainRow = {}, path = ""): T {
  if (typeof tree === "number") {
    return uncertaintyOf(row, path.slice(1), tree)[end] as T;
  }
  if (typeof tree !== "object" || tree === null) {
    return tree;
  }
  if (Array.isArray(tree)) {
    return tree.map((element) => atEndOfRange(element, end)) as T;
  }
  const [own, prefix] = "uncertainty" in tree ? [tree as UncertainRow, ""] : [row, path];
  return Object.fromEntries(
    Object.entries(tree).map(([key, it]) => [key, atEndOfRange(it, end, own, `${prefix}.${key}`)]),
  ) as T;
}
