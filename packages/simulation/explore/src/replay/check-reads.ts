// Finds out which strong reads could be eventual. Each request runs alone, once with strong reads, and then with the reads of one
// line served from before a recorded write to their keys. It also runs after the later writes to those keys, so that a session which
// was revoked after its last use counts too.

import { CRON_METHOD, type Recording, type SavedRequest } from "@kvorum/hook/recording";
import { partsOfVersionstamp } from "@kvorum/keyspace";
import { MISSED_WRITES_MAX } from "../limits.ts";
import { covers } from "../model/footprint.ts";
import type { Snapshot } from "../model/log.ts";
import { excerpt, withCounts, without } from "../races/check-pair.ts";
import { OUT_OF_TIME } from "../races/check-pairs.ts";
import { anonymous } from "../races/classify-run.ts";
import { maskOutcome, type OutcomeText, type RunOutcome } from "../races/outcome.ts";
import { largestSavings, mergeReads, type ReadEvidence, type ReadResult } from "../races/read-results.ts";
import type { ActionsRun } from "../races/run-actions.ts";
import { exactText, keyOf } from "../races/serial-outcomes.ts";
import type { TimeBudget } from "../races/time-budget.ts";
import { formatKey, rowsOf } from "../report/format-trace.ts";
import { subcollectionOf, withHiddenValues } from "../report/format-value.ts";
import type { StaleLine } from "../run/gateway.ts";
import { follow, type Step, siteOf } from "../run/trace.ts";
import { savedKeyOf } from "./recorded-states.ts";
import type { RequestReplayer } from "./request-replayer.ts";

export interface ReadsSearch {
  readonly recording: Recording;
  readonly replayer: RequestReplayer;
  readonly budget: TimeBudget;
}

/** What is known about one line so far. */
interface Line {
  readonly site: string;
  readonly routes: Set<string>;
  readonly evidence: Omit<ReadEvidence, "site" | "routes">[];
  /** By route and collection, why that use of the line is not checked; null once it has missed a write. */
  readonly uses: Map<string, string | null>;
  savedMs: ReadResult["savedMs"];
}

/** A request on one state of the data, with strong reads. */
interface Baseline {
  readonly request: SavedRequest;
  /** Later positions of its log are the request's own commits. */
  readonly prefixLength: number;
  readonly run: ActionsRun;
  readonly repeat: (staleLine: StaleLine | undefined, isPerturbed: boolean) => Promise<ActionsRun>;
}

const CREDENTIAL_HEADER = /cookie|auth|token|api-?key|session|user(?!-agent)/i;
const BODY_ONLY = "changes only the body";

export async function checkReads(
  search: ReadsSearch,
  requests: readonly SavedRequest[],
): Promise<readonly ReadResult[]> {
  const checker = new ReadChecker(search);
  for (const request of requests) {
    await checker.check(request);
  }
  return checker.results();
}

class ReadChecker {
  readonly #search: ReadsSearch;
  readonly #lines = new Map<string, Line>();
  /** By route, why one of its requests was not checked. */
  readonly #failures = new Map<string, string>();
  /** Every replica is assumed to have what was written before the first request, such as seed data. */
  readonly #replicatedIndex: number;

  constructor(search: ReadsSearch) {
    this.#search = search;
    this.#replicatedIndex = Math.min(...search.recording.requests.map((it) => search.replayer.states.indexOf(it)));
  }

  async check(request: SavedRequest): Promise<void> {
    const { replayer, budget } = this.#search;
    if (request.reads.length === 0 && !request.hasEnqueued) {
      return;
    }
    const route = replayer.nameOf(request);
    const alone = budget.isSpent ? { reason: OUT_OF_TIME } : await replayer.replayAlone(request, request);
    if ("reason" in alone) {
      this.#failures.set(route, alone.reason);
      return;
    }
    const ownIndex = replayer.states.indexOf(request);
    const indexes = new Set([ownIndex]);
    for (const index of indexes) {
      try {
        const baseline = await this.#runBaseline(request, index, alone.durationMs);
        for (const [site, reads] of Map.groupBy(baseline.run.steps.filter(strongKeyOf), siteOf)) {
          const line = this.#lineAt(site);
          await this.#checkLine(line, baseline, reads, index === ownIndex ? this.#replicatedIndex : index - 1);
          if (index === ownIndex) {
            this.#addUses(line, baseline, reads);
            const later = isDecided(line) ? [] : writesTo(reads, replayer.states.snapshots.slice(ownIndex + 1));
            for (const write of sample(later)) {
              indexes.add(write.index);
            }
          }
        }
      } catch (error) {
        this.#failures.set(route, replayer.reasonOf(error));
      }
      if (budget.isSpent) {
        this.#failures.set(route, OUT_OF_TIME);
        return;
      }
    }
  }

