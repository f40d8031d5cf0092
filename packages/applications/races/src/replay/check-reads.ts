// Finds out which strong reads could be eventual. Each request runs alone, once with strong reads, and then with the reads of one
// line served from before a recorded write to their keys. It also runs after the later writes to those keys, so that a session which
// was revoked after its last use counts too.

import { partsOfVersionstamp } from "@kvorum/keyspace";
import { CRON_METHOD, type Recording, type SavedRequest } from "@kvorum/preload/recording";
import { MISSED_WRITES_MAX } from "../limits.ts";
import { covers } from "../model/footprint.ts";
import type { Snapshot } from "../model/log.ts";
import { excerpt, withCounts, without } from "../races/check-pair.ts";
import { anonymous } from "../races/classify-run.ts";
import { maskOutcome, type OutcomeText, type RunOutcome } from "../races/outcome.ts";
import { OUT_OF_TIME } from "../races/race-report.ts";
import { largestSavings, mergeReads, type ReadEvidence, type ReadResult } from "../races/read-results.ts";
import type { ActionsRun } from "../races/run-actions.ts";
import { exactText, keyOf } from "../races/serial-outcomes.ts";
import { formatKey, rowsOf } from "../report/format-trace.ts";
import { subcollectionOf, withHiddenValues } from "../report/format-value.ts";
import type { StaleLine } from "../run/gateway.ts";
import { type Step, siteOf, strongKeyOf } from "../run/trace.ts";
import { type AloneRun, runAlone } from "./alone-run.ts";
import { statusOf } from "./behavior.ts";
import { networkMs } from "./network-time.ts";
import { differsByValuesRead } from "./older-data.ts";
import { savedKeyOf } from "./recorded-states.ts";
import type { RequestReplayer } from "./request-replayer.ts";
import type { ResumableSearch } from "./resumable-search.ts";

export interface ReadsSearch {
  readonly recording: Recording;
  readonly replayer: RequestReplayer;
  readonly resumable: ResumableSearch;
}

/** What one request shows about one line. */
interface Line {
  readonly site: string;
  readonly routes: string[];
  readonly evidence: Omit<ReadEvidence, "site" | "routes">[];
  /** By route and collection, why that use of the line is not checked; null once it has missed a write. */
  readonly uses: Record<string, string | null>;
  savedMs: ReadResult["savedMs"];
}

const CREDENTIAL_HEADER = /cookie|auth|token|api-?key|session|user(?!-agent)/i;
const BODY_ONLY = "changes only the body";

/** Precondition: the requests have been replayed alone. */
export async function checkReads(
  search: ReadsSearch,
  requests: readonly SavedRequest[],
): Promise<readonly ReadResult[]> {
  const { recording, replayer, resumable } = search;
  const lines: Line[] = [];
  /** By route, why one of its requests was not checked. */
  const failures = new Map<string, string>();
  for (const [i, request] of requests.entries()) {
    if (request.reads.length > 0 || request.hasEnqueued) {
      const checked = await resumable.once(`reads ${i}`, () => new ReadChecker(search, lines).check(request));
      lines.push(...checked.lines);
      if (checked.failure !== null) {
        failures.set(replayer.nameOf(request), checked.failure);
      }
    }
  }
  for (const { site, route } of recording.strongReads) {
    if (failures.has(replayer.secrets.hideIn(route))) {
      lines.push({ site, routes: [replayer.secrets.hideIn(route)], evidence: [], uses: {}, savedMs: {} });
    }
  }
  return mergeReads([...Map.groupBy(lines, ({ site }) => site).values()].flatMap((own) => evidenceOf(own, failures)));
}

