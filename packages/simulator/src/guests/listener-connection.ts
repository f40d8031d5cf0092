// A listener's connection to the leader of its cluster, with the node's end of production: what the node says in the place of a
// listener that computes.
import { type DatacenterId, mustExist } from "@kvorum/base";
import { type Delivery, type Operation, type Outcome, QUEUE_LEASE_MS, type QueueStep } from "@kvorum/kv";
import { HeldMessages } from "@kvorum/transport";
import { ClientLink } from "../clients/client-link.ts";
import type { Guest } from "./guest.ts";

const TIMEOUT_MS = 2000;
/** What a listener waits beyond that: a slow link's round trip. */
const PATIENCE_MS = 700;
const RETRY_PAUSE_MS = 200;
const NOBODY_THERE: Outcome = { kind: "failed", code: "shutting_down", message: "no process", leader: null };

export class ListenerConnection {
  readonly #guest: Guest;
  readonly #datacenter: DatacenterId;
  readonly #held: HeldMessages;
  readonly #link: ClientLink;
  #isOpen = true;
  #computesUntilMs = 0;

  constructor(guest: Guest) {
    const { world } = guest;
    this.#guest = guest;
    this.#link = new ClientLink(world, guest.plan.region);
    this.#datacenter = mustExist(leaderOf(guest), "a datacenter that runs");
    this.#held = new HeldMessages({
      gateway: {
        submit: (operation, context, onOutcome) => {
          if (this.#link.submit(this.#datacenter, operation, context, onOutcome) !== true) {
            onOutcome(NOBODY_THERE);
          }
        },
      },
      line: {
        askProcess: (onAnswer) =>
          this.#toListener(() => {
            const answersAtMs = Math.max(world.timeline.nowMs, this.#computesUntilMs);
            world.timeline.schedule(answersAtMs, () => this.#toNode(onAnswer));
          }),
        askMachine: (onAnswer) => this.#toListener(() => this.#toNode(onAnswer)),
      },
      clock: world.time.clock,
    });
  }

  /** Waits for a message for as long as it takes. */
  take(onDelivery: (delivery: Delivery) => void): void {
    this.#ask({ kind: "take", messagesMax: 1 }, (outcome) => {
      const [delivery] = outcome?.kind === "queue" ? outcome.deliveries : [];
      if (delivery === undefined) {
        this.#guest.world.timeline.scheduleIn(RETRY_PAUSE_MS, () => this.take(onDelivery));
      } else {
        onDelivery(delivery);
      }
    });
  }

  finish(delivery: Delivery, onDone: () => void): void {
    this.#ask({ kind: "finish", deliveries: [{ ...delivery, ok: true }] }, (outcome) => {
      if (outcome?.kind === "queue") {
        onDone();
      } else {
        this.#guest.world.timeline.scheduleIn(RETRY_PAUSE_MS, () => this.finish(delivery, onDone));
      }
    });
  }

  /** Says and hears nothing for longer than a lease. */
  compute(onDone: () => void): void {
    const { timeline } = this.#guest.world;
    this.#computesUntilMs = timeline.nowMs + 1.5 * QUEUE_LEASE_MS;
    timeline.schedule(this.#computesUntilMs, onDone);
  }

  /** The process ends, and with it the connection. */
  end(): void {
    this.#toNode(() => this.#held.end());
    this.#isOpen = false;
  }

  /** Null: there was no answer. */
  #ask(step: QueueStep, onOutcome: (outcome: Outcome | null) => void): void {
    const { plan, world } = this.#guest;
    const operation: Operation = { kind: "queue", step, timeoutMs: TIMEOUT_MS, database: plan.name };
    let isWaiting = true;
    const answer = (outcome: Outcome | null): void => {
      if (isWaiting && this.#isOpen) {
        isWaiting = false;
        patience.callback = null;
        onOutcome(outcome);
      }
    };
    const patience = world.timeline.scheduleIn(TIMEOUT_MS + PATIENCE_MS, () => answer(null));
    this.#toNode(() =>
      this.#held.submit(operation, { clientRegion: plan.region }, (outcome) => this.#toListener(() => answer(outcome))),
    );
  }

  #toNode(onArrival: () => void): void {
    if (this.#isOpen) {
      this.#link.send(this.#guest.plan.region, this.#datacenter, onArrival);
    }
  }

  #toListener(onArrival: () => void): void {
    this.#link.send(this.#datacenter, this.#guest.plan.region, onArrival);
  }
}

/** Who leads in the latest epoch; anybody while nobody does. */
function leaderOf({ world }: Guest): DatacenterId | undefined {
  const statuses = world.cluster.replicas.map(({ status }) => status).toSorted((a, b) => b.epoch - a.epoch);
  return (statuses.find(({ role }) => role === "leader") ?? statuses[0])?.datacenter;
}
