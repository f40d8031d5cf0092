// Faults that made reports false during outages and overload.
import type { Mutant } from "./mutant.ts";

const TRUE_REPORTS = { test: "test/replication/replica/true-reports.test.ts" };

export const MEASUREMENT_MUTANTS: readonly Mutant[] = [
  {
    name: "advancing-transfer-restarts",
    pitfall: "a learner leaves a source that is delivering its backlog, and pulls the same entries again",
    edits: [
      {
        file: "packages/core/replica/src/shipping/source-timeouts.ts",
        find: "const freshAtMs = Number.isNaN(asOfMs) ? active.deliveredAtMs : Math.max(asOfMs, active.deliveredAtMs);",
        replace:
          "const freshAtMs = hasBacklog && active.heardAtMs > active.startedAtMs ? now - 1e9 : Math.max(asOfMs, active.deliveredAtMs);",
      },
    ],
    killedBy: { checker: "catch-up-rate" },
  },
  {
    name: "fixed-shipping-window",
    pitfall: "an 8 MiB window is sent into a thin link by every source that a learner tries",
    edits: [
      {
        file: "packages/core/replica/src/transfer/transfer-window.ts",
        find: "< this.#sizeBytes;",
        replace: "< 8 * 1024 * 1024;",
      },
    ],
    killedBy: TRUE_REPORTS,
  },
  {
    name: "snapshot-hides-lag",
    pitfall: "entries that a snapshot skips have no lag",
    edits: [
      {
        file: "packages/scenarios/scenario/src/analysis/region-tallies.ts",
        find: "if (step.isLearner) {",
        replace: "if (step.isLearner && !replica.steps.snapshot.some(({ index }) => index === step.index)) {",
      },
    ],
    killedBy: TRUE_REPORTS,
  },
  {
    name: "undecided-read-is-fresh",
    pitfall: "a read that is pending when a snapshot is installed counts as fresh",
    edits: [
      {
        file: "packages/server/measurements/src/pending-read.ts",
        find: "if (sinceMs < this.readAtMs) {",
        replace: "if (false) {",
      },
    ],
    killedBy: { test: "packages/server/measurements/src/stale-read-ledger.test.ts" },
  },
  {
    name: "bandwidth-per-datacenter",
    pitfall: "each pair of datacenters gets the whole bandwidth of the link between their regions",
    edits: [
      {
        file: "packages/core/wan/src/wan-model.ts",
        find: "settings.sharedBetween && sharedQueueName(...settings.sharedBetween)",
        replace: "null",
      },
    ],
    killedBy: TRUE_REPORTS,
  },
  {
    name: "saturation-only-at-the-end",
    pitfall: "an overload is reported only if it lasts until the end of its phase",
    edits: [
      {
        file: "packages/scenarios/scenario/src/analysis/find-saturation.ts",
        find: "flatMap(fullPeriodsOf).flatMap(",
        replace:
          "flatMap(fullPeriodsOf).filter((it) => it.at(-1).toMs > this.#record.originAtMs + phases[0].fromMs + phases[0].durationMs - 500).flatMap(",
      },
    ],
    killedBy: TRUE_REPORTS,
  },
  {
    name: "warm-up-counts",
    pitfall: "lag and stale reads include the warm-up",
    edits: [
      {
        file: "packages/scenarios/scenario/src/analysis/region-tallies.ts",
        find: "phase?.recorded &&",
        replace: "phase !== undefined &&",
      },
    ],
    killedBy: TRUE_REPORTS,
  },
];
