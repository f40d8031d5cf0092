// Lesson: what a forced failover loses.
import { formatCount, formatRoughMs, parseRegion } from "@kvorum/base";
import type { StepStart } from "../../protocol/saved-lesson.ts";
import type { Lesson, Step } from "./lesson.ts";
import { failOver, inject, read, switchOff, switchOn, until, untilEverywhere, write } from "./moves.ts";
import type { Observations } from "./observations.ts";

const KEY = "lesson-order";
/** A returning region must first discover the new epoch. */
const RETURN_MS_MAX = 30_000;

export const LOST_REGION: Lesson = {
  key: KEY,
  title: "A lost region, and what it cost",
  about: "The primary region burns down. Which writes are lost, and can you find out?",
  risk: "It stops the whole primary region and forces a failover. Other clients' writes may be lost permanently.",
  needsSecondRegion: true,
  steps: [lastOrder, decide, recoveryStep],
  closing: ({ cast: { home } }) => [
    `A write is safe from the loss of a datacenter when it is saved, and from the loss of ${home.name} a moment later, once it is replicated.`,
    "That window is the price of fast writes. It can be measured, and the lost-write certificate lists the writes in it.",
  ],
};

function lastOrder({ cast: { home } }: Observations): Step {
  return {
    description: [
      `A shop writes its orders in *${home.name}*. Order 1 is saved, and has reached the other regions.`,
      `Then a fire begins. The cables go first. For a moment ${home.name} still runs, alone, and a customer there sends *order 2*.`,
    ],
    asks: {
      text: "Is order 2 accepted?",
      choices: [
        { text: "Yes", otherwise: `Usually. This time ${home.name} knew already that it was alone.` },
        {
          text: "No, it cannot be replicated",
          otherwise: `${home.name} does not ask other regions for each write: that would add a cross-region round trip to every write.`,
        },
      ],
    },
    moves: [
      write("first", "order 1", { client: "a", at: home, key: KEY }),
      untilEverywhere("order 1"),
      inject("cut", `The cables of ${home.name} burn`, { kind: "partition", a: home.region, b: null, oneWay: false }),
      write("second", "order 2", { client: "a", at: home, key: KEY }),
    ],
    narration: (seen) => {
      const isWritten = seen.outcome("second", "written") !== null;
      return {
        correctChoice: isWritten ? 0 : 1,
        description: [
          isWritten
            ? `Saved in *${formatRoughMs(seen.tookMs("second"))}*, on disks in ${home.name}, and nowhere else. The customer reads “thank you”.`
            : `Failed after ${formatRoughMs(seen.tookMs("second"))}.`,
        ],
      };
    },
  };
}

function decide({ cast: { home, near }, datacenters, regionCount }: Observations): Step {
  // Two regions have no region lease, since neither is a majority.
  const hasLease = regionCount > 2;
  const burning = datacenters.filter(({ region }) => region === home.region).map(({ datacenter }) => datacenter);
  return {
    description: [
      `Now the power goes, too. All of ${home.name} is down, and writes fail in every region.`,
      `An operator must decide: wait for ${home.name}, or force a failover to *${near.name}*. We fail over.`,
      hasLease
        ? `${near.name} first waits for the region lease to expire, in case ${home.name} is still running.`
        : `With only two regions, the operator must first confirm that ${home.name} is down.`,
    ],
    asks: {
      text: "What becomes of order 2?",
      choices: [
        {
          text: `${near.name} has it`,
          otherwise: `It was committed during the partition, and never reached ${near.name}.`,
        },
        {
          text: "It is lost without a trace",
          otherwise: "The old voters' logs show which writes the other regions lack.",
        },
        { text: "It is lost, and the loss is reported", otherwise: "This time no write was lost." },
      ],
    },
    speed: 5,
    moves: [
      switchOff("fire", `${home.name} goes dark`, burning),
      inject("failover", `${near.name} takes over`, {
        kind: "failover",
        to: parseRegion(near.region),
        force: true,
        ...(!hasLease && { primaryDown: true }),
      }),
      read("look", "strong", { client: "b", at: near, key: KEY }),
    ],
    narration: (seen) => {
      const failover = seen.outcome("failover", "failed_over");
      const answer = seen.outcome("look", "read");
      if (failover === null) {
        return {
          correctChoice: null,
          description: [`${near.name} could not take over: ${failureOf(seen, "failover")}`],
        };
      }
      const { lost } = failover;
      const isThere = answer?.value === "order 2";
      return {
        correctChoice: isThere ? 0 : lost === null || lost.commits === null ? 1 : lost.commits > 0 ? 2 : null,
        description: [
          `${near.name} took over in *${formatRoughMs(seen.tookMs("failover"))}*. Its newest order is *${answer?.value ?? "unknown"}*.`,
          lost === null || lost.commits === null
            ? "The old disks could not be read, so the lost writes are unknown."
            : `The certificate of the failover lists *${formatCount(lost.commits, "write")}* as acknowledged and lost. The shop can contact the customer.`,
        ],
      };
    },
  };
}

function recoveryStep({ cast: { home, near } }: Observations, { down }: StepStart): Step {
  return {
    description: [
      `The fire is out, and ${home.name} starts again, with order 2 on its disks. ${near.name} has continued without it.`,
    ],
    asks: {
      text: "What does the store say then?",
      choices: [
        {
          text: "order 2: it is back",
          otherwise: "Diverged histories cannot be merged: the new primary decided what follows order 1.",
        },
        {
          text: "order 1, and order 2 is kept aside",
          otherwise: "Usually. This time the outcome was different.",
        },
        {
          text: "It differs by region",
          otherwise: `${home.name} learns of the failover and follows the new primary.`,
        },
      ],
    },
    speed: 2,
    moves: [
      inject("heal", "The cables are repaired", { kind: "heal", a: null, b: null }),
      switchOn("power", `${home.name} starts`, down),
      until(`${home.name} learns what happened`, isBack, RETURN_MS_MAX),
      read("now", "eventual", { client: "a", at: home, key: KEY }),
      failOver("home", `Leadership goes back to ${home.name}, as planned and without loss`, home),
    ],
    narration: (seen) => {
      const value = seen.outcome("now", "read")?.value ?? null;
      const branch = seen.events.find((event) => event.kind === "branch_kept");
      const isHome = seen.outcome("home", "failed_over") !== null;
      return {
        correctChoice: value === "order 1" ? 1 : value === "order 2" ? 0 : null,
        description: [
          `${home.name} says *${value ?? "nothing yet"}*, like every other region.`,
          ...(branch === undefined
            ? []
            : [
                `Its unreplicated writes are kept at ${branch.datacenter}, as the branch ${branch.branch}, for inspection.`,
              ]),
          isHome
            ? `Then ${home.name} became the primary again in *${formatRoughMs(seen.tookMs("home"))}*. That was planned, so nothing was lost.`
            : `${near.name} remains the primary: ${failureOf(seen, "home")}`,
        ],
      };
    },
  };
}

function isBack(seen: Observations): boolean {
  const { home, near } = seen.cast;
  return seen.datacenters.every(({ state }) => state === "up") && seen.valueIn(home) === seen.valueIn(near);
}

function failureOf(seen: Observations, name: string): string {
  return seen.outcome(name, "failed")?.message ?? "no reason was given.";
}
