// Runs a SourceFollower through a script such as "announce a 10; run 900". Its log ends at 10, and `a` leads the voters `a`, `b` and
// `c`. A script that names them also has the siblings `relay` and `later`, and `far`, a learner of another region.
import {
  createEpoch,
  createInstantMs,
  createLogIndex,
  type DatacenterId,
  type InstantMs,
  mustExist,
  parseDatacenterId,
} from "@kvorum/base";
import { PendingRequests } from "../peers/pending-requests.ts";
import type { PeerMessage, ShippedEntries } from "../ports/peer-transport.ts";
import { SourceFollower, type SourceList } from "../shipping/source-follower.ts";
import { SourceRanking } from "../shipping/source-ranking.ts";

const VOTERS = ["a", "b", "c"].map(parseDatacenterId);

/** The learner after a script, and what it did during the last step. */
export interface ScriptResult {
  readonly source: DatacenterId | null;
  /** A pull of a known subscription is a retry. */
  readonly sent: string;
  /** The receiver and the bytes of each credit. */
  readonly credits: string;
  readonly messages: readonly PeerMessage[];
  /** The timestamps that it reported for proofs of age. */
  readonly askedAtMs: readonly number[];
  readonly events: readonly object[];
  /** The sources whose responses it would accept. */
  readonly open: string;
  /** The voter that it would try first. */
  readonly firstVoter: DatacenterId | undefined;
  readonly wakeInMs: number;
  readonly hasLostSource: boolean;
  readonly followsLaterSibling: boolean;
}

interface Step {
  readonly source: DatacenterId;
  /** The source's latest subscription; for `old-a`, the one of `a` before that. */
  readonly subscription: number;
  /** The step's last word. */
  readonly word: string;
}

export function runFollowerScript(script: string): ScriptResult {
  const learner = new ScriptedLearner(script);
  for (const step of `tick; ${script}`.split("; ")) {
    learner.run(step);
  }
  return learner.result;
}

class ScriptedLearner {
  readonly #script: string;
  readonly #ranking = new SourceRanking();
  readonly #pendingRequests = new PendingRequests(createInstantMs(0));
  readonly #subscriptions = new Map<DatacenterId, number[]>();
  readonly #follower: SourceFollower;
  #now = createInstantMs(0);
  #cutOffAtMs = Number.POSITIVE_INFINITY;
  #receivedIndex = 10;
  #leader = VOTERS[0] ?? null;
  #sourceChanges: Partial<SourceList> = {};
  #output = createOutput();

