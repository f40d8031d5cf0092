import { expect, test } from "vitest";
import { SHIP_CREDIT_BYTES, TRANSFER_WINDOW_BYTES_MAX } from "../limits.ts";
import { runFollowerScript } from "../testing/follower-script.ts";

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
  expect(runFollowerScript(script)).toMatchObject({ source, sent });
});

/** The step runs every half second, for this long. */
const during = (durationMs: number, step: string) =>
  Array(durationMs / 500)
    .fill(`run 500; ${step}`)
    .join("; ");

/** The new leader `b` is on trial. */
const TRYING_B = "announce a 10; leader b; run 100";
const NO_VOTER = "refuse a; run 100; refuse b; run 100; refuse c; run 100";
/** The learner has declined the snapshot of `a`, after its relay had failed. */
const DECLINED = "refuse relay; run 100; offer a 50";
const IDLE = "idle yes; announce a 10; run 100";

test.for([
  ["a stop ends the active one and the trial", `${TRYING_B}; stop`, { source: null, sent: "stop a, stop b", open: "" }],
  ["a refused one accepts nothing more", "refuse a", { open: "", firstVoter: "b" }],
  ["a refusal of an earlier one is ignored", "gap; refuse old-a", { source: "a", open: "a" }],
  ["a second refusal is ignored", "refuse a; refuse a", { source: null, events: [] }],
  ["a gap replaces the active one", `${TRYING_B}; gap`, { source: "a", sent: "pull a", open: "a, b" }],
  ["a gap without a source changes nothing", "refuse a; gap", { source: null, sent: "" }],
  ["none begins without an eligible source", "refuse a; bind none; run 100", { sent: "", events: [] }],
  ["a part of a message keeps it alive", "announce a 10; run 900; part a; run 900", { source: "a" }],
  ["a part from another source does not", "announce a 10; run 900; part b; run 900", { source: "b" }],
  ["entries of an earlier one keep it alive", "gap; run 2900; deliver old-a 20; run 2900", { source: "a" }],
  ["those entries are not taken", "gap; deliver old-a 20; gap", { messages: [{ fromIndex: 11 }] }],
  ["a heartbeat of an earlier one does not count", "gap; run 2900; announce old-a 20; run 200", { source: "b" }],
  [
    "entries of an earlier source do not count",
    "refuse a; run 100; announce b 10; deliver a 20; run 1100",
    { source: "c" },
  ],
  ["late entries do not restore a source", "refuse a; deliver a 20", { source: null }],
  ["a response clears its source's failure", `${TRYING_A}; announce a 10`, { source: "a", firstVoter: "a" }],
  ["a voter may prove no age for 5 s", `cut-off; ${during(5000, "announce a 10")}`, { source: "a" }],
  ["a relay may prove no age for only 2 s", `cut-off; ${during(2500, "announce relay 10")}`, { source: "a" }],
  ["a source that delivers needs no proof", `cut-off; ${during(6000, "deliver a 10")}`, { source: "a" }],
  [
    "the source after a stalled transfer gets longer",
    "announce a 20; run 3100; announce b 20; run 4000",
    { source: "b" },
  ],
  ["the source after a silent one does not", "announce a 10; run 1100; announce b 20; run 3100", { source: "c" }],
] as const)("SourceFollower, subscriptions: %s", ([, script, expected]) => {
  expect(runFollowerScript(script)).toMatchObject(expected);
});

/** The trial of `b` has timed out behind a backlog from `a`. */
const TIMED_OUT = `${during(3500, "deliver a 99")}; leader b; ${during(3500, "deliver a 99")}`;

