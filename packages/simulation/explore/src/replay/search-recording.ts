// Searches the pairs of recorded requests that one thread of the application serves.
import { CRON_METHOD, type Recording, type SavedRequest } from "@kvorum/hook/recording";
import { covers, type Span, spansOf } from "../model/footprint.ts";
import { checkPairs, OUT_OF_TIME, type Pair, type PairStart } from "../races/check-pairs.ts";
import type { NotChecked } from "../races/race-report.ts";
import type { RunActions } from "../races/run-actions.ts";
import type { RaceCase, SearchRequest, SearchResult } from "../races/search-messages.ts";
import { TimeBudget } from "../races/time-budget.ts";
import { pairsOf, type RequestPair } from "./choose-pairs.ts";
import { type RecordedState, savedKeyOf } from "./recorded-states.ts";
import type { RequestReplayer } from "./request-replayer.ts";

export interface RecordingSearch extends SearchRequest {
  readonly recording: Recording;
  readonly program: string;
  /** The names of the jobs that the application has registered so far. */
  readonly cronJobs: () => readonly string[];
  readonly replayer: RequestReplayer;
  readonly onPairs: (done: number, total: number) => void;
}

const UNDELIVERED =
  "the handler of its queue message did not run: the delay is too long, or the listener is in another process";

export async function searchRecording(search: RecordingSearch): Promise<SearchResult> {
  const { recording, program, replayer, accept, runs, seed, timeMs = Number.POSITIVE_INFINITY, onPairs } = search;
  const chosen = pairsOf(recording).filter(([first]) => first.program === program);
  const requests = [...new Set(chosen.flat())].filter((request) => request.program === program);
  for (const request of requests) {
    await replayer.warmUp(request);
  }
  const budget = new TimeBudget(timeMs);
  const notChecked: NotChecked[] = [];
  const durationsMs = new Map<SavedRequest, number>();
  const failed = new Set<SavedRequest>();
  for (const request of requests) {
    const names = [replayer.nameOf(request)];
    const alone = budget.isSpent ? undefined : await replayer.replayAlone(request, request);
    if (alone?.kind === "failed") {
      failed.add(request);
      notChecked.push({ names, reason: alone.reason });
    } else if (alone !== undefined) {
      durationsMs.set(request, alone.durationMs);
      notChecked.push(...(alone.hasUndeliveredMessage ? [{ names, reason: UNDELIVERED }] : []));
    }
  }
  const cases: RaceCase[] = [];
  const pairs: Pair[] = [];
  for (const pair of chosen.filter((it) => !it.some((request) => failed.has(request)))) {
    const names = pair.map((request) => replayer.nameOf(request));
    if (pair[1].program !== program || budget.isSpent) {
      notChecked.push({ names, reason: pair[1].program === program ? OUT_OF_TIME : "different processes handle them" });
      continue;
    }
    const cost = pair.reduce((sum, request) => sum + (durationsMs.get(request) ?? 0), 0);
    const starts = (await statesOf(replayer, pair)).map((state) => startOf(search, { pair, state, cost }, cases));
    pairs.push({
      actions: pair.map((request, i) => replayer.actionOf(request, i)),
      starts,
      cost,
      hide: replayer.secrets.hide,
    });
  }
  let pairsDone = 0;
  onPairs(0, pairs.length);
  const report = await checkPairs(
    // The quick ones first, so that slow ones get what they leave.
    pairs.sort((a, b) => Math.floor(Math.log10(a.cost)) - Math.floor(Math.log10(b.cost))),
    {
      ...{ accept, runs, seed, budget },
      onPairDone: () => onPairs(++pairsDone, pairs.length),
      reasonOf: (error) => replayer.reasonOf(error),
    },
  );
  const outOfTimePairs = report.outOfTimePairs + notChecked.filter(({ reason }) => reason === OUT_OF_TIME).length;
  notChecked.push(...report.notChecked, ...unrecordedJobs(search));
  return { report: { ...report, outOfTimePairs, notChecked, requests: durationsMs.size }, cases };
}

/** A replay does not start a job that the user has never run here: its effects on files would be real. */
function unrecordedJobs({ recording: { requests, isOnePair }, cronJobs }: RecordingSearch): readonly NotChecked[] {
  const reason = 'it made no KV call while recording; record with the schedule "* * * * *"';
  return cronJobs()
    .filter((name) => !isOnePair && !requests.some(({ method, path }) => method === CRON_METHOD && path === name))
    .map((name) => ({ names: [`cron ${name}`], reason }));
}

/** The data before the earlier request, whatever the statuses are there, and the later states that may give other outcomes. */
async function statesOf(replayer: RequestReplayer, [earlier, later]: RequestPair): Promise<readonly RecordedState[]> {
  const changed = replayer.states
    .writtenBetween(earlier, later)
    .map(savedKeyOf)
    .filter(
      (key) => earlier.hasEnqueued || later.hasEnqueued || covers(earlier.reads, key) || covers(later.reads, key),
    );
  const states: RecordedState[] = [earlier];
  if (changed.length > 0 && (await replayer.replayAlone(earlier, later)).kind === "replayed") {
    states.push(later);
  }
  // The second user may have signed in only after the first took the name.
  const needsLaterData = changed.some((key) => !earlier.writes.includes(key) && covers(later.reads, key));
  const isRival = earlier.writes.length > 0 && (earlier.route === later.route || later.status >= 400);
  return needsLaterData && isRival ? [...states, { before: later.before, atMs: later.atMs, delayed: earlier }] : states;
}

/** @param cases gets the races that are found from this start */
function startOf(
  { recording, replayer }: RecordingSearch,
  { pair, state, cost }: { readonly pair: RequestPair; readonly state: RecordedState; readonly cost: number },
  cases: RaceCase[],
): PairStart {
  const run = replayer.runnerOn(
    replayer.states.before(state),
    pair.map((request) => replayer.nameOf(request)),
    cost,
  );
  const spans = new Map<string, Span>();
  /** The status of each request when it runs first, which a regression test expects. */
  const statuses = new Map<number, number>();
  const runActions: RunActions = async (actions, options) => {
    const result = await run(actions, options);
    for (const span of result.steps.flatMap(({ task }) => spansOf(task.footprint))) {
      spans.set(span.join(), span);
    }
    if (options.mode === "serial" && actions.length === pair.length) {
      const first = result.actors.indexOf(result.steps[result.firstActionStep]?.task.actor ?? "");
      statuses.set(first, Object(result.outcome?.results[first]?.value).status);
    }
    return result;
  };
  const onAnomaly: PairStart["onAnomaly"] = ({ kind, cause, site, id }) => {
    if (kind === "race" && !cases.some((it) => it.id === id && it.site === site)) {
      const { before, atMs } = state;
      const requests = [...new Set(pair)].map((request, i) => ({
        ...request,
        before,
        atMs,
        status: statuses.get(i) ?? request.status,
      }));
      const changes = replayer.states.excerpt(state, [...spans.values()]);
      cases.push({
        cause,
        site,
        id,
        recording: { ...recording, requests, changes, strongReads: [], warnings: [], isOnePair: true },
      });
    }
  };
  return { runActions, onAnomaly };
}
