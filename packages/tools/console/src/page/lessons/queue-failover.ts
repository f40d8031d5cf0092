// Lesson: queue delivery across a leadership change.
import { formatCount, formatRoughMs } from "@kvorum/base";
import type { StepStart } from "../../protocol/saved-lesson.ts";
import type { Lesson, Move, Step } from "./lesson.ts";
import type { LessonRegion } from "./lesson-regions.ts";
import { type ActMove, failOver, switchOff, switchOn, until } from "./moves.ts";
import type { Observations } from "./observations.ts";

const DELIVERY_MS_MAX = 30_000;

export const QUEUE_FAILOVER: Lesson = {
  key: null,
  title: "A queue through a failover",
  about: "A message is in flight while leadership moves to another region. Does it arrive?",
  risk: "The primary region moves to another one and back. Writes wait for a moment, twice.",
  needsSecondRegion: true,
  steps: [listen, move, crash],
  closing: () => [
    "Delivery is at least once: a message is redelivered until a handler acknowledges it, so it may arrive twice.",
    "Make handlers idempotent: “order 2 is paid” can be written twice without harm, “take 10 more” cannot.",
  ],
};

function send(name: string, value: string, at: LessonRegion): ActMove {
  const act = { kind: "enqueue", client: "a", region: at.region, value } as const;
  return { kind: "act", name, description: `A client in ${at.name} sends ${value}`, act };
}

function untilDelivered(value: string): Move {
  return until(`${value} is on its way`, (seen) => deliveriesOf(seen, value).length > 0, DELIVERY_MS_MAX);
}

function deliveriesOf(seen: Observations, value: string): readonly { readonly atMs: number }[] {
  return seen.events.filter((event) => event.kind === "delivered" && event.value === value);
}

/** Describes the number of deliveries, and the latency since the enqueue. */
function describeDelivery(seen: Observations, name: string, value: string): string {
  const deliveries = deliveriesOf(seen, value);
  const [first] = deliveries;
  return first === undefined
    ? `${value} has not arrived within ${formatRoughMs(DELIVERY_MS_MAX)}.`
    : `${value} arrived after *${formatRoughMs(first.atMs - seen.record(name).atMs)}*, *${deliveries.length === 1 ? "once" : formatCount(deliveries.length, "time")}*.`;
}

function listen({ cast: { home, near } }: Observations): Step {
  return {
    description: [
      `A shop in ${home.name} sends its orders through a *queue*: a list in the store, from which others take work.`,
      `In ${near.name} a warehouse listens and packs what comes.`,
    ],
    asks: "Let the warehouse listen, and send order 1",
    moves: [
      {
        kind: "act",
        name: "listen",
        description: `The warehouse in ${near.name} begins to listen`,
        act: { kind: "listen", client: "b", region: near.region },
        isAwaited: false,
      },
      send("first", "order 1", home),
      untilDelivered("order 1"),
    ],
    narration: (seen) => ({ correctChoice: null, description: [describeDelivery(seen, "first", "order 1")] }),
  };
}

function move({ cast: { home, near } }: Observations): Step {
  return {
    description: [
      `${home.name} takes all writes, those of the queue among them. For maintenance, that task moves to *${near.name}*.`,
      "In the very middle of the move the shop sends *order 2*.",
    ],
    asks: {
      text: "What becomes of order 2?",
      choices: [
        {
          text: "It is lost in the move",
          otherwise: "Before leadership moves, the new leader has the whole log.",
        },
        {
          text: "The shop gets an error",
          otherwise: "The client retries until it reaches the leader, and the enqueue is applied once.",
        },
        { text: "It arrives", otherwise: "Usually. This time it did not come within half a minute." },
      ],
    },
    moves: [
      { ...failOver("move", `Leadership moves to ${near.name}`, near), isAwaited: false },
      send("second", "order 2", home),
      untilDelivered("order 2"),
      until(`${near.name} becomes the primary`, (seen) => seen.isEnded("move"), DELIVERY_MS_MAX),
      failOver("home", `Maintenance is over: leadership goes back to ${home.name}`, home),
    ],
    narration: (seen) => {
      const isSent = seen.outcome("second", "failed") === null;
      return {
        correctChoice: deliveriesOf(seen, "order 2").length > 0 ? 2 : isSent ? 0 : 1,
        description: [
          describeDelivery(seen, "second", "order 2"),
          seen.outcome("move", "failed_over") === null
            ? "The move itself did not succeed this time."
            : `The move took *${formatRoughMs(seen.tookMs("move"))}*, and the way back *${formatRoughMs(seen.tookMs("home"))}*.`,
        ],
      };
    },
  };
}

function crash({ cast: { home } }: Observations, { leader }: StepStart): Step {
  const leading = leader === null ? [] : [leader];
  return {
    description: [
      `This time nothing is planned. *${leader ?? "The leader"}*, which leads, loses its power, and in that moment the shop sends *order 3*.`,
    ],
    asks: {
      text: "How often does order 3 arrive?",
      choices: [
        { text: "Never", otherwise: "The shop's client retries until a new leader has committed it." },
        { text: "Once", otherwise: "Usually, but it is not guaranteed." },
        {
          text: "Twice",
          otherwise:
            "It can happen, when a crash comes between the packing and its acknowledgement. This time it did not.",
        },
      ],
    },
    moves: [
      switchOff("crash", "Power off", leading),
      send("third", "order 3", home),
      untilDelivered("order 3"),
      switchOn("power", "Power on", leading),
    ],
    narration: (seen) => {
      const isSent = seen.outcome("third", "written") !== null;
      const deliveries = deliveriesOf(seen, "order 3").length;
      return {
        correctChoice: isSent || deliveries > 0 ? Math.min(2, deliveries) : null,
        description: [
          isSent
            ? `The shop was told “sent” after *${formatRoughMs(seen.tookMs("third"))}*: a new leader had to be elected first.`
            : `The enqueue failed after ${formatRoughMs(seen.tookMs("third"))}.`,
          describeDelivery(seen, "third", "order 3"),
        ],
      };
    },
  };
}
