// The wait for the containers of a Compose cluster, and the commands that are suggested afterwards.
import { setTimeout as delay } from "node:timers/promises";
import { type ClusterRecord, COMPOSE_CLUSTER, type DatacenterRecord, isServing } from "@kvorum/launchers";
import { COMPOSE_START } from "../../limits.ts";
import type { NextCommands } from "../ready-block.ts";

export const LOGS_COMMAND = "npx kvorum compose logs";

export const COMPOSE_COMMANDS: NextCommands = {
  console: "npx kvorum console --cluster compose",
  lag: "npx kvorum run replication-lag --cluster compose",
  diagnose: (datacenters) => `${LOGS_COMMAND} ${datacenters.join(" ")}`,
  cluster: COMPOSE_CLUSTER,
};

/**
 * Waits for all datacenters; after COMPOSE_START.lateMs, for one in each region.
 * @param onLate called on each later attempt, with the datacenters of the regions that do not serve
 * @returns those that serve
 * @throws KvorumError unreachable — the containers are healthy, and this command cannot connect to them
 */
export async function awaitRegions(
  record: ClusterRecord,
  signal: AbortSignal,
  onLate: (missing: readonly DatacenterRecord[], waitedMs: number) => void | Promise<void>,
): Promise<readonly DatacenterRecord[]> {
  const { datacenters, site } = record;
  const startedAtMs = performance.now();
  let noRouteSinceMs: number | undefined;
  let answers: readonly boolean[] = [];
  for (;;) {
    // One answer is enough: on a busy machine, all may never answer in time at once.
    answers = await Promise.all(datacenters.map((node, i) => answers[i] || isServing(node)));
    const serving = datacenters.filter((_, i) => answers[i]);
    const missing = datacenters.filter(({ region }) => !serving.some((it) => it.region === region));
    const waitedMs = performance.now() - startedAtMs;
    const isLate = waitedMs >= COMPOSE_START.lateMs;
    if (serving.length === datacenters.length || (isLate && missing.length === 0)) {
      return serving;
    }
    const noRoute = serving.length === 0 ? await site.findNoRoute?.(record) : undefined;
    noRouteSinceMs = noRoute && (noRouteSinceMs ?? waitedMs);
    if (noRouteSinceMs !== undefined && waitedMs - noRouteSinceMs >= COMPOSE_START.forwardingMs) {
      throw noRoute;
    }
    if (isLate) {
      await onLate(missing, waitedMs);
    }
    await delay(isLate ? COMPOSE_START.latePollMs : COMPOSE_START.pollMs, undefined, { signal });
  }
}