/** @param own what the requests showed about one line */
function evidenceOf(own: readonly Line[], failures: ReadonlyMap<string, string>): readonly ReadEvidence[] {
  const routes = [...new Set(own.flatMap((line) => line.routes))];
  const evidence = own.flatMap((line) => line.evidence);
  const uses = own.flatMap((line) => Object.entries(line.uses));
  const isChecked = (use: string): boolean => own.some((line) => line.uses[use] === null);
  const reasons = [
    ...[...failures].flatMap(([route, reason]) => (routes.includes(route) ? `${route}: ${reason}` : [])),
    ...uses.flatMap(([use, reason]) => (isChecked(use) ? [] : (reason ?? []))),
    ...(evidence.length === 0 ? ["no recorded write changed what the request uses of this value"] : []),
  ];
  const gaps = reasons.map((reason) => ({ result: "not-checked", reason }) as const);
  const savedMs = largestSavings(own.map((line) => line.savedMs));
  return [...evidence, ...gaps].map((it) => ({ ...it, site: own[0]?.site ?? "", routes, savedMs }));
}

/** Checks the lines of one request. */
class ReadChecker {
  readonly #search: ReadsSearch;
  readonly #earlier: readonly Line[];
  readonly #lines = new Map<string, Line>();

  /** @param earlier what other requests have shown */
  constructor(search: ReadsSearch, earlier: readonly Line[]) {
    this.#search = search;
    this.#earlier = earlier;
  }

