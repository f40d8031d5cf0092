import { createEpoch, createInstantMs, createLogIndex, parseDatacenterId } from "@kvorum/base";
import { expect, test } from "vitest";
import { PendingRequests } from "../peers/pending-requests.ts";
import type { PeerMessage, ShippedEntries } from "../ports/peer-transport.ts";
import { SourceFollower } from "./source-follower.ts";
import { SourceRanking } from "./source-ranking.ts";

const VOTERS = ["a", "b", "c"].map(parseDatacenterId);

/**
 * Runs a learner through a script, and returns its source and what it sent during the last step. A pull of a known subscription is a
 * retry. The learner's log ends at 10, and `a` leads.
 */
function runScript(script: string) {
  const relays = script.includes("relay") ? [parseDatacenterId("relay")] : [];
  const ids = new Map<string, number>();
  let [nowMs, receivedIndex, leader, sent] = [0, 10, "a", new Set<string>()];
  const now = () => createInstantMs(nowMs);
  const send = (to: string, message: PeerMessage) => {
    if (message.kind === "ship_pull") {
      sent.add(`${ids.get(to) === message.subscription ? "retry" : "pull"} ${to}`);
      ids.set(to, message.subscription);
    } else if (message.kind === "ship_stop") {
      sent.add(`stop ${to}`);
    }
  };
  const follower = new SourceFollower({
    transport: { send },
    observer: { event: () => undefined },
    sources: (known) => {
      const byPreference = [...new Set([...relays, ...(known === null ? [] : [known]), ...VOTERS])];
      return { byPreference, voters: VOTERS, relays, siblings: relays, laterSiblings: [] };
    },
    ranking: new SourceRanking(),
    pendingRequests: new PendingRequests(now()),
    position: () => {
      const [index, epoch] = [createLogIndex(receivedIndex), createEpoch(0)];
      return { receivedIndex: index, durableIndex: index, receivedEpoch: epoch, epoch };
    },
    onRequestSent: () => undefined,
    now: now(),
  });
  let cutOffAtMs = Number.POSITIVE_INFINITY;
  const tick = () =>
    follower.tick({
      now: now(),
      leader: leader === "none" ? null : parseDatacenterId(leader),
      asOfMs: createInstantMs(Math.min(nowMs, cutOffAtMs)),
    });
  tick();
  for (const step of script.split("; ")) {
    const [verb, word = "", number] = step.split(" ");
    const subscription = ids.get(word) ?? -1;
    sent = new Set();
    if (verb === "run") {
      for (const endMs = nowMs + Number(word); nowMs < endMs; tick()) {
        nowMs += 100;
      }
    } else if (verb === "pause") {
      nowMs += Number(word);
    } else if (verb === "leader") {
      leader = word;
    } else if (verb === "cut-off") {
      // The log is no longer proven complete.
      cutOffAtMs = nowMs;
    } else if (verb === "refuse") {
      follower.refused(
        { kind: "ship_refused", subscription, reason: number === "busy" ? "overloaded" : "not_a_source" },
        now(),
      );
    } else if (verb === "offer") {
      const offer = { subscription, manifest: { base: { index: Number(number) } } };
      if (!follower.declinesOffer(offer as Parameters<SourceFollower["declinesOffer"]>[0])) {
        sent.add(follower.wantsSnapshotFrom(parseDatacenterId(word), now()) ? `fetch ${word}` : `decline ${word}`);
        follower.stop();
      }
    } else {
      // "announce a 20" is a heartbeat with that commit index, and "deliver a 20" also has the next entry.
      const entries = verb === "deliver" ? [{ index: receivedIndex + 1 }] : [];
      const message = {
        subscription,
        entries,
        commitIndex: Number(number),
        nextIndex: receivedIndex + 1 + entries.length,
      };
      receivedIndex += follower.accepts(parseDatacenterId(word), message as unknown as ShippedEntries, now())
        ? entries.length
        : 0;
    }
  }
  return { source: follower.source, sent: [...sent].join(", ") };
}

/** `a` has delivered the entries 11 to 13 over three seconds. */
const BACKLOG = "deliver a 20; run 1500; deliver a 20; run 1500; deliver a 20";
/** There is no leader, `a` and `b` have just failed, and `c` is the source. */
const LEADERLESS = "leader none; refuse a; run 100; refuse b; run 100; announce c 10";
/** The backoff of `a` has ended, and it is on trial. */
const TRYING_A = `${LEADERLESS}; run 900; announce c 10; run 900; announce c 10; run 900; announce c 10; run 100`;
/** The learner has been cut off for two seconds, so `a` is on trial before its backoff has ended. */
const TRYING_A_EARLY = `cut-off; ${LEADERLESS}; run 900; announce c 10; run 900; announce c 10; run 100`;
/** The leader `a` has failed, and `b` has proven no age for two seconds, so `a` is on trial before its backoff has ended. */
const TRYING_LEADER_EARLY =
  "cut-off; run 100; refuse a; run 100; announce b 10; run 900; announce b 10; run 900; announce b 10; run 100";

