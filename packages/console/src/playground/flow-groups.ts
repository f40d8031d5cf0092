// Groups messages of one kind that are sent on one link at about the same time into one flow.
import type { EmulatedMessage } from "@kvorum/cluster/emulated";
import type { Flow } from "../protocol/update.ts";
import { FRAME_MS } from "./limits.ts";

type OpenFlow = Flow & { messages: number };

export class FlowGroups {
  /** Messages that leave within so much of each other are one flow, in ms of the cluster: the time of one picture. */
  spanMs = FRAME_MS;
  /** By kind, way and fate: the one that is filled at the moment. */
  readonly #open = new Map<string, OpenFlow>();
  readonly #all: Flow[] = [];

  /** The flow arrives when its first message does. */
  add({ kind, from, to }: EmulatedMessage, sentAtMs: number, arrivesAtMs: number | null): void {
    const name = `${kind} ${from} ${to} ${arrivesAtMs === null}`;
    const open = this.#open.get(name);
    if (open !== undefined && sentAtMs - open.sentAtMs <= this.spanMs) {
      open.messages += 1;
      return;
    }
    const flow = { kind, from, to, messages: 1, sentAtMs, arrivesAtMs };
    this.#open.set(name, flow);
    this.#all.push(flow);
  }

  /** All since the last time, and none twice. */
  take(): readonly Flow[] {
    this.#open.clear();
    return this.#all.splice(0);
  }
}
