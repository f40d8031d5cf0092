// Lesson: what a forced failover loses.
import { formatCount } from "@kvorum/drawing";
import { formatDuration } from "../clients/format.ts";
import type { Lesson, Step } from "./lesson.ts";
import { failOver, inflict, read, switchOff, switchOn, until, untilEverywhere, write } from "./moves.ts";
import type { Observations } from "./observations.ts";

const KEY = "lesson-order";
/** A region that comes back has to find out first that the others have gone on. */
const RETURN_MS_MAX = 30_000;

export const LOST_REGION: Lesson = {
  key: KEY,
  title: "A lost region, and what it cost",
  about: "The region that takes all writes burns down. What is lost, and who knows?",
  risk: "It stops the whole primary region and goes on without it. Writes of others may be lost for good.",
  steps: [lastOrder, decide, comeBack],
  closing: ({ cast: { home } }) => [
    `A write is safe from the loss of a datacenter when it is saved, and from the loss of ${home.name} a moment later, when others have heard of it.`,
    "That moment is the price of quick writes. It can be measured, and what falls into it has a name on a list.",
  ],
};

function lastOrder({ cast: { home } }: Observations): Step {
  return {
    says: [
      `A shop writes its orders in *${home.name}*. Order 1 is saved, and has reached the other regions.`,
      `Then a fire begins. The cables go first. For a moment ${home.name} still runs, alone, and a customer there sends *order 2*.`,
    ],
    asks: {
      text: "Is order 2 accepted?",
      choices: [
        { text: "Yes", otherwise: `Mostly it is so. This time ${home.name} knew already that it was alone.` },
        {
          text: "No, nobody else can hear of it",
          otherwise: `${home.name} does not ask other regions for each write: that would make every write as slow as an ocean.`,
        },
      ],
    },
    moves: [
      write("first", "order 1", { client: "a", at: home, key: KEY }),
      untilEverywhere("order 1"),
      inflict("cut", `The cables of ${home.name} burn`, { kind: "partition", a: home.region, b: null, oneWay: false }),
      write("second", "order 2", { client: "a", at: home, key: KEY }),
    ],
    tells: (seen) => {
      const isWritten = seen.outcome("second", "written") !== null;
      return {
        isTrue: isWritten ? 0 : 1,
        says: [
          isWritten
            ? `Saved in *${formatDuration(seen.tookMs("second"))}*, on disks in ${home.name}, and nowhere else. The customer reads “thank you”.`
            : `No success after ${formatDuration(seen.tookMs("second"))}.`,
        ],
      };
    },
  };
}

function decide({ cast: { home, near }, datacenters }: Observations): Step {
  const burning = datacenters.filter(({ region }) => region === home.region).map(({ datacenter }) => datacenter);
  return {
    says: [
      `Now the power goes, too. All of ${home.name} is dark, and nobody can write anywhere.`,
      `Somebody has to decide: wait for ${home.name}, or go on in *${near.name}* without it. We go on.`,
      `${near.name} has to wait a little first, until ${home.name} would have stopped by itself if it were still alive somewhere.`,
    ],
    asks: {
      text: "What becomes of order 2?",
      choices: [
        { text: `${near.name} has it`, otherwise: `It was saved behind the cut. ${near.name} never heard of it.` },
        {
          text: "It is lost, and nobody will ever know",
          otherwise: "The disks still tell what was on them, and a list is made of what the others lack.",
        },
        { text: "It is lost, and somebody has a list", otherwise: "This time there was nothing to put on the list." },
      ],
    },
    speed: 5,
    moves: [
      switchOff("fire", `${home.name} goes dark`, burning),
      failOver("failover", `${near.name} takes over, once ${home.name} may not speak for the cluster any more`, {
        to: near,
        force: true,
      }),
      read("look", "strong", { client: "b", at: near, key: KEY }),
    ],
    tells: (seen) => {
      const failover = seen.outcome("failover", "failed_over");
      const answer = seen.outcome("look", "read");
      if (failover === null) {
        return { isTrue: null, says: [`${near.name} could not take over: ${failureOf(seen, "failover")}`] };
      }
      const { lost } = failover;
      const isThere = answer?.value === "order 2";
      return {
        isTrue: isThere ? 0 : lost === null || lost.commits === null ? 1 : lost.commits > 0 ? 2 : null,
        says: [
          `${near.name} took over in *${formatDuration(seen.tookMs("failover"))}*. Its newest order is *${answer?.value ?? "unknown"}*.`,
          lost === null || lost.commits === null
            ? "Nobody could read the old disks, so nobody knows what is missing."
            : `The certificate of the failover lists *${formatCount(lost.commits, "write")}* that had been promised and is gone. Somebody can call the customer.`,
        ],
      };
    },
  };
}

function comeBack({ cast: { home, near }, datacenters }: Observations): Step {
  const dark = datacenters.filter(({ state }) => state === "gone").map(({ datacenter }) => datacenter);
  return {
    says: [
      `The fire is out, and ${home.name} starts again, with order 2 on its disks. ${near.name} has gone on without it.`,
    ],
    asks: {
      text: "What does the store say then?",
      choices: [
        {
          text: "order 2: it is back",
          otherwise: "Two histories cannot be mixed: what came after order 1 was decided elsewhere.",
        },
        {
          text: "order 1, and order 2 is kept aside",
          otherwise: "Mostly it is so. This time something else came of it.",
        },
        {
          text: `Each region says its own`,
          otherwise: `${home.name} finds out that the others have gone on, and follows them.`,
        },
      ],
    },
    speed: 2,
    moves: [
      inflict("heal", "The cables are mended", { kind: "heal", a: null, b: null }),
      switchOn("power", `${home.name} starts`, dark),
      until("back", `${home.name} learns what happened`, isBack, RETURN_MS_MAX),
      read("now", "eventual", { client: "a", at: home, key: KEY }),
      failOver("home", `The lead goes back to ${home.name}, as planned and without loss`, { to: home, force: false }),
    ],
    tells: (seen) => {
      const value = seen.outcome("now", "read")?.value ?? null;
      const branch = seen.events.find((event) => event.kind === "branch_kept");
      const isHome = seen.outcome("home", "failed_over") !== null;
      return {
        isTrue: value === "order 1" ? 1 : value === "order 2" ? 0 : null,
        says: [
          `${home.name} says *${value ?? "nothing yet"}*, as everybody does.`,
          ...(branch === undefined
            ? []
            : [
                `Its own end of the story is kept at ${branch.datacenter}, as the branch ${branch.branch}: people can look it up.`,
              ]),
          isHome
            ? `Then ${home.name} took the lead again in *${formatDuration(seen.tookMs("home"))}*. That was planned, so nothing was lost.`
            : `${near.name} keeps the lead: ${failureOf(seen, "home")}`,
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
  return seen.outcome(name, "failed")?.message ?? "nobody says why.";
}