  results(): readonly ReadResult[] {
    const { recording, replayer } = this.#search;
    for (const { site, route } of recording.strongReads) {
      if (this.#failures.has(replayer.secrets.hideIn(route))) {
        this.#lineAt(site).routes.add(replayer.secrets.hideIn(route));
      }
    }
    return mergeReads(
      [...this.#lines.values()].flatMap(({ site, routes, evidence, uses, savedMs }) => {
        const reasons = [
          ...[...this.#failures].flatMap(([route, reason]) => (routes.has(route) ? `${route}: ${reason}` : [])),
          ...[...uses.values()].flatMap((reason) => reason ?? []),
          ...(evidence.length === 0 ? ["no recorded write changed what the request uses of this value"] : []),
        ];
        const gaps = reasons.map((reason) => ({ result: "not-checked", reason }) as const);
        return [...evidence, ...gaps].map((it) => ({ ...it, site, routes: [...routes], savedMs }));
      }),
    );
  }

  #lineAt(site: string): Line {
    const line = this.#lines.get(site) ?? { site, routes: new Set(), evidence: [], uses: new Map(), savedMs: {} };
    this.#lines.set(site, line);
    return line;
  }

  async #runBaseline(request: SavedRequest, index: number, aloneMs: number): Promise<Baseline> {
    const { replayer } = this.#search;
    const action = replayer.actionOf(request, 0);
    const prefix = replayer.states.upTo(index, request.atMs);
    const runActions = replayer.runnerOn(prefix, [action.name], aloneMs);
    const repeat: Baseline["repeat"] = (staleLine, isPerturbed) =>
      runActions([action], {
        mode: "serial",
        createChooser: () => follow([]),
        hasCallSites: true,
        staleLine,
        isPerturbed,
      });
    return { request, prefixLength: prefix.length, run: await repeat(undefined, false), repeat };
  }

  /** Notes what the request needs checked at this line, and what the line costs it. */
  #addUses(line: Line, { run }: Baseline, reads: readonly Step[]): void {
    const { recording, replayer } = this.#search;
    const written = run.steps.flatMap(({ task }) => task.footprint.writes);
    for (const read of reads) {
      const [route, use] = [routeOf(read, run), useOf(read, run)];
      const key = withHiddenValues(replayer.secrets.hide, () => formatKey(strongKeyOf(read) ?? new Uint8Array()));
      if (!line.uses.has(use)) {
        line.uses.set(use, `no recorded write to ${key}, which ${route} reads`);
      }
      const earlier = run.steps.slice(0, run.steps.indexOf(read)).flatMap(({ task }) => task.footprint.writes);
      if (written.slice(earlier.length).some((id) => covers(read.task.footprint.reads, id))) {
        line.uses.set(
          `${use} update`,
          `${route} writes ${key} after reading it, so other values than the recorded ones may be lost`,
        );
      }
    }
    for (const [actor, own] of Map.groupBy(reads, ({ task }) => task.actor)) {
      const saved = recording.roundTripTimes.map((times) => [
        times.region,
        networkMs(run.steps, actor, times, []) - networkMs(run.steps, actor, times, own),
      ]);
      line.savedMs = largestSavings([line.savedMs, Object.fromEntries(saved)]);
    }
  }

  /** Makes the line miss each write after `replicatedIndex`, the newest first. */
  async #checkLine(line: Line, baseline: Baseline, reads: readonly Step[], replicatedIndex: number): Promise<void> {
    const { run } = baseline;
    for (const read of reads) {
      line.routes.add(routeOf(read, run));
    }
    for (const [use, own] of Map.groupBy(reads, (read) => useOf(read, run))) {
      const seen = run.snapshots.slice(replicatedIndex + 1, Math.max(...own.map(indexReadBy)) + 1);
      for (const missed of sample(writesTo(own, seen)).toReversed()) {
        if (isDecided(line) || this.#search.budget.isSpent) {
          return;
        }
        try {
          line.evidence.push(...(await this.#missWrite(line.site, baseline, own, missed)));
        } catch (error) {
          line.evidence.push({
            result: "not-checked",
            reason: `with a stale value, ${this.#search.replayer.reasonOf(error)}`,
          });
        }
        line.uses.set(use, null);
      }
    }
  }

  /** Empty if missing that write changes nothing. */
  async #missWrite(
    site: string,
    baseline: Baseline,
    reads: readonly Step[],
    missed: Snapshot,
  ): Promise<Line["evidence"]> {
    const { replayer, recording } = this.#search;
    const { request, run, prefixLength } = baseline;
    const staleLine = { site, index: missed.index - 1 };
    const stale = await baseline.repeat(staleLine, false);
    const effect = await effectOf(baseline, stale, staleLine);
    if (effect === undefined) {
      return [];
    }
    const keys = missed.written
      .filter(({ id }) => reads.some(({ task }) => covers(task.footprint.reads, id)))
      .map(savedKeyOf);
    const isOwnCommit = missed.index >= prefixLength;
    const writer = isOwnCommit
      ? request
      : recording.requests.findLast(
          (other) => replayer.states.indexOf(other) < missed.index && keys.some((key) => other.writes.includes(key)),
        );
    const write = isOwnCommit
      ? "its own write"
      : writer === undefined
        ? "a write"
        : `the write of ${replayer.nameOf(writer)}`;
    const example = withHiddenValues(replayer.secrets.hide, () => exampleOf(site, run, stale));
    const route = replayer.nameOf(request);
    if (effect !== BODY_ONLY) {
      return [{ result: "keep-strong", reason: `if ${route} misses ${write}, that ${effect}`, example }];
    }
    const canMissOwnWrite = writer !== undefined && mayBeSameUser(writer, request);
    const isRedirect = !isOwnCommit && writer !== undefined && writer.status >= 300 && writer.status < 400;
    const reason = canMissOwnWrite
      ? `a user can miss their own write, when ${route} follows ${isRedirect ? `the redirect of ${replayer.nameOf(writer)}` : write}`
      : `${route} can miss ${write}; no recorded user read their own write here`;
    return [{ result: "older-data", reason, canMissOwnWrite, example }];
  }
}

