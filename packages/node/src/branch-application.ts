// Reapplies the writes of a quarantined branch in order, each at most once however often the branch is applied. Other
// commands are skipped: sweeps and listener steps are obsolete, and a drop would delete newer writes. So is a write
// that conflicts with one since the fork (branch-conflicts.ts).
//
// A command keeps its commit id, so a client that is still retrying gets its result. If the client has since
// declared that id finished, it would be rejected. If the log shows no retry, the command then uses a branch id: one
// client per branch and term, with the command's position in the term as its sequence. That is the same in every copy
// of the branch (Raft's log matching).

import { createHash } from "node:crypto";
import { setTimeout as delay } from "node:timers/promises";
import {
  bytesToHex,
  isTransient,
  KvorumError,
  type LogIndex,
  parseClientId,
  type Region,
  type Term,
} from "@kvorum/base";
import { encodeKey, partsOfVersionstamp, READ_RANGES_MAX, singleKeyRange, type Versionstamp } from "@kvorum/keyspace";
import {
  type AtomicWrite,
  COMMIT_WINDOW_MAX,
  type Command,
  type CommitId,
  decodeCommand,
  decodePayload,
  type Gateway,
  type Operation,
  type Outcome,
  replacesValue,
  TOKEN_DATABASE,
} from "@kvorum/kv";
import type { BranchApplyProgress, BranchApplyRequest, SinceFork } from "@kvorum/protocol";
import type { BranchStore } from "@kvorum/replica";
import { branchEntries } from "@kvorum/replica";
import { mustFindBranch } from "./branch-commands.ts";
import { BranchConflicts, type Conflict, type CurrentKeys, keysOf, nameOf, withGuards } from "./branch-conflicts.ts";
import { BRANCH_COMMIT_TIMEOUT_MS } from "./limits.ts";
import { SurvivingCommits, type SurvivingLog } from "./surviving-commits.ts";

/** How often a lagging node checks whether it has caught up, in ms. */
const BRANCH_APPLIED_POLL_MS = 20;

export interface BranchApplicationParts {
  readonly branches: BranchStore;
  readonly gateway: Gateway;
  readonly log: SurvivingLog;
  /** This node's region, to which the commits are attributed. */
  readonly region: Region;
}

const CLIENT_ID_HEX_DIGITS = 32;
const NO_PROGRESS: BranchApplyProgress = {
  applied: 0,
  checkFailed: 0,
  alreadyThere: 0,
  skipped: 0,
  skippedKeys: [],
  refused: 0,
  refusal: null,
};

/**
 * Yields the counts initially and after each entry. An entry's commands were concurrent, and are submitted
 * concurrently unless they share a key.
 * @throws KvorumError invalid_argument — there is no such branch
 * @throws KvorumError (transient) — the cluster is not accepting commits; retry from the start
 */
export async function* applyBranch(
  parts: BranchApplicationParts,
  { id, sinceFork }: BranchApplyRequest,
): AsyncGenerator<BranchApplyProgress> {
  const branch = mustFindBranch(parts.branches, id);
  let progress = NO_PROGRESS;
  yield progress;
  const application = await Application.begin(parts, branch.forkIndex, sinceFork);
  const placeInTerm = new Map<Term, number>();
  for (const entry of branchEntries(parts.branches, branch)) {
    if (entry.kind === "commands") {
      const steps = decodePayload(entry.payload).map((bytes): Step => {
        const place = (placeInTerm.get(entry.term) ?? 0) + 1;
        placeInTerm.set(entry.term, place);
        return { command: decodeCommand(bytes), substitute: commitIdOf(id, entry.term, place) };
      });
      progress = { ...progress, skippedKeys: [] };
      for (const batch of splitAtSharedKeys(steps)) {
        progress = (await application.commitAll(batch)).reduce(counted, progress);
      }
      yield progress;
    }
  }
}

interface Step {
  readonly command: Command;
  readonly substitute: CommitId;
}

type Fate =
  | Conflict
  | { readonly kind: "applied" | "alreadyThere" }
  /** Not a client commit. */
  | { readonly kind: "passedOver" };

class Application {
  readonly #parts: BranchApplicationParts;
  readonly #surviving: SurvivingCommits;
  readonly #conflicts: BranchConflicts;
  /** An upper bound on the index of every commit made before this run began. */
  readonly #startIndex: LogIndex;

  private constructor(
    parts: BranchApplicationParts,
    surviving: SurvivingCommits,
    conflicts: BranchConflicts,
    startIndex: LogIndex,
  ) {
    this.#parts = parts;
    this.#surviving = surviving;
    this.#conflicts = conflicts;
    this.#startIndex = startIndex;
  }