test.for([
  ["one that is not answered lasts 3 s", `${TRYING_B}; ${during(3000, "announce a 10")}`, { open: "a, b" }],
  ["one that is not answered then fails", `${TRYING_B}; ${during(3500, "announce a 10")}`, { open: "a" }],
  [
    "one that is behind fails, and is not retried at once",
    `${TRYING_B}; announce b 9; run 500`,
    { open: "a", sent: "" },
  ],
  [
    "one that is queued behind a slow backlog lasts longer",
    `${BACKLOG}; leader b; run 2000; deliver a 20; run 2000`,
    { open: "a, b" },
  ],
  [
    "one of a relay is not queued, so the next begins after 3 s",
    "refuse relay; run 100; deliver a 20; run 2000; deliver a 20; run 1500",
    { sent: expect.stringContaining("pull relay") },
  ],
  [
    "one that timed out is retried after the backoff",
    `${TIMED_OUT}; ${during(3000, "deliver a 99")}`,
    { open: "a, b" },
  ],
  ["the second times out as soon as the first", `${TIMED_OUT}; ${during(6500, "deliver a 99")}`, { open: "a" }],
  [
    "the second lasts longer if the first was answered late",
    `${TIMED_OUT}; announce b 99; ${during(6500, "deliver a 99")}`,
    { open: "a, b" },
  ],
  ["it may succeed after the source has failed", `${TRYING_B}; refuse a; announce b 10`, { source: "b", sent: "" }],
  [
    "it continues beside the next source",
    `${TRYING_B}; refuse a; hint far; run 100`,
    { source: "far", open: "b, far" },
  ],
  [
    "it may replace the next source",
    `${TRYING_B}; refuse a; hint far; run 100; announce b 10`,
    { source: "b", sent: "stop far" },
  ],
  ["another may follow its failure", `${TRYING_B}; refuse b; leader c; run 100`, { open: "a, c" }],
  ["one of a voter ends when a backlog begins", `${TRYING_B}; deliver a 20; run 100`, { sent: "retry b, stop b" }],
  ["an ended one is not stopped again", `${TRYING_B}; deliver a 20; run 100; run 100`, { sent: "" }],
  ["no better follower is tried during a backlog", `${LEADERLESS}; ${during(4000, "deliver c 99")}`, { open: "c" }],
  ["one whose source is no longer preferred continues", `${TRYING_B}; bind a; run 100`, { open: "a, b" }],
  [
    "the leader is tried 3 s into a backlog",
    `leader b; deliver a 20; ${during(3000, "deliver a 20")}`,
    { open: "a, b" },
  ],
  ["a backlog does not keep a source that is not eligible", "deliver a 20; bind c; run 100", { sent: "pull c" }],
  [
    "a backlog does not keep a learner of another region",
    `${NO_VOTER}; deliver far 20; leader b; run 100`,
    { sent: "pull b" },
  ],
  [
    "a backlog does not keep a sibling that announced an epoch",
    "hint later; run 100; deliver later 20; hint c; run 100",
    { sent: "pull c" },
  ],
  ["a later sibling is left for a new leader", `${NO_VOTER}; announce later 10; leader b; run 100`, { sent: "pull b" }],
  [
    "a later sibling is kept during a backlog",
    `${NO_VOTER}; leader b; deliver later 20; ${during(3500, "deliver later 20")}`,
    { open: "later" },
  ],
  [
    "a failed relay is not tried early without a backlog",
    "refuse relay; run 100; announce a 10; run 100",
    { sent: "" },
  ],
  ["a failed voter is not tried early during a backlog", `${NO_VOTER}; deliver far 20; run 100`, { sent: "" }],
  ["a learner that is cut off tries no worse source", `cut-off; ${during(3000, "announce a 10")}`, { open: "a" }],
  ["an age of 2 s does not count as cut off", `cut-off; refuse a; ${during(2000, "announce b 10")}`, { open: "b" }],
  ["an early one succeeds with one more entry", `${TRYING_A_EARLY}; announce a 11`, { source: "a" }],
] as const)("SourceFollower, trials: %s", ([, script, expected]) => {
  expect(runFollowerScript(script)).toMatchObject(expected);
});

test.for([
  ["fetches from its relay", "offer relay 50", "fetch relay, stop relay"],
  ["fetches from a trial, without a backlog", `${TRYING_B}; offer b 50`, "fetch b, stop a, stop b"],
  ["fetches from its source during a trial", `${BACKLOG}; leader b; run 100; offer a 50`, "fetch a, stop a, stop b"],
  [
    "prefers its relay's to a backlog",
    "refuse relay; run 100; deliver a 20; run 100; offer relay 50",
    "fetch relay, stop a, stop relay",
  ],
  ["declines a remote one for 4 s", `${DECLINED}; pause 3999; offer a 50`, "decline a"],
  ["then fetches it", `${DECLINED}; pause 2000; offer a 50; pause 2000; offer a 50`, "fetch a"],
  [
    "waits longer for a busy relay",
    `${DECLINED}; run 2000; refuse relay busy; pause 3999; offer a 50`,
    "decline a, stop relay",
  ],
  [
    "fetches it 4 s after the relay was last busy",
    `${DECLINED}; run 2000; refuse relay busy; pause 4000; offer a 50`,
    "fetch a, stop relay",
  ],
  ["meanwhile pulls only from its relay", `${DECLINED}; run 100; refuse relay; run 100`, "pull relay"],
  ["pulls from a voter when the wait is over", `${DECLINED}; run 100; refuse relay; pause 3900; tick`, "pull a"],
  [
    "stops waiting once the relay has delivered",
    `${DECLINED}; run 100; deliver relay 20; refuse relay; run 100`,
    "pull a",
  ],
  ["keeps waiting after a heartbeat", `${DECLINED}; run 100; announce relay 20; refuse relay; run 100`, "pull relay"],
  ["keeps waiting after a duplicate", `${DECLINED}; run 100; duplicate relay 20; refuse relay; run 100`, "pull relay"],
  ["stops waiting if it has no relay any more", `${DECLINED}; bind c; run 100`, "pull c"],
  ["does not wait for a busy voter", `${DECLINED}; pause 4000; tick; refuse a busy; run 100`, "pull b"],
  ["does not wait for a busy relay, if it needs no snapshot", "refuse relay busy; run 100", "pull a"],
  [
    "does not ask a leader that has compacted the next entry",
    `${BACKLOG}; leader b; run 100; offer b 15; deliver a 20; run 100`,
    "",
  ],
] as const)("SourceFollower, snapshots: %s", ([, script, sent]) => {
  expect(runFollowerScript(script).sent).toBe(sent);
});

