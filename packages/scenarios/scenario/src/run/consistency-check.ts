// The consistency check of a run. The history is spooled while the load runs and checked afterwards, so that checking adds nothing
// to the measured latencies.
import { formatCount } from "@kvorum/base";
import { type CompletedOperation, checkStream, commitIdToText, type HistoryEvent } from "@kvorum/checker";
import type { Cluster, ClusterNodeStatus } from "@kvorum/cluster";
import { type Check, type ConsistencyRow, leaveUnchecked, requireExamined } from "@kvorum/report";
import { HISTORY_OBJECTS_MAX, REPORTED_VIOLATIONS_MAX } from "../limits.ts";
import { abandonedBranches, lastVersionstampOf } from "../recording/abandoned-branches.ts";
import type { FinalLog } from "../recording/acknowledged-writes.ts";
import { ClientHistory } from "../recording/client-history.ts";
import type { ClusterMonitor } from "../recording/cluster-monitor.ts";
import { Spool } from "../recording/spool.ts";

export interface CheckedRun {
  /** The most advanced node before the first operation and after the last. */
  readonly start: ClusterNodeStatus;
  readonly end: ClusterNodeStatus;
  readonly log: FinalLog;
  readonly monitor: ClusterMonitor;
  readonly hasAdversary: boolean;
}

const NS_PER_MS = 1e6;
/** The SDK guarantees that a commit which fails with one of these has not reached the log. */
const NOT_APPLIED_CODES: readonly unknown[] = ["deadline_exceeded", "unreachable", "region_fenced"];

export class ConsistencyCheck {
  readonly history: ClientHistory;
  readonly #originMs: number;
  readonly #events: Spool<HistoryEvent>;
  #unknownOutcomes = 0;
  /** Commit ids, by process. */
  readonly #inFlight = new Map<string, string>();
  /** The ids of the commits that timed out. */
  readonly #timedOut = new Set<string>();
  /** The versionstamps of those that are in the log, by id. */
  readonly #logged = new Map<string, string>();
  /** A commit that the SDK rejects for a full queue gets no sequence number, so that the later recorded ids are wrong. */
  #areIdsExact = true;

  constructor({ clock, mode }: Pick<Cluster, "clock" | "mode">, onEvent?: (event: HistoryEvent) => void) {
    this.#events = new Spool(mode === "sim" ? HISTORY_OBJECTS_MAX : 0);
    this.#originMs = clock.nowMs();
    this.history = new ClientHistory({
      nowNs: () => Math.round((clock.nowMs() - this.#originMs) * NS_PER_MS),
      sink: (event) => {
        this.#record(event);
        onEvent?.(event);
      },
    });
  }

  async check(run: CheckedRun): Promise<ConsistencyRow> {
    const { start, end, log } = run;
    // The final log does not tell what happened on an abandoned branch.
    const canResolve = this.#timedOut.size > 0 && this.#areIdsExact && log.isComplete && start.epoch === end.epoch;
    if (canResolve) {
      await this.#locateTimedOut(log);
    }
    const rejectedButLogged = new Set<string>();
    const unverifiedReads = this.history.readsOfOtherDatabases;
    const counts = { commits: 0, strong: 0, session: 0, bounded: 0, eventual: 0, unverifiedReads };
    const found = checkStream(this.#events, {
      startVersionstamp: lastVersionstampOf({ epoch: start.epoch, index: start.commitIndex }),
      branches: abandonedBranches(end.lineage),
      amend: (operation) =>
        this.#withIncarnation(canResolve ? this.#resolve(operation, rejectedButLogged) : operation, run),
      onChecked: ({ kind, completion, level, reads }) => {
        const name = kind !== "read" ? "commits" : reads.length > 0 ? level : "unverifiedReads";
        counts[name] += completion?.type === "ok" ? 1 : 0;
      },
    });
    const violations = [
      ...[...rejectedButLogged].map((message) => ({ checker: "durability", message })),
      ...found.map(({ checker, message }) => ({ checker, message })),
    ];
    const unknownOutcomes = this.#unknownOutcomes;
    return { ...counts, unknownOutcomes, violations: violations.slice(0, REPORTED_VIOLATIONS_MAX) };
  }

  close(): void {
    this.#events.close();
  }

  #record(event: HistoryEvent): void {
    const { type, process, commitId, error } = event;
    this.#events.add(event, 1 + ((event.reads ?? event.mutations ?? event.keys)?.length ?? 0));
    this.#unknownOutcomes += type === "info" ? 1 : 0;
    this.#areIdsExact &&= error !== "resource_exhausted";
    const id = this.#inFlight.get(process);
    this.#inFlight.delete(process);
    if (commitId !== undefined) {
      this.#inFlight.set(process, commitIdToText(commitId));
    } else if (id !== undefined && (type === "info" || NOT_APPLIED_CODES.includes(error))) {
      this.#timedOut.add(id);
    }
  }

