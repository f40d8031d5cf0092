// Searches the recorded requests that one thread of the application serves: first in pairs, and then each by itself.
import { mustExist } from "@kvorum/base";
import { CRON_METHOD, type Recording, type SavedRequest } from "@kvorum/preload/recording";
import { FIRST_REPLAYS_TIME_FRACTION_MAX, QUICK_PAIR_MS_MAX } from "../limits.ts";
import { covers, type Span, spansOf } from "../model/footprint.ts";
import { checkPairs, type Pair, type PairStart } from "../races/check-pairs.ts";
import { mergeRaceReports, type NotChecked, OUT_OF_TIME, QUEUE_ROUTE } from "../races/race-report.ts";
import type { RunActions } from "../races/run-actions.ts";
import type { RequestChecks, SearchMessage, SearchRequest, SearchResult } from "../races/search-messages.ts";
import { type Behavior, behaviorOf, isFirstAlone, statusOf } from "./behavior.ts";
import { checkFailures } from "./check-failures.ts";
import { checkReads } from "./check-reads.ts";
import { type RankedPair, type RequestPair, rankedPairsOf } from "./choose-pairs.ts";
import { type RecordedState, savedKeyOf } from "./recorded-states.ts";
import { NO_CALL, type RequestReplayer } from "./request-replayer.ts";
import { RestartNeeded, type ResumableSearch } from "./resumable-search.ts";

/** The checks of strong reads and of failed calls get the time that the pairs leave, and at least this fraction of theirs. */
const CHECKS_TIME_FRACTION_MIN = 0.5;

export interface RecordingSearch extends SearchRequest {
  readonly recording: Recording;
  readonly program: string;
  /** The names of the jobs that the application has registered so far. */
  readonly cronJobs: () => readonly string[];
  readonly replayer: RequestReplayer;
  readonly resumable: ResumableSearch;
  readonly onPairs: (done: number, total: number) => void;
  readonly tell: (message: SearchMessage) => void;
}

const UNDELIVERED =
  "the handler of its queue message did not run: the delay is too long, or the listener is in another process";
const STATUSES_OF_UNKNOWN_ROUTE: readonly unknown[] = [404, 405];

/** Tells the result of the pairs and then that of the other checks, unless it asks for a restart before that. */
export async function searchRecording(search: RecordingSearch): Promise<void> {
  const { recording, program, replayer, resumable, tell, timeMs = Number.POSITIVE_INFINITY } = search;
  try {
    const requests = recording.requests.filter((request) => request.program === program && !recording.isOnePair);
    if (search.skipsRaces) {
      await replayAlone(search, requests);
      return;
    }
    tell({ kind: "result", ...(await searchPairs(search, timeMs)) });
    resumable.beginPhase("checks", Math.max(resumable.budget.remainingMs, timeMs * CHECKS_TIME_FRACTION_MIN));
    await replayer.replayEach(requests);
    tell({ kind: "checks", checks: measurementsOf(replayer, requests), isLast: false });
    tell({ kind: "checks", checks: { reads: await checkReads(search, requests) }, isLast: false });
    tell({ kind: "checks", checks: { failedCalls: await checkFailures(search, requests) }, isLast: true });
  } catch (error) {
    if (!(error instanceof RestartNeeded)) {
      throw error;
    }
    tell({ kind: "restart", checkpoint: resumable.checkpoint });
  }
}

async function replayAlone({ replayer, tell }: RecordingSearch, requests: readonly SavedRequest[]): Promise<void> {
  await replayer.replayEach(requests);
  const notChecked = requests.flatMap((request) => {
    const first = replayer.firstReplayOf(request);
    return first.kind === "failed" ? { names: [replayer.nameOf(request)], reason: first.reason } : [];
  });
  const report = { ...mergeRaceReports([], []), notChecked, requests: requests.length - notChecked.length };
  tell({ kind: "result", report, cases: [] });
  tell({ kind: "checks", checks: measurementsOf(replayer, requests), isLast: true });
}

/** What a baseline compares, from the first replay of each request. */
function measurementsOf(replayer: RequestReplayer, requests: readonly SavedRequest[]): RequestChecks {
  const replays = requests.flatMap((request) => {
    const first = replayer.firstReplayOf(request);
    return first.kind === "replayed"
      ? [
          { route: replayer.nameOf(request), cost: first.cost, weakReads: first.weakReads },
          ...first.handlerCosts.map((cost) => ({ route: QUEUE_ROUTE, cost, weakReads: [] })),
        ]
      : [];
  });
  const isReplayed = (request: SavedRequest): boolean => {
    const first = replayer.firstReplayOf(request);
    return first.kind === "replayed" || first.reason === NO_CALL;
  };
  const byRoute = Map.groupBy(requests, (request) => replayer.nameOf(request));
  return {
    replayedRoutes: [...byRoute].flatMap(([route, own]) => (own.every(isReplayed) ? route : [])),
    routes: replays.map(({ route, cost }) => ({ route, ...cost })),
    readLevels: replays.flatMap(({ route, weakReads }) =>
      weakReads.map((read) => ({ ...read, route, key: replayer.secrets.hideIn(read.key) })),
    ),
  };
}