  static async begin(
    parts: BranchApplicationParts,
    forkIndex: LogIndex,
    sinceFork: SinceFork | null,
  ): Promise<Application> {
    const surviving = new SurvivingCommits(parts.log, forkIndex, sinceFork);
    const startIndex = await newestIndex(parts);
    await readUpTo(parts.log, surviving, startIndex);
    return new Application(parts, surviving, new BranchConflicts(forkIndex, sinceFork), startIndex);
  }

  /** @param steps none of them depends on what another writes */
  async commitAll(steps: readonly Step[]): Promise<readonly Fate[]> {
    const read = await Promise.all(
      steps.map(async (step) => ({
        step,
        current: step.command.kind === "write" ? await readKeys(this.#parts, step.command.write) : new Map(),
      })),
    );
    return await Promise.all(read.map(({ step, current }) => this.#commit(step, current)));
  }

  /** Submits synchronously, if at all, so that commands keep their order. */
  async #commit({ command, substitute }: Step, current: CurrentKeys): Promise<Fate> {
    switch (command.kind) {
      case "write":
        return addsToken(command.write)
          ? { kind: "refused", why: "a token is not added again: make a new one with kvorum token add" }
          : (this.#findSettled(command.write, command.write.commitId ?? substitute) ??
              this.#findSettled(command.write, substitute) ??
              this.#conflicts.find(command.write, current) ??
              this.#commitWrite(withGuards(command.write, current), substitute));
      case "drop_database":
        return { kind: "refused", why: `the drop of database ${JSON.stringify(command.database)} is not repeated` };
      case "queue":
      case "sweep":
        return { kind: "passedOver" };
    }
  }

  #findSettled(write: AtomicWrite, commitId: CommitId): Fate | undefined {
    const versionstamp = this.#surviving.findVersionstamp(commitId);
    if (versionstamp === undefined) {
      return undefined;
    }
    this.#conflicts.addOwn(write, versionstamp);
    return { kind: "alreadyThere" };
  }

  async #commitWrite(write: AtomicWrite, substitute: CommitId): Promise<Fate> {
    const { commitId } = write;
    if (commitId === null) {
      return this.#fateOf(write, await this.#submit({ ...write, commitId: substitute }));
    }
    if (this.#surviving.isFinished(commitId)) {
      return this.#commitAs(write, substitute);
    }
    const outcome = await this.#submit(write);
    return isReused(outcome) ? this.#commitRefused(write, commitId, substitute) : this.#fateOf(write, outcome);
  }

  /** The client advanced while this was in flight, or in the compacted part of the log. */
  async #commitRefused(write: AtomicWrite, commitId: CommitId, substitute: CommitId): Promise<Fate> {
    await readUpTo(this.#parts.log, this.#surviving, await newestIndex(this.#parts));
    const settled = this.#findSettled(write, commitId);
    if (settled !== undefined) {
      return settled;
    }
    return this.#surviving.isComplete
      ? this.#commitAs(write, substitute)
      : {
          kind: "refused",
          why: `client ${commitId.clientId} declared sequence ${commitId.sequence} finished, and the log since the fork is compacted`,
        };
  }

  async #commitAs(write: AtomicWrite, substitute: CommitId): Promise<Fate> {
    const outcome = await this.#submit({ ...write, commitId: substitute });
    return isReused(outcome) ? { kind: "alreadyThere" } : this.#fateOf(write, outcome);
  }

  #submit(write: AtomicWrite): Promise<Outcome> {
    return submit(this.#parts, { kind: "commit", write, timeoutMs: BRANCH_COMMIT_TIMEOUT_MS });
  }

  #fateOf(write: AtomicWrite, outcome: Outcome): Fate {
    switch (outcome.kind) {
      case "committed": {
        this.#conflicts.addOwn(write, outcome.versionstamp);
        this.#conflicts.addApplied(outcome.versionstamp);
        const { index } = partsOfVersionstamp(outcome.versionstamp);
        return { kind: index > this.#startIndex ? "applied" : "alreadyThere" };
      }
      case "check_failed":
        return { kind: "checkFailed" };
      case "failed":
        return refused(new KvorumError(outcome.code, outcome.message));
      case "read":
      case "queue":
      case "databases":
      case "database_dropped":
        throw new KvorumError("internal", `a commit was answered with ${outcome.kind}`);
    }
  }
}

/**
 * A command's keys are read before it is submitted, so it must wait for the earlier commands on those keys. Only a sum, a minimum or
 * a maximum does not wait for another, which cannot conflict with it.
 */
