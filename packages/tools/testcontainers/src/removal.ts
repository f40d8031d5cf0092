// Removes containers and networks by label, regardless of their owner and state.

import { KvorumError } from "@kvorum/base";
import { delay } from "@kvorum/runtime";
import { getContainerRuntimeClient } from "testcontainers";
import { REMOVE_ATTEMPTS } from "./limits.ts";
import { hasEnded } from "./owner.ts";

/** Between two attempts to remove. */
const REMOVE_PAUSE_MS = 250;

/** All resources of one start share a claim. */
export const CLAIM_LABEL = "kvorum.testcontainers.claim";
/** The process that made it: see owner.ts. */
export const OWNER_LABEL = "kvorum.testcontainers.owner";

type Labels = Readonly<Record<string, string>>;
type Engine = Awaited<ReturnType<typeof getContainerRuntimeClient>>["container"]["dockerode"];

/**
 * Removes the containers of a claim with their volumes, then its networks.
 * @throws KvorumError resource_exhausted — resources remain after 5 s; the cause is the engine's last error
 */
export async function removeClaimed(claim: string): Promise<void> {
  const engine = await openEngine();
  const filters = { label: [`${CLAIM_LABEL}=${claim}`] };
  let refusal: unknown;
  for (let attempt = 0; attempt < REMOVE_ATTEMPTS; attempt++) {
    const containers = await engine.listContainers({ all: true, filters });
    const networks = containers.length > 0 ? [] : await engine.listNetworks({ filters });
    if (containers.length + networks.length === 0) {
      return;
    }
    const results = await Promise.allSettled([
      ...containers.map(({ Id }) => engine.getContainer(Id).remove({ force: true, v: true })),
      ...networks.map(({ Id }) => engine.getNetwork(Id).remove()),
    ]);
    // The resource may be gone already, or being removed by another process: the next attempt checks.
    const refused = results.find((result) => result.status === "rejected");
    refusal = refused?.reason;
    if (refused !== undefined) {
      await delay(REMOVE_PAUSE_MS);
    }
  }
  throw new KvorumError("resource_exhausted", `containers or networks of ${claim} cannot be removed`, {
    cause: refusal,
  });
}

/** Removes the resources of local processes that exited without cleaning up, e.g. because they were killed. */
export async function removeLeftovers(): Promise<void> {
  const engine = await openEngine();
  const filters = { label: [OWNER_LABEL] };
  const [containers, networks] = await Promise.all([
    engine.listContainers({ all: true, filters }),
    engine.listNetworks({ filters }),
  ]);
  const labels: readonly Labels[] = [...containers, ...networks].map(({ Labels }) => Labels ?? {});
  const ended = labels.filter((found) => hasEnded(found[OWNER_LABEL] ?? ""));
  const claims = new Set(ended.flatMap((found) => found[CLAIM_LABEL] ?? []));
  // One that cannot be removed, a network in use say, must not stop this start; the next start tries again.
  await Promise.allSettled([...claims].map(removeClaimed));
}

async function openEngine(): Promise<Engine> {
  const { container } = await getContainerRuntimeClient();
  return container.dockerode;
}
