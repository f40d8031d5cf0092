// Estimates the traffic between real datacenters from the difference of their message counters between two polls.

import { KvorumError } from "@kvorum/base";
import type { ClusterStatus, LinksInForce } from "@kvorum/cluster";
import type { FlowKind } from "@kvorum/measurements";
import type { SentMessages } from "@kvorum/protocol";
import { datacentersOf, type Topology, WanModel } from "@kvorum/wan";
import type { Flow } from "../protocol/update.ts";

/** The result of one poll. Times are in ms since the start. */
export interface Poll {
  readonly atMs: number;
  readonly status: ClusterStatus;
}

/**
 * How long a message takes from one datacenter to another, in ms. Null: it does not arrive. Undefined: one of them was removed, or added
 * after the console started, so the page has no such link.
 */
export type LinkDelays = (from: string, to: string) => number | null | undefined;

const KINDS: readonly FlowKind[] = ["append", "ship", "request", "answer", "heartbeat", "other"];

/** Maximum flows per message kind and poll interval. More than one, so that they look like a stream. */
const FLOWS_MAX = 3;

export class LiveFlows {
  readonly #topology: Topology;
  #before: Poll | null = null;

  constructor(topology: Topology) {
    this.#topology = topology;
  }

  /** @returns the flows since the previous poll */
  poll(now: Poll, links: LinksInForce): readonly Flow[] {
    const before = this.#before;
    this.#before = now;
    return before === null ? [] : flowsBetween(before, now, linkDelaysOf(this.#topology, links));
  }
}

export function linkDelaysOf(topology: Topology, { enabled, active }: LinksInForce): LinkDelays {
  const wan = new WanModel({ topology, seed: 0, enabled });
  for (const change of active) {
    try {
      wan.configure({ changes: [change] });
    } catch (thrown) {
      // A fault may name a datacenter that was removed, or added after the console started.
      if (KvorumError.from(thrown).code !== "invalid_argument") {
        throw thrown;
      }
    }
  }
  const known: readonly string[] = datacentersOf(topology);
  return (from, to) => {
    if (!known.includes(from) || !known.includes(to)) {
      return undefined;
    }
    const { partitioned, oneWayMs } = wan.link({ from, to }).conditions;
    return partitioned ? null : oneWayMs;
  };
}

/** Skips a datacenter that missed either poll, since its traffic is unknown. */
export function flowsBetween(before: Poll, after: Poll, wayTimeMs: LinkDelays): readonly Flow[] {
  return after.status.datacenters.flatMap(({ datacenter, node }) => {
    const nodeBefore = before.status.datacenters.find((one) => one.datacenter === datacenter)?.node ?? null;
    if (node === null || nodeBefore === null) {
      return [];
    }
    return node.sentMessages.flatMap((sent) => {
      const sentBefore = nodeBefore.sentMessages.find(({ to }) => to === sent.to);
      const takesMs = wayTimeMs(datacenter, sent.to);
      if (takesMs === undefined) {
        return [];
      }
      return KINDS.flatMap((kind) =>
        momentsBetween(before, after, newMessages(kind, sent, sentBefore)).map(({ sentAtMs, messages }) => ({
          kind,
          from: datacenter,
          to: sent.to,
          messages,
          sentAtMs,
          arrivesAtMs: takesMs === null ? null : sentAtMs + takesMs,
        })),
      );
    });
  });
}

/** A restarted process counts from zero. */
function newMessages(kind: FlowKind, now: SentMessages, before: SentMessages | undefined): number {
  const known = before?.[kind] ?? 0;
  return now[kind] >= known ? now[kind] - known : now[kind];
}

/** Spread evenly, since the exact send times are not recorded. */
function momentsBetween(before: Poll, after: Poll, messages: number) {
  const count = Math.min(messages, FLOWS_MAX);
  const stepMs = (after.atMs - before.atMs) / count;
  return Array.from({ length: count }, (_, i) => ({
    sentAtMs: before.atMs + stepMs * (i + 0.5),
    messages: Math.floor(((i + 1) * messages) / count) - Math.floor((i * messages) / count),
  }));
}
