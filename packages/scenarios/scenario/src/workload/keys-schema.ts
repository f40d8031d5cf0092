// Which keys a workload touches, and how evenly.
import { z } from "zod";
import { KEY_COUNT_MAX } from "../limits.ts";

const distributionSchema = z.enum(["uniform", "zipf", "latest", "hot-spot"]);

/** Workloads with the same prefix share their keys. */
export const keysSchema = z
  .strictObject({
    prefix: z.string().min(1).max(64).default("scenario").describe("first part of every key"),
    count: z.int().min(1).max(KEY_COUNT_MAX).describe("number of keys"),
    distribution: distributionSchema
      .optional()
      .describe(
        "How keys are chosen. `latest` is a Zipf distribution that favors recently written keys. `hot-spot` sends " +
          "`hotPercent` of the operations to a few keys. The default is `uniform`. If the workload sets `ycsb`, the " +
          "default is `zipf`, except that `ycsb: d` uses `latest`.",
      ),
    theta: z
      .number()
      .gt(0)
      .max(5)
      .optional()
      .describe("skew of zipf and latest: the key of rank r is drawn in proportion to 1 / r^theta; default: 0.99"),
    hotKeys: z.int().min(1).optional().describe("hot-spot: the number of hot keys; default: 1"),
    hotPercent: z
      .number()
      .min(0)
      .max(100)
      .optional()
      .describe("hot-spot: percent of operations on the hot keys; default: 80"),
  })
  .readonly();

export type Distribution = z.output<typeof distributionSchema>;

/** As written in the file. */
type WrittenKeys = z.output<typeof keysSchema>;

/** Reports settings that have no effect, or an unintended one, under this distribution. */
export function problemsOfKeys(
  keys: WrittenKeys,
  distribution: Distribution,
): readonly { readonly field: keyof WrittenKeys; readonly message: string }[] {
  const isSkewed = distribution === "zipf" || distribution === "latest";
  const isHotSpot = distribution === "hot-spot";
  const strayHot = (["hotKeys", "hotPercent"] as const).filter((field) => keys[field] !== undefined && !isHotSpot);
  const hotKeys = isHotSpot ? (keys.hotKeys ?? 0) : 0;
  return [
    ...(keys.theta !== undefined && !isSkewed
      ? [{ field: "theta" as const, message: `theta applies to zipf and latest, and these keys are ${distribution}` }]
      : []),
    ...strayHot.map((field) => ({
      field,
      message: `${field} applies to hot-spot, and these keys are ${distribution}`,
    })),
    ...(hotKeys > keys.count
      ? [{ field: "hotKeys" as const, message: `a hot spot has ${keys.count} keys at most, found ${hotKeys}` }]
      : []),
  ];
}

/** With every default filled in. */
export function keysFrom({ theta, hotKeys, hotPercent, ...rest }: WrittenKeys, distribution: Distribution) {
  return { ...rest, distribution, theta: theta ?? 0.99, hotKeys: hotKeys ?? 1, hotPercent: hotPercent ?? 80 };
}

export type Keys = Readonly<ReturnType<typeof keysFrom>>;
