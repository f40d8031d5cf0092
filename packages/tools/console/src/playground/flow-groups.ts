// Groups messages of one kind that are sent on one link at about the same time into one flow.
import type { SimMessage } from "@kvorum/sim-cluster";
import type { Flow } from "../protocol/update.ts";
import { FRAME_MS } from "./limits.ts";

type OpenFlow = Flow & { messages: number };

export class FlowGroups {
  /** Messages sent within this span form one flow: one frame, in ms of cluster time. */
  spanMs = FRAME_MS;
  /** The open flow for each kind, path and delivery result. */
  readonly #open = new Map<string, OpenFlow>();
  readonly #all: Flow[] = [];

  /** The flow arrives when its first message does. */
  add({ kind, from, to }: SimMessage, sentAtMs: number, arrivesAtMs: number | null): void {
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

  /** Returns the flows since the last call, each once. */
  take(): readonly Flow[] {
    this.#open.clear();
    return this.#all.splice(0);
  }
}