/** Completes the sentence "that …". Undefined if the runs differ in ids and timestamps at most. */
async function effectOf(
  { run, repeat }: Baseline,
  stale: ActionsRun,
  staleLine: StaleLine,
): Promise<string | undefined> {
  if (run.outcome === undefined || stale.outcome === undefined) {
    return run.outcome === stale.outcome ? undefined : "decides whether the request finishes";
  }
  const [status, staleStatus] = [run.outcome, stale.outcome].map(
    ({ results }) => Object(results[0]?.value).status ?? "none",
  );
  if (status !== staleStatus) {
    return `changes the status from ${status} to ${staleStatus}`;
  }
  if (failedChecksOf(stale).length > failedChecksOf(run).length) {
    return "makes a commit fail its check until the replica has caught up";
  }
  if (keyOf(exactText(run)) === keyOf(exactText(stale))) {
    return undefined;
  }
  const sides = [
    [run.outcome, (await repeat(undefined, true)).outcome ?? run.outcome],
    [stale.outcome, (await repeat(staleLine, true)).outcome ?? stale.outcome],
  ] as const;
  const differsIn = (part: (outcome: RunOutcome) => Partial<RunOutcome>): boolean => {
    const only = (outcome: RunOutcome): RunOutcome => ({ ...outcome, results: [], changes: [], ...part(outcome) });
    return (
      new Set(sides.map(([own, perturbed]) => anonymous(keyOf(maskOutcome(only(own), only(perturbed), true))))).size > 1
    );
  };
  if (differsIn(({ changes }) => ({ changes: changes.filter(({ kind }) => kind !== "sent") }))) {
    return "changes what is written";
  }
  if (differsIn(({ changes }) => ({ changes }))) {
    return "changes what is sent";
  }
  if (
    differsIn(({ results }) => ({
      results: results.map((it) => ({ ...it, value: { ...Object(it.value), body: null } })),
    }))
  ) {
    return "changes the redirect or the cookies";
  }
  return differsIn(({ results }) => ({ results })) ? BODY_ONLY : undefined;
}

