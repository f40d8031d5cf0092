// Turns the arguments of a test cluster's fault call into a link change, so that simulated and container clusters accept the same ones.
import { KvorumError } from "@kvorum/base";
import type { LinkChange } from "@kvorum/wan";

/** The direction of a link fault. */
export interface LinkDirection {
  /** From the first place to the second only. Default: false. */
  readonly oneWay?: boolean | undefined;
}

/** The name of each fault's amount in its options, and in a LinkChange. */
const AMOUNTS = {
  slow: ["rttMs", "rttMs"],
  loss: ["percent", "lossPercent"],
  bandwidth: ["bytesPerSecond", "bandwidthBytesPerSecond"],
} as const;

/**
 * @param options with the fault's amount, or the amount alone
 * @throws KvorumError invalid_argument — an argument has the wrong type, as is possible in JavaScript
 */
export function linkFault(
  name: "partition" | keyof typeof AMOUNTS,
  [from, to = null]: readonly [string, string | null | undefined],
  options: number | object | undefined,
): LinkChange {
  if (typeof from !== "string" || (to !== null && typeof to !== "string")) {
    const found = `${typeof from} and ${to === null ? "null" : typeof to}`;
    throw new KvorumError(
      "invalid_argument",
      `${name}() takes a place, and then a second place or null; found ${found}`,
    );
  }
  const link = { from, to, bothWays: name === "slow" || !Object(options).oneWay };
  if (name === "partition") {
    return { ...link, partitioned: true };
  }
  const [option, field] = AMOUNTS[name];
  const amount: unknown = typeof options === "number" ? options : Object(options)[option];
  if (typeof amount !== "number") {
    throw new KvorumError(
      "invalid_argument",
      `${name}() takes a number or { ${option} } as its third argument; found ${JSON.stringify(options)}`,
    );
  }
  return { ...link, [field]: amount };
}
