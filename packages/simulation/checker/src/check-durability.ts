// Durability: acknowledged commits are in the log, rejected ones are not, and the log is ordered.
//
// A loss is allowed only if a lost-write certificate lists it. Listing a write that was not lost is also a violation.
import type { CommittedHistory } from "./committed-history.ts";
import { describeOperation } from "./completed-operation.ts";
import type { MutationRecord } from "./history.ts";
import type { LogicalCommit } from "./logical-commit.ts";
import { commitIdToText, type LogCommit, type ReplicatedLog } from "./replicated-log.ts";
import { type Verdict, VerdictBuilder } from "./verdict.ts";

export interface DurabilitySubject {
  readonly history: CommittedHistory;
  /** The cluster's final log. */
  readonly log: ReplicatedLog;
  /** Versionstamps on the lost-write certificates of all forced failovers. */
  readonly certificate: ReadonlySet<string>;
}

/** Checks every acknowledged and every refused commit, and the order of the log. */
export function checkDurability({ history, log, certificate }: DurabilitySubject): Verdict {
  const builder = new VerdictBuilder("durability");
  checkOrder(log, builder);
  const byVersionstamp = new Map(log.commits.map((commit) => [commit.versionstamp, commit]));
  for (const versionstamp of certificate) {
    if (byVersionstamp.has(versionstamp)) {
      builder.violate(`the certificate says that ${versionstamp} was lost, but it is in the log`);
    }
  }
  const traces = new LogTraces(log.commits, history.commits);
  for (const commit of history.commits) {
    if (commit.outcome === "ok" && commit.versionstamp !== null) {
      builder.countChecked();
      checkAcknowledged(commit, byVersionstamp.get(commit.versionstamp), certificate, builder);
    } else if (commit.outcome === "ok") {
      builder.countInconclusive();
    } else if (commit.outcome !== "unknown") {
      checkRefused(commit, traces, builder);
    }
  }
  return builder.verdict();
}

function checkOrder(log: ReplicatedLog, builder: VerdictBuilder): void {
  for (const commits of [log.commits, ...log.branches.map((branch) => branch.commits)]) {
    let last = "";
    for (const { versionstamp } of commits) {
      if (versionstamp <= last) {
        builder.violate(`the log has ${versionstamp} behind ${last}: versionstamps must increase`);
      }
      last = versionstamp;
    }
  }
}

function checkAcknowledged(
  commit: LogicalCommit,
  found: LogCommit | undefined,
  certificate: ReadonlySet<string>,
  builder: VerdictBuilder,
): void {
  const { operation, versionstamp } = commit;
  if (versionstamp === null || (found === undefined && certificate.has(versionstamp))) {
    return;
  }
  if (found === undefined) {
    builder.violate(
      `${describeOperation(operation)} was acknowledged at ${versionstamp}, and the log does not have it`,
      operation,
    );
  } else if (signatureOf(found.mutations) !== signatureOf(commit.mutations)) {
    builder.violate(
      `${describeOperation(operation)} was acknowledged at ${versionstamp}, and the log has other mutations there: ${signatureOf(found.mutations)} instead of ${signatureOf(commit.mutations)}`,
      operation,
    );
  }
}

function checkRefused(commit: LogicalCommit, traces: LogTraces, builder: VerdictBuilder): void {
  const { operation } = commit;
  if (!traces.canDetermine(commit)) {
    builder.countInconclusive();
    return;
  }
  builder.countChecked();
  const versionstamp = traces.findVersionstamp(commit);
  if (versionstamp !== undefined) {
    builder.violate(`${describeOperation(operation)} was refused, and the log has it at ${versionstamp}`, operation);
  }
}

/** Finds a commit in the log by its id, or by mutations that are unique to it. */
class LogTraces {
  readonly #byId = new Map<string, string>();
  readonly #bySignature = new Map<string, string>();
  readonly #askedBySignature = new Map<string, number>();

  constructor(log: readonly LogCommit[], asked: readonly LogicalCommit[]) {
    for (const { versionstamp, commitId, mutations } of log) {
      if (commitId !== null) {
        this.#byId.set(commitIdToText(commitId), versionstamp);
      }
      this.#bySignature.set(signatureOf(mutations), versionstamp);
    }
    for (const { mutations } of asked) {
      const signature = signatureOf(mutations);
      this.#askedBySignature.set(signature, (this.#askedBySignature.get(signature) ?? 0) + 1);
    }
  }

  canDetermine(commit: LogicalCommit): boolean {
    return (commit.operation.commitId !== null && this.#byId.size > 0) || this.#isUnmistakable(commit);
  }

  findVersionstamp(commit: LogicalCommit): string | undefined {
    const { commitId } = commit.operation;
    const byId = commitId === null ? undefined : this.#byId.get(commitIdToText(commitId));
    return byId ?? (this.#isUnmistakable(commit) ? this.#bySignature.get(signatureOf(commit.mutations)) : undefined);
  }

  /** Whether the commit sets a key, and no other commit in the history has the same mutations. */
  #isUnmistakable({ mutations }: LogicalCommit): boolean {
    const isSetting = mutations.some(({ kind }) => kind === "set");
    return isSetting && this.#askedBySignature.get(signatureOf(mutations)) === 1;
  }
}

/** Mutations as text: equal for commits that do the same. */
export function signatureOf(mutations: readonly MutationRecord[]): string {
  return JSON.stringify(
    mutations.map((mutation) => (mutation.kind === "set" ? [mutation.key, mutation.value] : [mutation.key])),
  );
}
