// The checks at the end of a run: the clients' history and the final state, each against the log.
import { checkHistory, type HistoryEvent } from "@kvorum/checker";
import type { StateStore } from "@kvorum/replica";
import type { Probes } from "../trace/probes.ts";
import type { Violation } from "../trace/violation.ts";
import { checkArithmetic } from "./check-arithmetic.ts";
import { checkQueueLog } from "./check-queue-log.ts";
import type { LostBranch } from "./lost-branches.ts";
import type { Replay, ReplayedEntry } from "./replay.ts";

/** The surviving lineage from its first entry, and what forced failovers abandoned. */
export interface FinalLog extends Replay {
  readonly lost: readonly LostBranch[];
}

export interface FinishedRun {
  readonly history: readonly HistoryEvent[];
  /** Null if entries were compacted before they were inspected. */
  readonly log: FinalLog | null;
  /** Undefined if the replicas never agreed. */
  readonly state: StateStore | undefined;
}

export function checkRun({ history, log, state }: FinishedRun, probes: Probes): readonly Violation[] {
  const { entries = [], lost = [] } = log ?? {};
  const { violations, reports } = checkHistory(history, {
    log: log && { commits: log.commits, branches: lost.map(({ branch }) => branch) },
    certificate: new Set(lost.flatMap(({ certified }) => certified)),
    clockErrorMs: 0,
  });
  for (const { checker, checked } of reports.filter((report) => report.checked > 0)) {
    probes.hit(`judged_${checker}`, checked);
  }
  countSweeps(entries, probes);
  return [
    ...violations.map(({ checker, message }) => ({ judge: checker, message })),
    ...(state?.read((reader) => checkArithmetic(entries, reader)) ?? []).map((message) => ({
      judge: "counter",
      message,
    })),
    ...checkQueueLog(entries, probes).map((message) => ({ judge: "queue", message })),
  ];
}

function countSweeps(entries: readonly ReplayedEntry[], probes: Probes): void {
  const sweeps = entries.filter(({ commands }) => commands[0]?.kind === "sweep");
  for (const [i, { entry, applied }] of sweeps.entries()) {
    if (applied.writtenKeys.length > 0) {
      probes.hit("record_expired", applied.writtenKeys.length);
    }
    if (i > 0 && sweeps[i - 1]?.entry.term !== entry.term) {
      probes.hit("sweep_after_leader_change");
    }
  }
}