  readonly #verbs: Readonly<Record<string, (step: Step) => unknown>> = {
    tick: () => this.#tick(),
    run: ({ word }) => this.#runFor(Number(word)),
    pause: ({ word }) => this.#pass(Number(word)),
    leader: ({ word, source }) => (this.#leader = word === "none" ? null : source),
    // The log is no longer proven complete.
    "cut-off": () => (this.#cutOffAtMs = this.#now),
    // A promise binds the learner to this source, or to none.
    bind: ({ word, source }) => {
      const only = word === "none" ? [] : [source];
      this.#sourceChanges = { byPreference: only, voters: [...VOTERS, ...only], relays: [], laterSiblings: [] };
    },
    // This source has announced a new epoch.
    hint: ({ source }) => {
      const sources = [source, ...VOTERS];
      this.#sourceChanges = { byPreference: sources, voters: sources, relays: [], laterSiblings: [] };
    },
    // "announce a 20" is a heartbeat with that commit index. "deliver" also has the next entry, and "duplicate" the last one again.
    announce: (step) => this.#ship(step, []),
    deliver: (step) => this.#ship(step, [this.#receivedIndex + 1]),
    duplicate: (step) => this.#ship(step, [this.#receivedIndex]),
    part: ({ source }) => this.#follower.hear(source, this.#now),
    refuse: ({ subscription, word }) => {
      const reason = word === "busy" ? "overloaded" : "not_a_source";
      this.#follower.refused({ kind: "ship_refused", subscription, reason }, this.#now);
    },
    offer: (step) => this.#offer(step),
    gap: () => this.#follower.pullAgain(this.#now),
    flush: ({ word }) => this.#follower.flushed(Number(word), this.#now),
    report: ({ source }) => this.#follower.reportDurableTo(source, this.#now),
    idle: ({ word }) => this.#follower.setIdle(word === "yes"),
    stop: () => this.#follower.stop(),
  };

  constructor(script: string) {
    this.#script = script;
    this.#follower = new SourceFollower({
      transport: { send: (to, message) => this.#record(to, message) },
      observer: { event: (name, fields) => void this.#output.events.push({ name, ...fields }) },
      sources: (leader) => this.#sources(leader),
      ranking: this.#ranking,
      pendingRequests: this.#pendingRequests,
      position: () => {
        const index = createLogIndex(this.#receivedIndex);
        return { receivedIndex: index, durableIndex: index, receivedEpoch: createEpoch(1), epoch: createEpoch(2) };
      },
      onRequestSent: (atMs) => void this.#output.askedAtMs.push(atMs),
      now: this.#now,
    });
  }

  get result(): ScriptResult {
    const { source, wakeAtMs, hasLostSource, followsLaterSibling } = this.#follower;
    const { sent, credits, ...output } = this.#output;
    const open = [...this.#subscriptions].flatMap(([to, ids]) =>
      ids.filter((subscription) => this.#pendingRequests.purposeOf(to, { subscription }) === "entries").map(() => to),
    );
    return {
      ...output,
      source,
      sent: [...sent].join(", "),
      credits: credits.join(", "),
      open: open.toSorted().join(", "),
      firstVoter: this.#ranking.first(VOTERS),
      wakeInMs: Math.max(0, wakeAtMs - this.#now),
      hasLostSource,
      followsLaterSibling,
    };
  }

  run(step: string): void {
    const [verb = "", ...words] = step.split(" ");
    const name = words[0] ?? "";
    const source = name.replace("old-", "") as DatacenterId;
    const subscription = this.#subscriptions.get(source)?.at(name === source ? -1 : -2) ?? -1;
    this.#output = createOutput();
    mustExist(this.#verbs[verb], `the verb ${verb}`)({ source, subscription, word: words.at(-1) ?? "" });
  }

  #sources(leader: DatacenterId | null): SourceList {
    const named = (name: string): DatacenterId[] => (this.#script.includes(name) ? [parseDatacenterId(name)] : []);
    const [relays, laterSiblings] = [named("relay"), named("later")];
    const voters = new Set(leader === null ? VOTERS : [leader, ...VOTERS]);
    const byPreference = [...relays, ...voters, ...named("far"), ...laterSiblings];
    const siblings = [...relays, ...laterSiblings];
    return { byPreference, voters: VOTERS, relays, siblings, laterSiblings, ...this.#sourceChanges };
  }

  #record(to: DatacenterId, message: PeerMessage): void {
    const { sent, credits, messages } = this.#output;
    messages.push(message);
    if (message.kind === "ship_pull") {
      const ids = this.#subscriptions.getOrInsert(to, []);
      const isRetry = ids.includes(message.subscription);
      sent.add(`${isRetry ? "retry" : "pull"} ${to}`);
      ids.push(...(isRetry ? [] : [message.subscription]));
    } else if (message.kind === "ship_stop") {
      sent.add(`stop ${to}`);
    } else if (message.kind === "ship_credit") {
      credits.push(`${to} ${message.bytes}${message.isIdle ? " idle" : ""}`);
    }
  }

  #pass(durationMs: number): void {
    this.#now = createInstantMs(this.#now + durationMs);
  }

  #tick(): void {
    const asOfMs = createInstantMs(Math.min(this.#now, this.#cutOffAtMs));
    this.#follower.tick({ now: this.#now, leader: this.#leader, asOfMs });
  }

  #runFor(durationMs: number): void {
    for (let passedMs = 0; passedMs < durationMs; passedMs += 100) {
      this.#pass(100);
      this.#tick();
    }
  }

  #ship({ source, subscription, word }: Step, indexes: readonly number[]): void {
    const lastIndex = indexes.at(-1) ?? this.#receivedIndex;
    const entries = indexes.map((index) => ({ index }));
    const message = { subscription, entries, commitIndex: Number(word), nextIndex: lastIndex + 1 };
    if (this.#follower.accepts(source, message as unknown as ShippedEntries, this.#now)) {
      this.#receivedIndex = lastIndex;
    }
  }

  #offer({ source, subscription, word }: Step): void {
    const offer = { subscription, manifest: { base: { index: Number(word) } } };
    if (!this.#follower.declinesOffer(offer as Parameters<SourceFollower["declinesOffer"]>[0])) {
      this.#output.sent.add(`${this.#follower.wantsSnapshotFrom(source, this.#now) ? "fetch" : "decline"} ${source}`);
      this.#follower.stop();
    }
  }
}

interface Output {
  readonly sent: Set<string>;
  readonly credits: string[];
  readonly messages: PeerMessage[];
  readonly askedAtMs: InstantMs[];
  readonly events: object[];
}

function createOutput(): Output {
  return { sent: new Set(), credits: [], messages: [], askedAtMs: [], events: [] };
}