async function searchPairs(search: RecordingSearch, timeMs: number): Promise<SearchResult> {
  const { recording, program, replayer, resumable, accept, runs, seed, onPairs } = search;
  const recordedPairs = rankedPairsOf(recording).filter(({ pair }) => pair[0].program === program);
  const own = recording.requests.filter((request) => request.program === program);
  const byPriority = [...new Set(recordedPairs.flatMap(({ pair }) => pair))].filter((request) => own.includes(request));
  // A framework may take long to compile the routes, so the time starts after that.
  await resumable.once("warm-up", async () => {
    const paired = own.filter((request) => byPriority.includes(request));
    for (const [request] of Map.groupBy(paired, ({ route }) => route).values()) {
      await replayer.warmUp(mustExist(request, "a request of the route"));
    }
    return null;
  });
  // The first pair is searched however short the time is.
  await replayer.replayEach(byPriority.filter((request) => recordedPairs[0]?.pair.includes(request)));
  resumable.beginPhase("first replays", timeMs * FIRST_REPLAYS_TIME_FRACTION_MAX);
  await replayer.replayEach([...new Set([...byPriority, ...own])]);
  const chosen = rankedPairsWithLateWork(search).filter(({ pair }) => pair[0].program === program);
  const paired = new Set(chosen.flatMap(({ pair }) => pair));
  const requests = own.filter((request) => paired.has(request));
  resumable.beginPhase("pairs", timeMs);
  const pairs = chosen.flatMap(({ pair, isLowPriority }, i): readonly Pair[] => {
    const firsts = pair.filter((it) => it.program === program).map((request) => replayer.firstReplayOf(request));
    if (firsts.some((first) => first.kind === "failed" && first.reason !== OUT_OF_TIME)) {
      return [];
    }
    const cost = firsts.reduce((sum, first) => sum + (first.kind === "replayed" ? first.durationMs : 0), 0);
    const prepare: Pair["prepare"] = async () => {
      const isReplayed = firsts.every(({ kind }) => kind === "replayed");
      const states = isReplayed ? await statesOf(search, pair, `states ${i}`) : OUT_OF_TIME;
      return typeof states === "string" ? states : states.map((state) => startOf(search, { pair, state, cost }));
    };
    const actions = pair.map((request, position) => replayer.actionOf(request, position));
    return [{ actions, prepare, cost, isLowPriority, hide: replayer.secrets.hide }];
  });
  let pairsDone = 0;
  onPairs(0, pairs.length);
  const report = await checkPairs(
    pairs.sort((a, b) => Math.max(a.cost, QUICK_PAIR_MS_MAX) - Math.max(b.cost, QUICK_PAIR_MS_MAX)),
    {
      accept,
      runs,
      seed,
      budget: resumable.budget,
      once: resumable.once,
      onPairDone: () => onPairs(++pairsDone, pairs.length),
      reasonOf: (error) => replayer.reasonOf(error),
    },
  );
  const gaps = requests.flatMap((request) => gapsOfRequest(replayer, request));
  const notChecked = [...gaps, ...report.notChecked, ...unrecordedJobs(search)];
  const replayed = requests.filter((request) => replayer.firstReplayOf(request).kind === "replayed").length;
  return { report: { ...report, notChecked, requests: replayed }, cases: resumable.checkpoint.cases };
}

/** Also by the keys that the first replays used after their responses. */
function rankedPairsWithLateWork({ recording, replayer }: RecordingSearch): readonly RankedPair[] {
  const requests = recording.requests.map((request): SavedRequest => {
    const first = replayer.firstReplayOf(request);
    if (first.kind !== "replayed") {
      return request;
    }
    const { reads, writes, hasEnqueued } = first.late;
    return {
      ...request,
      reads: [...request.reads, ...reads],
      writes: [...request.writes, ...writes],
      hasEnqueued: request.hasEnqueued || hasEnqueued,
    };
  });
  const originalOf = (request: SavedRequest): SavedRequest => recording.requests[requests.indexOf(request)] ?? request;
  return rankedPairsOf({ ...recording, requests }).map(({ pair: [earlier, later], isLowPriority }) => ({
    pair: [originalOf(earlier), originalOf(later)],
    isLowPriority,
  }));
}

