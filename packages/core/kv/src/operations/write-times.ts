// The expiries and delivery times of a write that its client gave as durations.
import { createWallMs, type WallMs } from "@kvorum/base";
import type { AtomicWrite } from "./command.ts";

export function hasTimes({ mutations, enqueues = [] }: Pick<AtomicWrite, "mutations" | "enqueues">): boolean {
  return enqueues.length > 0 || mutations.some((mutation) => "expireAtMs" in mutation);
}

/** @param resolve gives the time that is a duration from now */
export function withTimesFrom(
  write: AtomicWrite,
  fromMs: WallMs,
  resolve: (durationMs: number) => number,
): AtomicWrite {
  const resolved = (atMs: WallMs): WallMs =>
    createWallMs(Math.min(Number.MAX_SAFE_INTEGER, Math.max(1, Math.ceil(resolve(atMs - fromMs)))));
  const mutations = write.mutations.map((mutation) =>
    "expireAtMs" in mutation ? { ...mutation, expireAtMs: resolved(mutation.expireAtMs) } : mutation,
  );
  const enqueues = write.enqueues?.map((enqueue) => ({ ...enqueue, deliverAtMs: resolved(enqueue.deliverAtMs) }));
  return { ...write, mutations, ...(enqueues && { enqueues }) };
}
