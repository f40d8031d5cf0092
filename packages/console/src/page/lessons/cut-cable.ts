// Lesson: what a partitioned region can still serve.
import { formatDuration } from "../clients/format.ts";
import type { Lesson, Step } from "./lesson.ts";
import { inflict, read, until, untilEverywhere, write } from "./moves.ts";
import type { Observations } from "./observations.ts";

const KEY = "lesson-price";

export const CUT_CABLE: Lesson = {
  key: KEY,
  title: "A cut ocean cable",
  about: "A region is cut off from the world. Who notices, and what?",
  risk: "It cuts one region off from the others for a while.",
  steps: [cut, ask, insist, healed],
  closing: ({ cast: { home, far } }) => [
    `${home.name} never waits for ${far.name}, so it never notices that ${far.name} is gone.`,
    `${far.name} has a choice that no cleverness takes away: an old answer, or none. The reader chooses, by how it reads.`,
  ],
};

function cut({ cast: { home, far } }: Observations): Step {
  return {
    says: [
      `A price stands at *10*, in every region. Then an anchor tears the cables of *${far.name}*: nothing gets in or out.`,
      `In ${home.name} somebody changes the price to *20*.`,
    ],
    asks: {
      text: `Does it work in ${home.name}?`,
      choices: [
        {
          text: "No, every copy must hear of it first",
          otherwise: "A write waits for the datacenters next door, never for another region.",
        },
        {
          text: "Yes, but slower",
          otherwise: `Nobody in ${home.name} waits for ${far.name}, so nobody waited in vain.`,
        },
        { text: "Yes, as quickly as ever", otherwise: "Mostly it is so. This time it took longer." },
      ],
    },
    moves: [
      write("before", "10", { client: "a", at: home, key: KEY }),
      untilEverywhere("10"),
      inflict("cut", `The cables of ${far.name} tear`, { kind: "partition", a: far.region, b: null, oneWay: false }),
      write("after", "20", { client: "a", at: home, key: KEY }),
    ],
    tells: (seen) => {
      const [beforeMs, afterMs] = [seen.tookMs("before"), seen.tookMs("after")];
      const isWritten = seen.outcome("after", "written") !== null;
      // Writes next door differ by a few ms by themselves.
      const isAsQuick = afterMs < 3 * beforeMs + 10;
      return {
        isTrue: isWritten ? (isAsQuick ? 2 : 1) : 0,
        says: [
          `${isWritten ? "Saved" : "No success"} after *${formatDuration(afterMs)}*. Before the cut it had taken ${formatDuration(beforeMs)}.`,
        ],
      };
    },
  };
}

function ask({ cast: { far } }: Observations): Step {
  return {
    says: [`Meanwhile somebody in ${far.name} looks at the price, the usual way: from the copy next door.`],
    asks: {
      text: "What do they get?",
      choices: [
        { text: "An error", otherwise: "The copy next door is whole, and this kind of read asks nobody else." },
        { text: "10", otherwise: "Mostly it is so. This time the copy knew more." },
        { text: "20", otherwise: `The change was made behind the cut. Nobody in ${far.name} can know of it.` },
      ],
    },
    moves: [read("old", "eventual", { client: "b", at: far, key: KEY })],
    tells: (seen) => {
      const answer = seen.outcome("old", "read");
      return {
        isTrue: answer === null ? 0 : answer.value === "10" ? 1 : answer.value === "20" ? 2 : null,
        says: [
          answer === null
            ? `There was no answer within ${formatDuration(seen.tookMs("old"))}.`
            : `*${answer.value ?? "nothing"}*, in ${formatDuration(seen.tookMs("old"))}, as if nothing had happened.`,
          `The cables tore *${formatDuration(seen.record("old").atMs - seen.record("cut").atMs)}* ago. Since then no news has come to ${far.name}, and none has left.`,
        ],
      };
    },
  };
}

function insist({ cast: { far } }: Observations): Step {
  return {
    says: [
      `At the checkout an old price will not do. The client in ${far.name} insists on the newest: a *strong* read.`,
    ],
    asks: {
      text: "And now?",
      choices: [
        {
          text: "10, the best that is known there",
          otherwise: "A strong read never passes off an old value as the newest.",
        },
        { text: "An error, after a while", otherwise: "Here somebody could be reached who knew." },
      ],
    },
    speed: 5,
    moves: [read("strong", "strong", { client: "b", at: far, key: KEY })],
    tells: (seen) => {
      const answer = seen.outcome("strong", "read");
      return {
        isTrue: answer === null ? 1 : answer.value === "10" ? 0 : null,
        says: [
          answer === null
            ? `It tried for *${formatDuration(seen.tookMs("strong"))}* and gave up. An honest “I do not know”.`
            : `*${answer.value ?? "nothing"}*, after ${formatDuration(seen.tookMs("strong"))}, from ${answer.datacenter}.`,
        ],
      };
    },
  };
}

function healed({ cast: { far } }: Observations): Step {
  return {
    says: ["A ship finds the ends of the cable and splices them."],
    asks: {
      text: `When does ${far.name} know the price of 20?`,
      choices: [
        { text: "Within seconds, by itself", otherwise: "Mostly it is so. This time it took longer." },
        {
          text: "When somebody writes it again",
          otherwise: `${far.name} knows where it stopped, and asks for everything since.`,
        },
      ],
    },
    moves: [
      inflict("heal", "The cable is mended", { kind: "heal", a: null, b: null }),
      until("caught up", `${far.name} asks for what it missed`, (seen) => seen.valueIn(seen.cast.far) === "20", 20_000),
    ],
    tells: (seen) => {
      const waitedMs = seen.reachedAfterMs("caught up", "heal");
      return waitedMs === null
        ? { isTrue: null, says: [`Not within ${formatDuration(20_000)}. Something else keeps it away.`] }
        : {
            isTrue: 0,
            says: [`After *${formatDuration(waitedMs)}*. It fetched everything that it had missed, in order.`],
          };
    },
  };
}
