// Whether a node serves, as its HTTP listener says.
import { setTimeout as delay } from "node:timers/promises";
import { POLL_INTERVAL_MS } from "@kvorum/cluster";
import { HEALTH_TIMEOUT_MS, NODE_START_TIMEOUT_MS } from "../limits.ts";
import { type DatacenterRecord, httpUrlOf } from "./cluster-record.ts";

/** False on abort or timeout. */
export async function waitUntilServing(node: DatacenterRecord, signal: AbortSignal): Promise<boolean> {
  const giveUp = AbortSignal.any([signal, AbortSignal.timeout(NODE_START_TIMEOUT_MS)]);
  while (!giveUp.aborted) {
    if (await isServing(node)) {
      return true;
    }
    // An abort ends the pause; the loop then sees it.
    await delay(POLL_INTERVAL_MS, undefined, { signal: giveUp }).catch(() => {});
  }
  return false;
}

/** Whether the node answers /healthz with 200. */
export function isServing(node: DatacenterRecord): Promise<boolean> {
  const tls = node.access?.().tls;
  // Most commands need neither module, and importing node:http would evaluate its WebSocket getters, which load undici.
  const { get } = tls === undefined ? process.getBuiltinModule("node:http") : process.getBuiltinModule("node:https");
  return new Promise((resolve) => {
    // Without an agent no idle connection is left behind that would keep this process alive.
    const request = get(
      `${httpUrlOf(node)}/healthz`,
      { ...tls, agent: false, timeout: HEALTH_TIMEOUT_MS },
      (response) => {
        response.resume();
        resolve(response.statusCode === 200);
      },
    );
    request.once("timeout", () => request.destroy());
    request.once("error", () => resolve(false));
    request.once("close", () => resolve(false));
  });
}