/** A request that the time did not suffice for is listed with its pairs. */
function gapsOfRequest(replayer: RequestReplayer, request: SavedRequest): readonly NotChecked[] {
  const names = [replayer.nameOf(request)];
  const first = replayer.firstReplayOf(request);
  if (first.kind === "replayed") {
    const cached = `it sets a key at ${first.cachedUpdateSite} that it read only while recording; the value may come from a cache in memory`;
    return [
      ...(first.hasUndeliveredMessage ? [{ names, reason: UNDELIVERED }] : []),
      ...(first.cachedUpdateSite === undefined ? [] : [{ names, reason: cached }]),
    ];
  }
  const isOutdated =
    request.writes.length > 0 && request.status < 400 && STATUSES_OF_UNKNOWN_ROUTE.includes(first.status);
  return first.reason === OUT_OF_TIME ? [] : [{ names, reason: first.reason, ...(isOutdated && { isOutdated }) }];
}

/** A replay does not start a job that the user has never run here: its effects on files would be real. */
function unrecordedJobs({ recording: { requests, isOnePair }, cronJobs }: RecordingSearch): readonly NotChecked[] {
  const reason = 'it made no KV call while recording; record with the schedule "* * * * *"';
  return cronJobs()
    .filter((name) => !isOnePair && !requests.some(({ method, path }) => method === CRON_METHOD && path === name))
    .map((name) => ({ names: [`cron ${name}`], reason }));
}

/**
 * The data before the earlier request, whatever the statuses are there, and the later states that may give other outcomes.
 * Otherwise why the pair cannot be checked. @param key of this step in the checkpoint
 */
async function statesOf(
  { replayer, resumable, program }: RecordingSearch,
  [earlier, later]: RequestPair,
  key: string,
): Promise<readonly RecordedState[] | string> {
  if (later.program !== program) {
    return "different processes handle them";
  }
  const changed = replayer.states
    .writtenBetween(earlier, later)
    .map(savedKeyOf)
    .filter((it) => earlier.hasEnqueued || later.hasEnqueued || covers(earlier.reads, it) || covers(later.reads, it));
  const replaysLater = await resumable.once(key, async () => {
    if (changed.length === 0 || (await replayer.replaysBefore(earlier, later))) {
      return changed.length > 0;
    }
    // The data must be the reason, and not the application's memory.
    return await replayer.verify([earlier]).then(
      () => false,
      (error) => replayer.reasonOf(error),
    );
  });
  if (typeof replaysLater === "string") {
    return replaysLater;
  }
  const states: readonly RecordedState[] = replaysLater ? [earlier, later] : [earlier];
  // The second user may have signed in only after the first took the name.
  const needsLaterData = changed.some((it) => !earlier.writes.includes(it) && covers(later.reads, it));
  const isRival = earlier.writes.length > 0 && (earlier.route === later.route || later.status >= 400);
  return needsLaterData && isRival ? [...states, { before: later.before, atMs: later.atMs, delayed: earlier }] : states;
}

function startOf(
  { recording, replayer, resumable }: RecordingSearch,
  { pair, state, cost }: { readonly pair: RequestPair; readonly state: RecordedState; readonly cost: number },
): PairStart {
  const { cases } = resumable.checkpoint;
  const run = replayer.runnerOn(replayer.states.before(state), pair, cost);
  const spans = new Map<string, Span>();
  /** The status of each request when it runs first, which a regression test expects. */
  const statuses = new Map<number, number | null>();
  /** What each request does when it runs first. The second of a double click has other random values than its first replay. */
  const behaviors = pair.map((request, i): Behavior | undefined => {
    const first = replayer.firstReplayOf(request);
    return request === state && first.kind === "replayed" && (i === 0 || request.route !== pair[0].route)
      ? first.behavior
      : undefined;
  });
  const runActions: RunActions = async (actions, options) => {
    const result = await run(actions, options);
    for (const span of result.steps.flatMap(({ task }) => spansOf(task.footprint))) {
      spans.set(span.join(), span);
    }
    if (options.mode === "serial" && actions.length === pair.length && options.pinning === undefined) {
      const first = result.actors.indexOf(result.steps[result.firstActionStep]?.task.actor ?? "");
      statuses.set(first, statusOf(result, first));
      const request = pair[first];
      if (request && isFirstAlone(result) && result.failure === null && !options.isPerturbed) {
        const behavior = behaviorOf(result, first);
        behaviors[first] ??= behavior;
        replayer.assertSame(request, behaviors[first], behavior);
      }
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
        recording: {
          ...recording,
          requests,
          changes,
          strongReads: [],
          readLevels: [],
          writeLines: [],
          warnings: [],
          isOnePair: true,
        },
      });
    }
  };
  return { runActions, onAnomaly, verify: () => replayer.verify(pair) };
}
