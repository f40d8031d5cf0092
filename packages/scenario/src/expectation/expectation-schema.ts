// An expectation: a metric, with its region, phase, percentile and bounds.
import { ERROR_CODES } from "@kvorum/base";
import { z } from "zod";
import { durationText, nameText } from "../common-schema.ts";
import {
  EXPOSURE_METRICS,
  LINK_METRICS,
  OUTAGE_METRICS,
  REGION_COUNTS,
  REGION_METRICS,
  RUN_METRICS,
} from "../report/metrics.ts";

function namesOf<Metric extends string>(table: Readonly<Record<Metric, unknown>>): readonly Metric[] {
  return Object.keys(table) as Metric[];
}

const PERCENTILES = ["min", "p50", "p90", "p99", "p999", "max"] as const;

const BOUND_NAMES = ["below", "above", "atMost", "atLeast", "equals", "near"] as const;

const boundFields = {
  below: z.number().optional().describe("the metric is less than this"),
  above: z.number().optional().describe("the metric is greater than this"),
  atMost: z.number().optional().describe("the metric is at most this"),
  atLeast: z.number().optional().describe("the metric is at least this"),
  equals: z.number().optional().describe("the metric equals this"),
  near: z
    .strictObject({
      value: z.number(),
      within: z.number().gt(0).describe("absolute tolerance, in the metric's unit"),
      percent: z.number().gt(0).optional().describe("relative tolerance in percent; the larger tolerance applies"),
    })
    .readonly()
    .optional(),
};

const regionFields = {
  region: z.string().describe("the client region"),
  phase: nameText.optional().describe("only what happened in this phase; default: in all recorded ones"),
};

const distributionExpectation = z
  .strictObject({
    figure: z.enum(REGION_METRICS.map(({ name }) => name)).describe("a distribution in ms"),
    ...regionFields,
    percentile: z.enum([...PERCENTILES, "count"]),
    timesRttTo: z
      .string()
      .optional()
      .describe("the bounds are multiples of the configured round trip between the region and this one"),
    ...boundFields,
  })
  .readonly();

const countExpectation = z
  .strictObject({
    figure: z.enum(namesOf(REGION_COUNTS)).describe("a count of one client region"),
    ...regionFields,
    ...boundFields,
  })
  .readonly();

const visibilityExpectation = z
  .strictObject({
    figure: z
      .literal("visibleShare")
      .describe("P(visible after t): the share of probes, 0..1, that a read so long after the acknowledgement returns"),
    region: regionFields.region,
    after: durationText,
    ...boundFields,
  })
  .readonly();

const exposureExpectation = z
  .strictObject({
    figure: z.enum(namesOf(EXPOSURE_METRICS)).describe("unreplicated data at its peak"),
    region: z.string().describe("the region that is shipped to"),
    phase: regionFields.phase,
    ...boundFields,
  })
  .readonly();

const linkExpectation = z
  .strictObject({
    figure: z
      .enum(namesOf(LINK_METRICS))
      .describe("traffic between datacenters; of several links the sum of bytes, or the highest utilization"),
    from: z.string().describe("a datacenter, or a region with datacenters"),
    to: z.string().describe("a datacenter, or a region with datacenters"),
    phase: regionFields.phase,
    ...boundFields,
  })
  .readonly();

const errorExpectation = z
  .strictObject({
    figure: z.literal("operations.errors").describe("operations that failed with one code"),
    code: z.enum(Object.keys(ERROR_CODES) as [string, ...string[]]),
    ...regionFields,
    ...boundFields,
  })
  .readonly();

const workloadExpectation = z
  .strictObject({
    figure: z.literal("workload").describe("a counter of a workload"),
    workload: nameText,
    count: z.string().describe("such as undelivered of a queue, brokenSums of a bank, drift of counters"),
    ...boundFields,
  })
  .readonly();

const outageExpectation = z
  .strictObject({
    figure: z.enum(namesOf(OUTAGE_METRICS)).describe("a result of the availability probe, for the worst outage"),
    fault: nameText.optional().describe("only outages attributed to the fault of this name"),
    ...boundFields,
  })
  .readonly();

const runExpectation = z
  .strictObject({
    figure: z.enum(namesOf(RUN_METRICS)).describe("a metric of the whole run"),
    ...boundFields,
  })
  .readonly();

/** One expectation. Its required fields depend on the metric. */
export const expectationSchema = z
  .discriminatedUnion("figure", [
    distributionExpectation,
    countExpectation,
    visibilityExpectation,
    exposureExpectation,
    linkExpectation,
    errorExpectation,
    workloadExpectation,
    outageExpectation,
    runExpectation,
  ])
  .superRefine((expectation, context) => {
    if (BOUND_NAMES.every((name) => expectation[name] === undefined)) {
      context.addIssue({ code: "custom", message: `an expectation needs a bound: ${BOUND_NAMES.join(", ")}` });
    }
  });

export type Expectation = z.output<typeof expectationSchema>;
