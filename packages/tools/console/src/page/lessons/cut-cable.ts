// Lesson: what a partitioned region can still serve.
import { formatRoughMs } from "@kvorum/base";
import type { Lesson, Step } from "./lesson.ts";
import { inject, read, until, untilEverywhere, untilTraced, write } from "./moves.ts";
import type { Observations } from "./observations.ts";

const KEY = "lesson-price";

export const CUT_CABLE: Lesson = {
  key: KEY,
  title: "A cut ocean cable",
  about: "A region is cut off from the others. Which clients notice?",
  risk: "It cuts one region off from the others for a while.",
  needsSecondRegion: true,
  steps: [cut, ask, insist, healed],
  closing: ({ cast: { home, far } }) => [
    `${home.name} never waits for ${far.name}, so it never notices that ${far.name} is gone.`,
    `${far.name} can return a stale value or an error. The consistency level of each read decides which.`,
  ],
};

function cut({ cast: { home, far } }: Observations): Step {
  return {
    description: [
      `A price is *10* in every region. Then the cables to *${far.name}* are cut: no traffic gets in or out.`,
      `In ${home.name} a client changes the price to *20*.`,
    ],
    asks: {
      text: `Does it work in ${home.name}?`,
      choices: [
        {
          text: "No, every replica must receive it first",
          otherwise: "A write waits for the voters of the primary region, never for another region.",
        },
        {
          text: "Yes, but slower",
          otherwise: `Replication to ${far.name} is asynchronous, so the commit does not wait for it.`,
        },
        { text: "Yes, as quickly as ever", otherwise: "Usually. This time it took longer." },
      ],
    },
    moves: [
      write("before", "10", { client: "a", at: home, key: KEY }),
      untilEverywhere("10"),
      inject("cut", `The cables to ${far.name} are cut`, { kind: "partition", a: far.region, b: null, oneWay: false }),
      write("after", "20", { client: "a", at: home, key: KEY }),
    ],
    narration: (seen) => {
      const beforeMs = seen.tookMs("before");
      const afterMs = seen.tookMs("after");
      const isWritten = seen.outcome("after", "written") !== null;
      // The latency of local writes varies by a few ms anyway.
      const isAsQuick = afterMs < 3 * beforeMs + 10;
      return {
        correctChoice: isWritten ? (isAsQuick ? 2 : 1) : 0,
        description: [
          `${isWritten ? "Saved" : "Failed"} after *${formatRoughMs(afterMs)}*. Before the cut it had taken ${formatRoughMs(beforeMs)}.`,
        ],
      };
    },
  };
}

function ask({ cast: { far } }: Observations): Step {
  return {
    description: [`Meanwhile a client in ${far.name} reads the price from the local replica.`],
    asks: {
      text: "What do they get?",
      choices: [
        { text: "An error", otherwise: "The local replica is healthy, and an eventual read contacts no other node." },
        { text: "10", otherwise: "Usually. This time the replica was up to date." },
        { text: "20", otherwise: `The write was made during the partition, so ${far.name} cannot have it.` },
      ],
    },
    moves: [read("old", "eventual", { client: "b", at: far, key: KEY })],
    narration: (seen) => {
      const answer = seen.outcome("old", "read");
      return {
        correctChoice: answer === null ? 0 : answer.value === "10" ? 1 : answer.value === "20" ? 2 : null,
        description: [
          answer === null
            ? `There was no answer within ${formatRoughMs(seen.tookMs("old"))}.`
            : `*${answer.value ?? "nothing"}*, in ${formatRoughMs(seen.tookMs("old"))}, as if nothing had happened.`,
          `The cables were cut *${formatRoughMs(seen.record("old").atMs - seen.record("cut").atMs)}* ago. Since then no message has reached ${far.name}, and none has left.`,
        ],
      };
    },
  };
}

function insist({ cast: { far } }: Observations): Step {
  return {
    description: [`A checkout needs the current price, so the client in ${far.name} makes a *strong* read.`],
    asks: {
      text: "And now?",
      choices: [
        {
          text: "10, the best that is known there",
          otherwise: "A strong read never returns a stale value.",
        },
        { text: "An error, after a while", otherwise: "This time the leader was reachable." },
      ],
    },
    speed: 5,
    moves: [read("strong", "strong", { client: "b", at: far, key: KEY })],
    narration: (seen) => {
      const answer = seen.outcome("strong", "read");
      return {
        correctChoice: answer === null ? 1 : answer.value === "10" ? 0 : null,
        description: [
          answer === null
            ? `It tried for *${formatRoughMs(seen.tookMs("strong"))}* and failed rather than return a stale value.`
            : `*${answer.value ?? "nothing"}*, after ${formatRoughMs(seen.tookMs("strong"))}, from ${answer.datacenter}.`,
        ],
      };
    },
  };
}

function healed({ cast: { far } }: Observations): Step {
  return {
    description: ["A repair ship reconnects the cable."],
    asks: {
      text: `When does ${far.name} know the price of 20?`,
      choices: [
        { text: "Within seconds, by itself", otherwise: "Usually. This time it took longer." },
        {
          text: "When a client writes it again",
          otherwise: `${far.name} resumes replication from its last log entry.`,
        },
      ],
    },
    moves: [
      inject("heal", "The cable is repaired", { kind: "heal", a: null, b: null }),
      until(`${far.name} asks for what it missed`, (seen) => seen.valueIn(far) === "20", 20_000),
      untilTraced("after"),
    ],
    narration: (seen) => {
      const replicatedAtMs = seen.replicatedAtMs("after");
      const waited =
        replicatedAtMs === null
          ? ""
          : `After *${formatRoughMs(Math.max(0, replicatedAtMs - seen.record("heal").atMs))}*. `;
      return seen.valueIn(far) !== "20"
        ? {
            correctChoice: null,
            description: [`Not within ${formatRoughMs(20_000)}. Another fault blocks replication.`],
          }
        : {
            correctChoice: 0,
            description: [`${waited}It fetched everything that it had missed, in order.`],
          };
    },
  };
}
