// The timeline of a scenario: which fault is injected where, when, and for how long.
import { type FaultAction, plannedFaultSchema, RANDOM_FAULT_NAMES } from "@kvorum/cluster";
import { z } from "zod";
import { durationText, nameText, positiveDurationText } from "../common-schema.ts";
import { FAULT_REPEATS_MAX, RANDOM_FAULTS_MAX } from "../limits.ts";

/** A fault as a timeline writes it. */
export type FaultInput = z.input<typeof plannedFaultSchema>;

const conditionSchema = z
  .discriminatedUnion("event", [
    z.strictObject({
      event: z.enum(["leader-elected", "leader-lost"]).describe("a leader was elected, or there is none"),
    }),
    z.strictObject({
      event: z.literal("caught-up").describe("the region has applied everything that was committed a second ago"),
      region: z.string().optional().describe("default: all learners"),
    }),
    z.strictObject({
      event: z.literal("behind").describe("every datacenter of the region lags or is down"),
      region: z.string().optional().describe("default: any one learner"),
      entries: z.int().min(1).default(1).describe("minimum number of entries"),
    }),
    z.strictObject({
      event: z.literal("fault-ended").describe("a fault was healed or has finished"),
      fault: nameText.describe("the name of the fault"),
    }),
  ])
  .readonly();

export type Condition = z.output<typeof conditionSchema>;

/** An event by its name alone, or with what it needs. */
const whenSchema = z.union([
  z.enum(["leader-elected", "leader-lost", "caught-up"]).transform((event): Condition => ({ event })),
  conditionSchema,
]);

const stepFields = {
  name: nameText.optional().describe("names the fault in reports, conditions and expectations"),
  for: positiveDurationText.optional().describe("the fault is healed after this time"),
};

const repeats = z.int().min(1).max(FAULT_REPEATS_MAX);

const timedStep = z.strictObject({
  at: durationText.describe("since the start of the load"),
  every: positiveDurationText.optional().describe("interval between repeated injections"),
  times: repeats.optional().describe("number of injections; default: one, or with `every` until the load ends"),
  fault: plannedFaultSchema.describe("what is injected, and where"),
  ...stepFields,
});

const conditionalStep = z.strictObject({
  when: whenSchema.describe("a condition, awaited after the previous step"),
  after: durationText.prefault("0s").describe("delay after the condition is met"),
  times: repeats.default(1).describe("how often: the condition is awaited again after every injection"),
  fault: plannedFaultSchema.describe("what is injected, and where"),
  ...stepFields,
});

const randomStep = z.strictObject({
  random: z
    .strictObject({
      from: durationText.prefault("0s").describe("the earliest injection, since the start of the load"),
      until: durationText.describe("the end of the period of injections"),
      count: z.int().min(1).max(RANDOM_FAULTS_MAX).describe("number of faults"),
      kinds: z.array(z.enum(RANDOM_FAULT_NAMES)).min(1).readonly().describe("the kinds to draw from"),
      for: positiveDurationText.prefault("2s").describe("each is healed after this time"),
      chaos: z
        .boolean()
        .optional()
        .describe("every kind in turn, on any link and more often on the leader; the quorum may be lost"),
      targets: z
        .partialRecord(z.enum(RANDOM_FAULT_NAMES), z.array(z.string()).min(1))
        .optional()
        .describe("limits a kind to these datacenters"),
    })
    .transform(({ from, until, for: duration, ...rest }) => ({
      ...rest,
      fromMs: from,
      untilMs: until,
      forMs: duration,
    }))
    .readonly()
    .describe("drawn from the seed, one datacenter of the primary region at a time"),
});

/** A step of the timeline: timed, conditional or random. */
export const timelineStepSchema = z.union([
  timedStep.transform(({ at, every, times, for: duration, ...rest }) => ({
    kind: "timed" as const,
    ...rest,
    atMs: at,
    everyMs: every ?? null,
    /** Null: until the load is over. */
    times: times ?? (every === undefined ? 1 : null),
    forMs: duration ?? null,
  })),
  conditionalStep.transform(({ after, for: duration, ...rest }) => ({
    kind: "conditional" as const,
    ...rest,
    afterMs: after,
    forMs: duration ?? null,
  })),
  randomStep.transform(({ random }) => ({ kind: "random" as const, ...random })),
]);

export type TimelineStep = Readonly<z.output<typeof timelineStepSchema>>;

/** The kinds that a step may inject. */
export function faultKindsOf(step: TimelineStep): readonly FaultAction["kind"][] {
  return step.kind === "random" ? step.kinds : [step.fault.kind];
}