function splitAtSharedKeys(steps: readonly Step[]): readonly (readonly Step[])[] {
  const batches: Step[][] = [[]];
  const used = new Set<string>();
  const usedExclusively = new Set<string>();
  for (const step of steps) {
    const write = step.command.kind === "write" ? step.command.write : undefined;
    const names = namesOf(write);
    const exclusive = namesOf(write && { ...write, mutations: write.mutations.filter(replacesValue) });
    if (exclusive.some((name) => used.has(name)) || names.some((name) => usedExclusively.has(name))) {
      batches.push([]);
      used.clear();
      usedExclusively.clear();
    }
    batches.at(-1)?.push(step);
    for (const name of names) {
      used.add(name);
    }
    for (const name of exclusive) {
      usedExclusively.add(name);
    }
  }
  return batches;
}

function namesOf(write: AtomicWrite | undefined): readonly string[] {
  return write === undefined ? [] : keysOf(write).map((key) => nameOf({ database: write.database ?? "", key }));
}

/** The token may have been revoked since the fork, without a trace. Revocations are reapplied like any write. */
function addsToken({ database, mutations }: AtomicWrite): boolean {
  return database === TOKEN_DATABASE && mutations.some(({ kind }) => kind !== "delete");
}

function isReused(outcome: Outcome): boolean {
  return outcome.kind === "failed" && outcome.code === "sequence_reused";
}

/** A transient error aborts the run, since later commands may depend on this one. */
function refused(error: KvorumError): Fate {
  if (isTransient(error.code)) {
    throw error;
  }
  return { kind: "refused", why: `${error.code}: ${error.message}` };
}

function counted(progress: BranchApplyProgress, fate: Fate): BranchApplyProgress {
  if (fate.kind === "passedOver") {
    return progress;
  }
  const more = { ...progress, [fate.kind]: progress[fate.kind] + 1 };
  if (fate.kind === "skipped") {
    return { ...more, skippedKeys: [...more.skippedKeys, ...fate.keys] };
  }
  return fate.kind === "refused" ? { ...more, refusal: fate.why } : more;
}

function commitIdOf(branchId: string, term: Term, place: number): CommitId {
  const digest = createHash("sha256").update(`kvorum branch ${branchId} term ${term}`).digest("hex");
  return {
    clientId: parseClientId(digest.slice(0, CLIENT_ID_HEX_DIGITS)),
    sequence: place,
    finishedBelow: Math.max(1, place - COMMIT_WINDOW_MAX + 1),
  };
}

function submit({ gateway, region }: BranchApplicationParts, operation: Operation): Promise<Outcome> {
  return new Promise((resolve) => gateway.submit(operation, { clientRegion: region }, resolve));
}

/** An upper bound on all commits before this call. */
async function newestIndex(parts: BranchApplicationParts): Promise<LogIndex> {
  const { provenance } = await readStrongly(parts, "", [encodeKey(["kvorum"])]);
  return partsOfVersionstamp(provenance.versionstamp).index;
}

async function readKeys(parts: BranchApplicationParts, write: AtomicWrite): Promise<CurrentKeys> {
  const keys = keysOf(write);
  const current = new Map<string, Versionstamp | null>();
  for (let from = 0; from < keys.length; from += READ_RANGES_MAX) {
    const some = keys.slice(from, from + READ_RANGES_MAX);
    const { ranges } = await readStrongly(parts, write.database ?? "", some);
    for (const [i, key] of some.entries()) {
      current.set(bytesToHex(key), ranges[i]?.[0]?.versionstamp ?? null);
    }
  }
  return current;
}

async function readStrongly(
  parts: BranchApplicationParts,
  database: string,
  keys: readonly Uint8Array[],
): Promise<Extract<Outcome, { readonly kind: "read" }>> {
  const outcome = await submit(parts, {
    kind: "read",
    database,
    ranges: keys.map((key) => ({ ...singleKeyRange(key), limit: 1, reverse: false })),
    consistency: { level: "strong" },
    timeoutMs: BRANCH_COMMIT_TIMEOUT_MS,
  });
  if (outcome.kind === "read") {
    return outcome;
  }
  throw outcome.kind === "failed"
    ? new KvorumError(outcome.code, outcome.message)
    : new KvorumError("internal", `a read was answered with ${outcome.kind}`);
}

/** @throws KvorumError deadline_exceeded — this node does not reach the index in time */
async function readUpTo(log: SurvivingLog, surviving: SurvivingCommits, index: LogIndex): Promise<void> {
  const giveUpAtMs = performance.now() + BRANCH_COMMIT_TIMEOUT_MS;
  while (log.status.appliedIndex < index) {
    if (performance.now() > giveUpAtMs) {
      const found = `applied ${log.status.appliedIndex} of ${index} entries`;
      throw new KvorumError("deadline_exceeded", `this datacenter is behind the leader: ${found}`);
    }
    await delay(BRANCH_APPLIED_POLL_MS);
  }
  surviving.read();
}
