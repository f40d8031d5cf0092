// Lesson: why a write needs a majority, and what that buys.
import { formatRoughMs } from "@kvorum/base";
import type { StepStart } from "../../protocol/saved-lesson.ts";
import type { Lesson, Step } from "./lesson.ts";
import { read, switchOff, switchOn, until, write } from "./moves.ts";
import type { Observations } from "./observations.ts";

const KEY = "lesson-note";

export const THREE_VOTERS: Lesson = {
  key: KEY,
  title: "Why three voters",
  about: "One machine fails and writes continue. Two fail and writes stop. Why?",
  risk: "It stops datacenters of the primary region. Writes fail for a while.",
  needsSecondRegion: false,
  steps: [loseOne, loseTwo, recoveryStep],
  closing: ({ datacenters }) => [
    "A commit needs a majority. Any two majorities share a voter, so they cannot decide differently.",
    `So three can lose one, and five can lose two. This cluster has ${votersIn(datacenters).length} voters.`,
  ],
};

type Datacenters = Observations["datacenters"];

function votersIn(datacenters: Datacenters): readonly string[] {
  return datacenters.filter(({ part }) => part === "leader" || part === "voter").map(({ datacenter }) => datacenter);
}

function loseOne({ cast: { home }, datacenters }: Observations, { leader }: StepStart): Step {
  const voters = votersIn(datacenters);
  return {
    description: [
      `${home.name} has ${voters.length} datacenters that vote. A write commits once a majority has it on disk.`,
      `One of them, *${leader ?? "none at the moment"}*, is the leader: it accepts writes and replicates them. We switch it off.`,
    ],
    asks: {
      text: "Can a client write after that?",
      choices: [
        {
          text: "No, the leader is gone",
          otherwise: "The remaining voters can elect a new leader.",
        },
        { text: "Yes, after a moment", otherwise: "Usually. This time the others did not manage in time." },
      ],
    },
    moves: [
      switchOff("first", "Power off", leader === null ? [] : [leader]),
      write("without one", "still here", { client: "a", at: home, key: KEY }),
    ],
    narration: (seen) => {
      const isWritten = seen.outcome("without one", "written") !== null;
      const elected = seen.events.findLast((event) => event.kind === "elected");
      // Not the write's own duration: on a busy page at a high speed, the election can end before the write starts.
      const outageMs = seen.record("without one").ended.atMs - seen.record("first").atMs;
      return {
        correctChoice: isWritten ? 1 : 0,
        description: [
          `${isWritten ? "Saved" : "Failed"} *${formatRoughMs(outageMs)}* after the leader was switched off.`,
          ...(elected === undefined
            ? []
            : [
                `The others missed its heartbeats and elected *${elected.leader}*. No committed write is lost, because a majority had each one.`,
              ]),
        ],
      };
    },
  };
}

function loseTwo({ cast: { home }, datacenters }: Observations, { leader, down }: StepStart): Step {
  const voters = votersIn(datacenters);
  const followers = voters.filter((one) => one !== leader && !down.includes(one));
  // Just enough further voters to lose the quorum.
  const victims = followers.slice(0, Math.ceil(voters.length / 2) - 1);
  return {
    description: [
      `${victims.join(" and ")} is switched off too. *${leader ?? "One"}* is left, healthy, with all the data.`,
    ],
    asks: {
      text: "Can a client write now?",
      choices: [
        {
          text: "Yes, one is enough",
          otherwise:
            "It cannot know whether the others are down or only unreachable. If both sides accepted writes, their data would diverge.",
        },
        { text: "No", otherwise: "Here a majority of voters was still up." },
      ],
    },
    speed: 5,
    moves: [
      switchOff("second", "Power off", victims),
      write("alone", "anybody?", { client: "a", at: home, key: KEY }),
      read("read alone", "eventual", { client: "b", at: home, key: KEY }),
    ],
    narration: (seen) => {
      const isWritten = seen.outcome("alone", "written") !== null;
      const answer = seen.outcome("read alone", "read");
      return {
        correctChoice: isWritten ? 0 : 1,
        description: [
          isWritten
            ? `Saved after ${formatRoughMs(seen.tookMs("alone"))}.`
            : `After *${formatRoughMs(seen.tookMs("alone"))}* the client timed out. Without a majority, no write is acknowledged.`,
          answer === null
            ? "Reading did not work either."
            : `Reading still works, with eventual consistency: *${answer.value ?? "nothing"}*, in ${formatRoughMs(seen.tookMs("read alone"))}.`,
        ],
      };
    },
  };
}

function recoveryStep({ cast: { home } }: Observations, { down }: StepStart): Step {
  return {
    description: ["Recovery is automatic once the nodes restart."],
    asks: "Switch them on again",
    moves: [
      switchOn("power", "Power on", down),
      until("They reconnect", (seen) => seen.leader !== null && seen.datacenters.every(({ state }) => state === "up")),
      write("together", "all here", { client: "a", at: home, key: KEY }),
    ],
    narration: (seen) => ({
      correctChoice: null,
      description: [
        seen.outcome("together", "written") === null
          ? "Not yet: this time it takes longer."
          : `They elected a leader, caught up with each other, and saved the next write in *${formatRoughMs(seen.tookMs("together"))}*.`,
      ],
    }),
  };
}