test.for([
  ["a keep-alive is sent every 100 ms", "announce a 10; run 100", "a 0", 100],
  ["a keep-alive is not sent earlier", "pause 60; announce a 10; tick", "", 40],
  ["a voter is told of a flush at once", "announce a 10; flush 500", "a 500", 100],
  ["a voter is told at most every 10 ms", "run 100; pause 4; flush 500", "", 6],
  ["a postponed credit does not move the keep-alive", "run 100; pause 4; flush 500; pause 6; tick", "a 500", 90],
  ["a relay is not told at once", "announce relay 10; flush 500", "", 100],
  [
    "a relay is told at once if its window needs the credit",
    `announce relay 10; flush ${SHIP_CREDIT_BYTES}`,
    "relay 32768",
    100,
  ],
  ["another voter is told the durable index", "announce a 10; report b", "b 0 idle", 100],
  ["the source needs no such report", "announce a 10; report a", "", 100],
  ["a learner leaves that report to its relay", "announce relay 10; report b", "", 100],
  ["a learner without a source sends no report", "refuse a; report b", "", 100],
  ["an idle learner asks for the idle rate, and sleeps", IDLE, "a 0 idle", 600],
  ["it keeps sleeping while it stays idle", `${IDLE}; idle yes`, "", 600],
  ["its source's heartbeat wakes it", `${IDLE}; pause 400; announce a 10`, "", 0],
  ["a refusal wakes it", `${IDLE}; pause 400; refuse a`, "", 0],
  ["the end of the idle state wakes it", `${IDLE}; idle no`, "", 0],
  ["a learner that was not idle keeps its timer", "run 100; idle no", "", 100],
  ["a flush ends the idle rate", `${IDLE}; pause 50; flush 500`, "a 500", 550],
  ["a late heartbeat prevents the idle rate", "idle yes; announce a 10; pause 101; tick", "a 0", 100],
  ["a trial prevents the idle rate", `idle yes; ${TRYING_B}`, "a 0", 100],
  ["an old proof of age prevents the idle rate", "idle yes; cut-off; pause 1301; announce a 10; tick", "a 0", 100],
  [
    "a proven age of 1.3 s allows the idle rate",
    "idle yes; pause 50; cut-off; pause 1300; announce a 10; tick",
    "a 0 idle",
    600,
  ],
] as const)("SourceFollower, credits: %s", ([, script, credits, wakeInMs]) => {
  expect(runFollowerScript(script)).toMatchObject({ credits, wakeInMs });
});

const lost = (silentMs: number, isCutOff: boolean) => ({ name: "ship_source_lost", source: "a", silentMs, isCutOff });
const FOLLOWS_B = { name: "ship_source", source: "b" };
const LOST_A = "run 100; announce a 10; run 1100";

test.for([
  ["a silent source", LOST_A, { events: [lost(1100, false), FOLLOWS_B], hasLostSource: true }],
  [
    "a source that is cut off",
    `cut-off; ${during(5000, "announce a 10")}; run 100`,
    { events: [lost(100, true), FOLLOWS_B] },
  ],
  [
    "a refusal",
    "refuse a busy",
    { events: [{ name: "ship_refused", source: "a", reason: "overloaded" }], hasLostSource: false },
  ],
  ["a successful trial", `${TRYING_B}; announce b 10`, { events: [FOLLOWS_B] }],
  ["a backlog, which is no loss", "announce a 20", { hasLostSource: false }],
  ["a loss until the next source delivers", `${LOST_A}; announce b 20`, { hasLostSource: true }],
  ["no loss once it does", `${LOST_A}; deliver b 20`, { hasLostSource: false }],
  ["no loss if it has nothing to deliver", `${LOST_A}; announce b 10`, { hasLostSource: false }],
  ["that it follows a later sibling", `${NO_VOTER}; announce later 10`, { followsLaterSibling: true }],
  ["that its relay is no later sibling", "announce relay 10", { followsLaterSibling: false }],
] as const)("SourceFollower reports %s", ([, script, expected]) => {
  expect(runFollowerScript(script)).toMatchObject(expected);
});

test("SourceFollower: a pull continues the log, and its timestamp is recorded for a proof of age", () => {
  const pull = { fromIndex: 12, lastEpoch: 1, epoch: 2, windowBytes: TRANSFER_WINDOW_BYTES_MAX, askedAtMs: 70 };
  expect(runFollowerScript("deliver a 20; pause 70; gap")).toMatchObject({ messages: [pull], askedAtMs: [70] });
});