test.for([
  ["retries a pull that is not answered", "run 3000", "a", "retry a"],
  ["then tries the next source", "run 3000; run 100", "b", "stop a, pull b"],
  ["keeps a source that sends heartbeats", "announce a 10; run 900; announce a 10; run 900", "a", ""],
  ["leaves a silent source after a second", "announce a 10; run 1100", "b", "stop a, pull b"],
  ["leaves a source that refuses", "announce a 10; refuse a; run 100", "b", "pull b"],
  [
    "waits longer for announced entries, and retries the pull in case the source has forgotten it",
    "announce a 20; run 3000",
    "a",
    "retry a",
  ],
  ["gives up announced entries after 3 s", "announce a 20; run 3000; run 100", "b", "stop a, pull b"],
  [
    "waits longer on a link that has shown long gaps",
    "announce a 20; run 2500; deliver a 20; run 7000",
    "a",
    "retry a",
  ],
  [
    "does not take its own pause for such a gap",
    "deliver a 20; pause 25000; deliver a 20; run 3000; run 100",
    "b",
    "stop a, pull b",
  ],
  ["retries the pull a second after a pause", "deliver a 20; pause 25000; deliver a 20; run 1100", "a", "retry a"],
  ["tries a new leader beside its source", "announce a 10; leader b; run 100", "a", "pull b"],
  ["tries a better voter after its backoff", TRYING_A, "c", "pull a"],
  ["tries a new leader at once, although it failed before", `${LEADERLESS}; leader b; run 100`, "c", "pull b"],
  ["ends the trial of another voter for a new leader", `${TRYING_A}; leader b; run 100`, "c", "stop a, pull b"],
  ["ends that trial also when its own source is elected", `${TRYING_A}; leader c; run 100`, "c", "stop a"],
  ["continues the trial of a voter that is elected", `${TRYING_A}; leader a; run 100`, "c", "retry a"],
  ["rejects a failed voter that knows of no more entries", `${TRYING_A_EARLY}; announce a 10`, "c", "stop a"],
  ["returns to a failed leader that knows of no more entries", `${TRYING_LEADER_EARLY}; announce a 10`, "a", "stop b"],
  ["rejects a failed leader that is behind", `${TRYING_LEADER_EARLY}; announce a 9`, "b", "stop a"],
  ["accepts a failed voter once it is elected", `${TRYING_A_EARLY}; leader a; run 100; announce a 10`, "a", "stop c"],
  [
    "continues the trial of its relay after an election",
    "refuse relay; run 100; deliver a 20; run 100; leader b; run 100",
    "a",
    "retry relay",
  ],
  ["switches when the trial answers", "announce a 10; leader b; run 100; announce b 10", "b", "stop a"],
  ["does not switch to a source that is behind it", "announce a 10; leader b; run 100; announce b 9", "a", "stop b"],
  ["keeps its source when the trial is refused", "announce a 10; leader b; run 100; refuse b; run 500", "a", ""],
  ["follows the trial when its source refuses", "announce a 10; leader b; run 100; refuse a; run 100", "b", "retry b"],
  ["has no source when both refuse", "announce a 10; leader b; run 100; refuse a; refuse b", null, ""],
  ["switches to a new leader during a backlog", `${BACKLOG}; leader b; run 100; announce b 21`, "b", "stop a"],
  [
    "tries no other follower during a backlog",
    "refuse a; run 100; refuse b; run 100; deliver c 20; leader c; run 2900; deliver c 20; run 500",
    "c",
    "",
  ],
  ["but not while the transfer has only just begun", "deliver a 20; leader b; run 900", "a", ""],
  ["keeps a backlog that the new leader has compacted", `${BACKLOG}; leader b; run 100; offer b 14`, "a", "stop b"],
  ["does not ask that leader again meanwhile", `${BACKLOG}; leader b; run 100; offer b 14; run 900`, "a", ""],
  [
    "asks it again once it has the next entry",
    `${BACKLOG}; leader b; run 100; offer b 14; deliver a 20; run 100`,
    "a",
    "pull b",
  ],
  ["fetches a snapshot from its only source", "offer a 50", null, "fetch a, stop a"],
  [
    "returns to a failed relay early during a backlog",
    "refuse relay; run 100; deliver a 20; run 100",
    "a",
    "pull relay",
  ],
  [
    "but only if the relay knows of more",
    "refuse relay; run 100; deliver a 20; run 100; announce relay 11",
    "a",
    "stop relay",
  ],
  ["leaves a remote snapshot to its relay", "refuse relay; run 100; offer a 50", null, "decline a, stop a"],
  [
    "waits for a relay that is fetching it",
    "refuse relay; run 100; offer a 50; run 2000; refuse relay busy; run 2900",
    "relay",
    "retry relay",
  ],
] as const)("SourceFollower: %s", ([, script, source, sent]) => {
  expect(runScript(script)).toEqual({ source, sent });
});
