// Lesson: why the nearest replica may return a stale value.
import { formatRoughMs } from "@kvorum/base";
import type { Explanation, Lesson, Step } from "./lesson.ts";
import { read, until, untilEverywhere, untilTraced, write, writeThenRead } from "./moves.ts";
import type { Observations } from "./observations.ts";

const KEY = "lesson-colour";

export const STALE_READ: Lesson = {
  key: KEY,
  title: "A stale read",
  about: "Can an answer be wrong when nothing is broken?",
  risk: null,
  needsSecondRegion: true,
  steps: [copies, race, price],
  closing: () => [
    "Every read chooses: the local replica, fast and possibly stale, or the latest value, for a round trip to the leader.",
    "A list of articles can be a moment old. The price at the checkout should not be.",
  ],
};

function copies({ cast: { home, far } }: Observations): Step {
  return {
    description: [
      `This store keeps a copy of everything in each of its regions, so that readers in ${far.name} need not ask ${home.name}.`,
      `Writes all go to *${home.name}*. They are replicated to the other regions asynchronously.`,
    ],
    asks: `Write blue in ${home.name}`,
    moves: [
      write("blue", "blue", { client: "a", at: home, key: KEY }),
      untilEverywhere("blue"),
      untilTraced("blue"),
      // Opens the reader's client, which would otherwise give green time to arrive.
      read("acquainted", "eventual", { client: "b", at: far, key: KEY }),
    ],
    narration: (seen) => {
      const replicatedAtMs = seen.replicatedAtMs("blue");
      return {
        correctChoice: null,
        description: [
          `Saved in *${formatRoughMs(seen.tookMs("blue"))}*, on disks in ${home.name}.`,
          replicatedAtMs === null
            ? "Not every replica has confirmed it yet: a fault may block replication."
            : `Then it was replicated, and *${formatRoughMs(Math.max(0, replicatedAtMs - seen.record("blue").ended.atMs))}* later every replica had blue.`,
        ],
      };
    },
  };
}

function race({ cast: { home, far } }: Observations): Step {
  return {
    description: [
      `A client in ${home.name} writes *green*. The very moment it is saved, a client in ${far.name} reads.`,
    ],
    asks: {
      text: `What does the reader in ${far.name} see?`,
      choices: [
        {
          text: "green",
          otherwise: `It was saved: it is durable in ${home.name}. That does not mean that it has been replicated everywhere.`,
        },
        { text: "blue", otherwise: "Usually. This time the write arrived before the read." },
        {
          text: "Nothing, until green arrives",
          otherwise: "An eventual read never waits. It returns what the local replica has.",
        },
      ],
    },
    speed: 0.1,
    isStopped: true,
    moves: [
      ...writeThenRead(
        { name: "green", value: "green", client: "a", at: home, key: KEY },
        { name: "race", consistency: "eventual", client: "b", at: far },
      ),
      // Regions are polled, so pause once the poll shows green at home, before it has crossed the WAN.
      until("green is being replicated", (seen) => seen.valueIn(home) === "green", 60),
    ],
    narration: explainRace,
  };
}

function explainRace(seen: Observations): Explanation {
  const { home, far } = seen.cast;
  const answer = seen.outcome("race", "read");
  if (answer === null) {
    return {
      correctChoice: null,
      description: [`This time there was no answer in ${far.name}.`],
    };
  }
  const took = `${far.name} answered *${answer.value ?? "nothing"}* in *${formatRoughMs(seen.tookMs("race"))}*`;
  const missed = seen.missedBy("race");
  if (missed === null) {
    return {
      correctChoice: answer.value === "green" ? 0 : answer.value === "blue" ? 1 : null,
      description: [`${took}.`],
    };
  }
  return {
    correctChoice: answer.value === "blue" ? 1 : null,
    description: [
      `${took}, from its own replica. *${missed.value ?? "The deletion"}* had been committed ${formatRoughMs(missed.beforeMs)} before, in ${home.name}.`,
      "That is a *stale read*: an answer that was true a moment ago. Nothing is broken. Replication takes time, and this reader was faster.",
      ...(seen.isTimeVirtual && seen.valueIn(far) === "blue"
        ? [`The simulation is paused before green has reached ${far.name}.`]
        : []),
    ],
  };
}

function price({ cast: { home, far } }: Observations): Step {
  return {
    description: [`The reader in ${far.name} can request the latest value with a *strong* read.`],
    asks: {
      text: "What does it cost?",
      choices: [
        { text: "Nothing: it is as quick as before", otherwise: `Only ${home.name} knows for sure what is newest.` },
        { text: `A round trip to ${home.name}`, otherwise: "Here both were about as quick." },
      ],
    },
    moves: [read("strong", "strong", { client: "b", at: far, key: KEY })],
    narration: (seen) => {
      const answer = seen.outcome("strong", "read");
      const strongMs = seen.tookMs("strong");
      const nearMs = seen.tookMs("race");
      if (answer === null) {
        return {
          correctChoice: null,
          description: [`This time the leader did not answer, and the read failed after ${formatRoughMs(strongMs)}.`],
        };
      }
      return {
        correctChoice: strongMs > 2 * nearMs ? 1 : 0,
        description: [
          `*${answer.value ?? "nothing"}*, after *${formatRoughMs(strongMs)}*. The local replica had taken ${formatRoughMs(nearMs)}.`,
          `The request went to ${home.name}, where all writes go, and the answer came back.`,
        ],
      };
    },
  };
}