  /** The first copy of a commit counts, unless its client had abandoned it by then. */
  async #locateTimedOut(log: FinalLog): Promise<void> {
    const floors = new Map<string | null, number>();
    for await (const { clientId, sequence, finishedBelow, versionstamp } of log) {
      const floor = Math.max(floors.get(clientId) ?? 0, finishedBelow);
      floors.set(clientId, floor);
      const id = commitIdToText({ clientId: clientId ?? "", sequence });
      if (sequence >= floor && this.#timedOut.has(id) && !this.#logged.has(id)) {
        this.#logged.set(id, versionstamp);
      }
    }
  }

  #resolve(operation: CompletedOperation, rejectedButLogged: Set<string>): CompletedOperation {
    const { commitId, completion, outcome, checks, process, error } = operation;
    if (commitId === null || completion === null) {
      return operation;
    }
    const id = commitIdToText(commitId);
    if (!this.#timedOut.has(id)) {
      return operation;
    }
    const versionstamp = this.#logged.get(id);
    if (versionstamp === undefined) {
      return { ...operation, outcome: "refused" };
    }
    if (outcome === "refused") {
      rejectedButLogged.add(`a commit of ${process} failed with ${error}, but the log has it at ${versionstamp}`);
    }
    // The log does not tell whether checks passed.
    const hasChecks = checks.length > 0 || this.history.hasOmittedChecks(id);
    return outcome === "unknown" && !hasChecks ? { ...operation, outcome: "ok", versionstamp } : operation;
  }

  /** Reads must not go backwards within one process. The adversary holds eventual reads behind the others. */
  #withIncarnation(operation: CompletedOperation, { monitor, hasAdversary }: CheckedRun): CompletedOperation {
    const { provenance, invokedAtNs, completedAtNs, level } = operation;
    if (provenance === null) {
      return operation;
    }
    const interval = {
      fromMs: this.#originMs + invokedAtNs / NS_PER_MS,
      toMs: this.#originMs + completedAtNs / NS_PER_MS,
    };
    const known =
      hasAdversary && level !== "strong" ? undefined : monitor.findIncarnation(provenance.datacenter, interval);
    return { ...operation, provenance: { ...provenance, incarnation: known ?? null } };
  }
}

export function consistencyCheckOf(row: ConsistencyRow): Check {
  const { violations, commits, strong, session, bounded, eventual, unverifiedReads = 0 } = row;
  const [first] = violations;
  const reads = strong + session + bounded + eventual;
  const examined = `${commits} commits; ${strong} strong, ${session} session, ${bounded} bounded and ${eventual} eventual reads`;
  const skipped = unverifiedReads === 0 ? "" : `; ${formatCount(unverifiedReads, "read")} could not be verified`;
  const check = {
    name: "consistency: the history satisfies every requested consistency level",
    ok: first === undefined,
    detail: first === undefined ? `${examined}${skipped}` : `${first.checker}: ${first.message}`,
  };
  return check.ok && reads === 0 && unverifiedReads > 0
    ? leaveUnchecked(check, "no read could be verified, as with summed or expired keys, or in a named database")
    : requireExamined(commits + reads, check);
}