  /** `failure` says why the check is incomplete. */
  async check(request: SavedRequest): Promise<{ readonly lines: readonly Line[]; readonly failure: string | null }> {
    const { replayer, resumable } = this.#search;
    const first = replayer.firstReplayOf(request);
    if (first.kind === "failed" || resumable.budget.isSpent) {
      return { lines: [], failure: first.kind === "failed" ? first.reason : OUT_OF_TIME };
    }
    const failure = await this.#checkStates(request, first.durationMs);
    try {
      await replayer.verify([request]);
      return { lines: [...this.#lines.values()], failure };
    } catch (error) {
      return { lines: [], failure: replayer.reasonOf(error) };
    }
  }

  async #checkStates(request: SavedRequest, aloneMs: number): Promise<string | null> {
    const { recording, replayer, resumable } = this.#search;
    const { states } = replayer;
    // Every replica is assumed to have what was written before the first request, such as seed data.
    const replicatedIndex = Math.min(...recording.requests.map((it) => states.indexOf(it)));
    const ownIndex = states.indexOf(request);
    const indexes = new Set([ownIndex]);
    let failure: string | null = null;
    for (const index of indexes) {
      try {
        const alone = await runAlone(replayer, request, index, aloneMs);
        for (const [site, reads] of Map.groupBy(alone.run.steps.filter(strongKeyOf), siteOf)) {
          const line = this.#lines.getOrInsertComputed(site, () => ({
            site,
            routes: [],
            evidence: [],
            uses: {},
            savedMs: {},
          }));
          await this.#checkLine(line, alone, reads, index === ownIndex ? replicatedIndex : index - 1);
          if (index === ownIndex) {
            this.#addUses(line, alone, reads);
            const later = this.#isDecided(line) ? [] : writesTo(reads, states.snapshots.slice(ownIndex + 1));
            for (const write of sample(later)) {
              indexes.add(write.index);
            }
          }
        }
      } catch (error) {
        failure = replayer.reasonOf(error);
      }
      if (resumable.budget.isSpent) {
        return OUT_OF_TIME;
      }
    }
    return failure;
  }

  #isDecided(line: Line): boolean {
    return [line, ...this.#earlier].some(
      ({ site, evidence }) => site === line.site && evidence.some(({ result }) => result === "keep-strong"),
    );
  }

  /** Notes what the request needs checked at this line, and what the line costs it. */
  #addUses(line: Line, { run }: AloneRun, reads: readonly Step[]): void {
    const { recording, replayer } = this.#search;
    const written = run.steps.flatMap(({ task }) => task.footprint.writes);
    for (const read of reads) {
      const route = routeOf(read, run);
      const use = useOf(read, run);
      const key = withHiddenValues(replayer.secrets.hide, () => formatKey(strongKeyOf(read) ?? new Uint8Array()));
      if (!(use in line.uses)) {
        line.uses[use] = `no recorded write to ${key}, which ${route} reads`;
      }
      const earlier = run.steps.slice(0, run.steps.indexOf(read)).flatMap(({ task }) => task.footprint.writes);
      if (written.slice(earlier.length).some((id) => covers(read.task.footprint.reads, id))) {
        line.uses[`${use} update`] =
          `${route} writes ${key} after reading it, so other values than the recorded ones may be lost`;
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
  async #checkLine(line: Line, alone: AloneRun, reads: readonly Step[], replicatedIndex: number): Promise<void> {
    const { run } = alone;
    line.routes.push(...new Set(reads.map((read) => routeOf(read, run))));
    for (const [use, own] of Map.groupBy(reads, (read) => useOf(read, run))) {
      const seen = run.snapshots.slice(replicatedIndex + 1, Math.max(...own.map(indexReadBy)) + 1);
      for (const missed of sample(writesTo(own, seen)).toReversed()) {
        if (this.#isDecided(line) || this.#search.resumable.budget.isSpent) {
          return;
        }
        try {
          line.evidence.push(...(await this.#missWrite(line.site, alone, own, missed)));
        } catch (error) {
          line.evidence.push({
            result: "not-checked",
            reason: `with a stale value, ${this.#search.replayer.reasonOf(error)}`,
          });
        }
        line.uses[use] = null;
      }
    }
  }

  /** Empty if missing that write changes nothing. */
  async #missWrite(site: string, alone: AloneRun, reads: readonly Step[], missed: Snapshot): Promise<Line["evidence"]> {
    const { replayer, recording } = this.#search;
    const { request, run, prefixLength } = alone;
    const staleLine = { kind: "stale-line", site, index: missed.index - 1 } as const;
    const stale = await alone.repeat({ planned: staleLine });
    const effect = await effectOf(alone, stale, staleLine);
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
    const reason = canMissOwnWrite
      ? `a user can miss their own write, when ${route} follows ${write}`
      : `${route} can miss ${write}; no recorded user read their own write here`;
    return [{ result: "older-data", reason, canMissOwnWrite, example }];
  }
}

/** Completes the sentence "that …". Undefined if the runs differ in ids and timestamps at most. */
async function effectOf(
  { run, repeat }: AloneRun,
  stale: ActionsRun,
  staleLine: StaleLine,
): Promise<string | undefined> {
  if (run.outcome === undefined || stale.outcome === undefined) {
    return run.outcome === stale.outcome ? undefined : "decides whether the request finishes";
  }
  const [status, staleStatus] = [run, stale].map((it) => statusOf(it, 0) ?? "none");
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
    [run.outcome, (await repeat({ isPerturbed: true })).outcome ?? run.outcome],
    [stale.outcome, (await repeat({ planned: staleLine, isPerturbed: true })).outcome ?? stale.outcome],
  ] as const;
  const textsOf = (part: (outcome: RunOutcome) => Partial<RunOutcome>): readonly string[] => {
    const only = (outcome: RunOutcome): RunOutcome => ({ ...outcome, results: [], changes: [], ...part(outcome) });
    return sides.map(([own, perturbed]) => anonymous(keyOf(maskOutcome(only(own), [only(perturbed)], true))) ?? "");
  };
  const differsIn = (part: Parameters<typeof textsOf>[0]): boolean => new Set(textsOf(part)).size > 1;
  if (differsIn(({ changes }) => ({ changes: changes.filter(({ kind }) => kind === "unhandled") }))) {
    return "decides whether an unhandled error ends the process";
  }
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
  const [response = "", staleResponse = ""] = textsOf(({ results }) => ({ results }));
  if (response === staleResponse) {
    return undefined;
  }
  return differsByValuesRead(staleLine.site, { run, response }, { run: stale, response: staleResponse })
    ? BODY_ONLY
    : "decides what is answered: the response differs by more than the values that this line read";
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
  const one = differenceOf(strong, stale);
  const other = differenceOf(stale, strong);
  return { strong: excerpt(one, other), stale: excerpt(other, one) };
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
