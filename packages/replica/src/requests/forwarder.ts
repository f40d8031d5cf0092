// Operations on their way from this node to the leader's, and their answers back.
//
// A message may be lost, and the leader may change in flight. What is repeatable (a read, a commit with an id) is sent again once it
// is known not to be where it was sent: another datacenter leads, the receiver says that it does not, or that it has no such
// operation. For that the leader is asked when it has not answered for a while. Its silence alone proves nothing: whatever takes long
// would be sent again and again, and take longer still. A datacenter that was only guessed to lead is not worth the question:
// the next one is tried. A long poll travels in slices.
//
// The inquiry travels on the same stream as the operation, so that it does not overtake it. It is
// answered when the operation is not there, or not any more; then its answer was sent before, and comes before. A node of an earlier version
// answers every inquiry, and is sent everything again.
import type { DatacenterId, InstantMs } from "@kvorum/base";
import type { Operation, Outcome } from "@kvorum/kv";
import { FORWARD_QUIET_MS_MAX, LONG_POLL_FORWARD_MS } from "../limits.ts";
import type { PeerTransport } from "../ports/peer-transport.ts";
import { isChange, isLongPoll, nameOf, type Request } from "./request.ts";
import { isNews } from "./watches.ts";

export class Forwarder {
  readonly #transport: PeerTransport;
  readonly #pending = new Map<number, Request>();
  #nextId: number;

  constructor(transport: PeerTransport, now: InstantMs) {
    this.#transport = transport;
    // Distinct across restarts: an answer to a request of an earlier process must not meet another of this one's.
    this.#nextId = Math.floor(now * 1000) % 2 ** 31;
  }

  send(request: Request, to: DatacenterId, now: InstantMs): void {
    const requestId = this.#nextId++;
    request.stage = { kind: "forwarded", to, askedAtMs: now };
    request.exposed = request.exposed || isChange(request.operation);
    this.#pending.set(requestId, request);
    const operation = withTimeout(request.operation, request.deadlineAtMs - now);
    this.#transport.send(to, { kind: "forward_request", requestId, operation, clientRegion: request.clientRegion });
  }

  /**
   * An answer arrived. Returns the request if the receiver turned out not to lead, with the leader that it named: nothing was
   * done there, so that it may be routed anew; or if it is a long poll of which a slice is over without a change.
   */
  returned(
    requestId: number,
    outcome: Outcome,
    now: InstantMs,
  ): { readonly request: Request; readonly leader: DatacenterId | null } | undefined {
    const request = this.#pending.get(requestId);
    this.#pending.delete(requestId);
    if (request === undefined || request.answered) {
      return undefined;
    }
    if (outcome.kind === "failed" && outcome.code === "not_leader") {
      return { request, leader: outcome.leader };
    }
    if (now < request.pollEndsAtMs && saysNothing(request.operation, outcome)) {
      return { request, leader: request.stage.kind === "forwarded" ? request.stage.to : null };
    }
    request.answer(outcome);
    return undefined;
  }

  /** The receiver has no such operation. Returns the request if it is to be sent again: it was lost, or its answer was. */
  missing(requestId: number): Request | undefined {
    const request = this.#pending.get(requestId);
    this.#pending.delete(requestId);
    if (request === undefined || request.answered) {
      return undefined;
    }
    request.isDoubtful ||= isChange(request.operation);
    return request;
  }

  /**
   * Forgets answered requests, asks after those that the leader has not answered for long, and takes out those to be sent again: to
   * another leader, or to the next guess.
   */
  takeMisled(leader: DatacenterId | null, now: InstantMs): readonly Request[] {
    const misled: Request[] = [];
    for (const [requestId, request] of this.#pending) {
      const { stage } = request;
      if (request.answered || stage.kind !== "forwarded") {
        this.#pending.delete(requestId);
        continue;
      }
      const leaderMoved = leader !== null && leader !== stage.to;
      const isQuiet = now - stage.askedAtMs >= quietMsMax(request.operation);
      if (request.repeatable && (leaderMoved || (isQuiet && leader === null))) {
        request.isDoubtful ||= isChange(request.operation);
        misled.push(request);
        this.#pending.delete(requestId);
      } else if (request.repeatable && isQuiet) {
        request.stage = { ...stage, askedAtMs: now };
        this.#transport.send(stage.to, { kind: "forward_inquiry", requestId });
      } else if (!request.repeatable && leaderMoved) {
        this.#pending.delete(requestId);
        request.fail(
          "outcome_unknown",
          `${nameOf(request.operation)} sent to ${stage.to}, which no longer leads: applied or not, nobody can say`,
          leader,
        );
      }
    }
    return misled;
  }
}

/** How long an operation may be without an answer before it is asked after, in ms. */
export function quietMsMax(operation: Operation): number {
  return FORWARD_QUIET_MS_MAX + (isLongPoll(operation) ? LONG_POLL_FORWARD_MS : 0);
}

/** Whether a long poll was answered only since its time was over. */
function saysNothing(operation: Operation, outcome: Outcome): boolean {
  return operation.kind === "watch"
    ? !isNews(operation, outcome)
    : isLongPoll(operation) && outcome.kind === "queue" && outcome.deliveries.length === 0;
}

function withTimeout(operation: Operation, remainingMs: number): Operation {
  const sliceMs = isLongPoll(operation) ? Math.min(LONG_POLL_FORWARD_MS, remainingMs) : remainingMs;
  return { ...operation, timeoutMs: Math.max(1, Math.ceil(sliceMs)) };
}