function exampleOf(site: string, strongRun: ActionsRun, staleRun: ActionsRun): ReadResult["example"] {
  const [strong = [], stale = []] = [strongRun, staleRun].map((run) => {
    const { results, data }: OutcomeText = exactText(run);
    const reads = run.steps.filter((step) => strongKeyOf(step) && siteOf(step) === site);
    const linesOf = (step: Step): readonly string[] => rowsOf([{ ...step, deviations: [] }])[0]?.lines ?? [];
    const failed = failedChecksOf(run)
      .slice(0, 1)
      .flatMap((step) => linesOf(step).slice(0, 1));
    return [[...new Set(reads.flatMap(linesOf))], [...failed, ...results, ...withCounts(data)]];
  });
  const differenceOf = (
    [reads = [], effects = []]: string[][],
    [otherReads = [], otherEffects = []]: string[][],
  ): string[] => [
    ...[...without(reads, otherReads), ...reads].slice(0, 1),
    ...(without(effects, otherEffects).length > 0 ? without(effects, otherEffects) : ["no such change"]),
  ];
  const [one, other] = [differenceOf(strong, stale), differenceOf(stale, strong)];
  return { strong: excerpt(one, other), stale: excerpt(other, one) };
}

/** The round-trip times on an actor's critical path. A call is assumed to wait for all that had been answered when it was made. */
function networkMs(
  steps: readonly Step[],
  actor: string,
  { primaryMs, nearestMs }: Recording["roundTripTimes"][number],
  eventual: readonly Step[],
): number {
  const doneAtMs = [0];
  for (const step of steps) {
    const { action, sinceStep } = step.task;
    const isOwnCall = action.kind === "call" && step.task.actor === actor;
    const isToPrimary =
      isOwnCall && (action.operation.kind === "commit" || (strongKeyOf(step) && !eventual.includes(step)));
    const endMs = isOwnCall ? (doneAtMs[sinceStep] ?? 0) + (isToPrimary ? primaryMs : nearestMs) : 0;
    doneAtMs.push(Math.max(doneAtMs.at(-1) ?? 0, endMs));
  }
  return doneAtMs.at(-1) ?? 0;
}

/** A writer without credentials may be any user, such as one who is signing up. */
function mayBeSameUser(writer: SavedRequest, reader: SavedRequest): boolean {
  const [written = [], read = []] = [writer, reader].map(({ headers }) =>
    headers.flatMap(([name, value]) =>
      CREDENTIAL_HEADER.test(name) && !/^sec-/i.test(name) ? value.split(/; */) : [],
    ),
  );
  return writer.method !== CRON_METHOD && (written.length === 0 || written.some((value) => read.includes(value)));
}

/** The first key of a strong read; undefined for any other step. */
function strongKeyOf({ task: { action } }: Step): Uint8Array | undefined {
  const operation = action.kind === "call" ? action.operation : undefined;
  return operation?.kind === "read" && operation.consistency.level === "strong"
    ? operation.ranges[0]?.start
    : undefined;
}

function routeOf({ task }: Step, { actors }: ActionsRun): string {
  return actors.includes(task.actor) ? task.actor : "queue";
}

function useOf(read: Step, run: ActionsRun): string {
  return `${routeOf(read, run)} ${subcollectionOf(strongKeyOf(read))}`;
}

function indexReadBy({ outcome }: Step): number {
  return outcome?.kind === "read" ? partsOfVersionstamp(outcome.provenance.versionstamp).index : 0;
}

function failedChecksOf({ steps }: ActionsRun): readonly Step[] {
  return steps.filter(({ outcome }) => outcome?.kind === "check_failed");
}

function writesTo(reads: readonly Step[], snapshots: readonly Snapshot[]): readonly Snapshot[] {
  const spans = reads.flatMap(({ task }) => task.footprint.reads);
  return snapshots.filter(({ written }) => written.some(({ id }) => covers(spans, id)));
}

function sample(writes: readonly Snapshot[]): readonly Snapshot[] {
  return writes.filter((_, i) => i < MISSED_WRITES_MAX / 2 || i >= writes.length - MISSED_WRITES_MAX / 2);
}

function isDecided({ evidence }: Line): boolean {
  return evidence.some(({ result }) => result === "keep-strong");
}
