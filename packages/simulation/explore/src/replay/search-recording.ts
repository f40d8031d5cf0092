// Searches the pairs of recorded requests that one thread of the application serves.
import { KvorumError } from "@kvorum/base";
import type { Recording, SavedRequest } from "@kvorum/hook/recording";
import { REPLAY_STUCK_AFTER_MS_MIN, REPLAY_STUCK_FACTOR } from "../limits.ts";
import { type Span, spansOf } from "../model/footprint.ts";
import { checkPairs, OUT_OF_TIME, type Pair } from "../races/check-pairs.ts";
import type { NotChecked } from "../races/race-report.ts";
import type { RunActions } from "../races/run-actions.ts";
import type { RaceCase, SearchRequest, SearchResult } from "../races/search-messages.ts";
import { TimeBudget } from "../races/time-budget.ts";
import { pairsOf, type RequestPair } from "./choose-pairs.ts";
import type { RequestReplayer } from "./request-replayer.ts";

export interface RecordingSearch extends SearchRequest {
  readonly recording: Recording;
  readonly program: string;
  readonly replayer: RequestReplayer;
  readonly onPairs: (done: number, total: number) => void;
}

export async function searchRecording(search: RecordingSearch): Promise<SearchResult> {
  const { recording, program, replayer, accept, runs, seed, timeMs = Number.POSITIVE_INFINITY, onPairs } = search;
  const chosen = pairsOf(recording).filter(([first]) => first.program === program);
  const requests = [...new Set(chosen.flat())].filter((request) => request.program === program);
  for (const request of requests) {
    await replayer.warmUp(request);
  }
  const budget = new TimeBudget(timeMs);
  const notChecked: NotChecked[] = [];
  const replayable = new Set<SavedRequest>();
  for (const request of requests) {
    const alone = budget.isSpent ? { reason: OUT_OF_TIME } : await replayer.replayAlone(request, request);
    "reason" in alone
      ? notChecked.push({ names: [replayer.nameOf(request)], reason: alone.reason })
      : replayable.add(request);
  }
  const cases: RaceCase[] = [];
  const pairs: Pair[] = [];
  for (const pair of chosen.filter((it) =>
    it.every((request) => replayable.has(request) || request.program !== program),
  )) {
    const prepared = budget.isSpent ? OUT_OF_TIME : await preparePair(search, pair, cases);
    typeof prepared === "string"
      ? notChecked.push({ names: pair.map((request) => replayer.nameOf(request)), reason: prepared })
      : pairs.push(prepared);
  }
  let pairsDone = 0;
  onPairs(0, pairs.length);
  const report = await checkPairs(
    // The quick ones first, so that slow ones get what they leave.
    pairs.sort((a, b) => Math.floor(Math.log10(a.cost)) - Math.floor(Math.log10(b.cost))),
    {
      ...{ accept, runs, seed, budget },
      onPairDone: () => onPairs(++pairsDone, pairs.length),
      reasonOf: (error) => replayer.secrets.hideIn(reasonOf(error)),
    },
  );
  return { report: { ...report, notChecked: [...notChecked, ...report.notChecked], requests: replayable.size }, cases };
}

/** @param cases gets the pair's races. @returns why it cannot be checked, if so */
async function preparePair(
  { recording, replayer }: RecordingSearch,
  pair: RequestPair,
  cases: RaceCase[],
): Promise<Pair | string> {
  if (pair[0].program !== pair[1].program) {
    return "different processes handle them";
  }
  for (const state of pair.toReversed()) {
    const [one, other] = [await replayer.replayAlone(pair[0], state), await replayer.replayAlone(pair[1], state)];
    if (one.kind === "replayed" && other.kind === "replayed") {
      const cost = one.durationMs + other.durationMs;
      const actions = pair.map((request, i) => replayer.actionOf(request, i));
      const names = actions.map(({ name }) => name);
      const run = replayer.runnerOn(state, names, Math.ceil(REPLAY_STUCK_AFTER_MS_MIN + REPLAY_STUCK_FACTOR * cost));
      const spans = new Map<string, Span>();
      const runActions: RunActions = async (...parameters) => {
        const result = await run(...parameters);
        for (const span of result.steps.flatMap(({ task }) => spansOf(task.footprint))) {
          spans.set(span.join(), span);
        }
        return result;
      };
      const onAnomaly: Pair["onAnomaly"] = ({ kind, cause, site, id }) => {
        if (kind === "race" && !cases.some((it) => it.id === id && it.site === site)) {
          const requests = [...new Set(pair)].map((request) => ({
            ...request,
            before: state.before,
            atMs: state.atMs,
          }));
          const changes = replayer.states.excerpt(state, [...spans.values()]);
          cases.push({
            cause,
            site,
            id,
            recording: { ...recording, requests, changes, warnings: [], isOnePair: true },
          });
        }
      };
      return { actions, runActions, cost, hide: replayer.secrets.hide, onAnomaly };
    }
  }
  return "they get their recorded statuses only on different data, as when one needs the result of the other";
}

/** Without the advice for a races file, and without a schedule. */
function reasonOf(error: unknown): string {
  const { code, message } = KvorumError.from(error);
  if (code !== "invalid_argument") {
    throw error;
  }
  return message.replace(/\. To fix this, .*/s, "; it may keep data in memory").replace(/\n.*/s, "");
}
