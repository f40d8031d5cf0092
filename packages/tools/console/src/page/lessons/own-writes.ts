// Lesson: how an eventual read misses the client's own write, and how a session prevents it.

import { formatRoughMs } from "@kvorum/base";
import type { Lesson, Step } from "./lesson.ts";
import { inject, untilEverywhere, write, writeThenRead } from "./moves.ts";
import type { Observations } from "./observations.ts";

const KEY = "lesson-profile";
/** Round-trip time of the slow link: long enough for a user to notice. */
const SLOW_RTT_MS = 1_000;

export const OWN_WRITES: Lesson = {
  key: KEY,
  title: "Read your own writes",
  about: "You save, you look, and your change is gone. Where is it?",
  risk: "It delays replication to one region by half a second.",
  needsSecondRegion: true,
  steps: [slowCable, saveAndLook, session],
  closing: () => [
    "Users accept seeing the changes of others a moment late. They do not accept losing what they just typed.",
    "So let a user's requests share a session. A read then waits only when the local replica is behind *that* user.",
  ],
};

function slowCable({ cast: { home, near }, datacenters }: Observations): Step {
  // Every replica's link: with only the relay's, the others would pull from the primary region directly.
  const replicas = datacenters.filter(({ region }) => region === near.region);
  return {
    description: [
      `You live in ${near.name} and edit your profile. Your page does two things: it saves, then it shows what is there.`,
      `Today replication from ${home.name} to ${near.name} is slow. Your own connection is fine.`,
    ],
    asks: "Save “draft 1”, then slow the link down",
    moves: [
      write("first", "draft 1", { client: "a", at: near, key: KEY }),
      untilEverywhere("draft 1"),
      ...replicas.map(({ datacenter }) =>
        inject(`slow ${datacenter}`, `The link from ${home.name} to ${near.name} becomes slow`, {
          kind: "slow-link",
          a: datacenter,
          b: home.region,
          rttMs: SLOW_RTT_MS,
        }),
      ),
    ],
    narration: (seen) => ({
      correctChoice: null,
      description: [
        `“draft 1” was saved in *${formatRoughMs(seen.tookMs("first"))}*, one round trip to ${home.name}. It has now reached every region.`,
        `From here on, a write takes about ${formatRoughMs(SLOW_RTT_MS / 2)} to get to ${near.name}.`,
      ],
    }),
  };
}

function saveAndLook({ cast: { near } }: Observations): Step {
  return {
    description: [
      "You change it to *draft 2*. The page says “saved”, and at once shows your profile, from the local replica.",
    ],
    asks: {
      text: "What do you see?",
      choices: [
        {
          text: "draft 2",
          otherwise:
            "The write was acknowledged and is durable. But the replica that your page read had not received it.",
        },
        { text: "draft 1", otherwise: "Usually. This time the write was replicated in time." },
      ],
    },
    speed: 0.25,
    moves: writeThenRead(
      { name: "second", value: "draft 2", client: "a", at: near, key: KEY },
      { name: "look", consistency: "eventual", client: "a", at: near },
    ),
    narration: (seen) => {
      const answer = seen.outcome("look", "read");
      const missed = seen.missedBy("look");
      const isOld = answer?.value === "draft 1";
      return {
        correctChoice: answer?.value === "draft 2" ? 0 : isOld ? 1 : null,
        description: [
          `Your page showed *${answer?.value ?? "nothing"}*${missed === null ? "" : `, ${formatRoughMs(missed.beforeMs)} after “${missed.value ?? "nothing"}” had been committed`}.`,
          ...(isOld
            ? ["You would save again, or write to support. Nothing was lost, and still something is wrong."]
            : []),
        ],
      };
    },
  };
}

function session({ cast: { near } }: Observations): Step {
  return {
    description: [
      "A *session* is a bookmark that your browser carries: “I have seen this much”. The replica that answers must have applied at least that.",
      "You save *draft 3*, and look again, with the session this time.",
    ],
    asks: {
      text: "What does the page show?",
      choices: [
        {
          text: "An old draft, as quickly as before",
          otherwise: "A session never returns data older than your own write.",
        },
        {
          text: "draft 3, after a wait",
          otherwise: "Here the local replica had caught up already, so that there was nothing to wait for.",
        },
        {
          text: "draft 3, as quickly as before",
          otherwise: "The local replica did not have it yet, so the read had to wait or go to the leader.",
        },
      ],
    },
    moves: writeThenRead(
      { name: "third", value: "draft 3", client: "a", at: near, key: KEY },
      { name: "session", consistency: "session", client: "a", at: near },
    ),
    narration: (seen) => {
      const answer = seen.outcome("session", "read");
      const sessionMs = seen.tookMs("session");
      const lookMs = seen.tookMs("look");
      return {
        correctChoice: answer === null ? null : answer.value !== "draft 3" ? 0 : sessionMs > 2 * lookMs ? 1 : 2,
        description: [
          answer === null
            ? `This time there was no answer within ${formatRoughMs(sessionMs)}.`
            : `*${answer.value ?? "nothing"}*, after *${formatRoughMs(sessionMs)}*, from ${seen.nameOf(answer.region)}. Without the session it had been ${formatRoughMs(lookMs)}.`,
        ],
      };
    },
  };
}
