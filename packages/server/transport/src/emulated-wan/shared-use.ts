// Emulates a bandwidth limit that the links of several processes share. Each process models only the links that end at it, and so has its
// own queue for that limit. Each process reports its traffic to the others, which add it to their queues.
import { ByteReader, ByteWriter } from "@kvorum/base";
import type { LinkModel } from "@kvorum/wan";
import { SHARED_USE_AGE_MS_MAX } from "./limits.ts";

/** A node tells its peers when it has used this much time of a shared link, in ms: at most 200 notes a second. */
const SHARED_USE_MS_MIN = 5;

export interface SharedUse {
  /** The name of the queue. */
  readonly queue: string;
  readonly busyMs: number;
  /** How long ago that use began. */
  readonly ageMs: number;
}

export class SharedUseMeter {
  /** Use that has not been told yet, by queue. */
  readonly #untold = new Map<string, { readonly sinceMs: number; busyMs: number }>();

  /** @returns what to tell the peers, once there is enough of it */
  add({ conditions }: LinkModel, sizeBytes: number, nowMs: number): SharedUse | null {
    const { sharedQueue: queue, bandwidthBytesPerSecond } = conditions;
    if (queue === null) {
      return null;
    }
    const earlier = this.#untold.get(queue);
    const isRecent = earlier !== undefined && nowMs - earlier.sinceMs <= SHARED_USE_AGE_MS_MAX;
    const use = isRecent ? earlier : { sinceMs: nowMs, busyMs: 0 };
    use.busyMs += (1e3 * sizeBytes) / bandwidthBytesPerSecond;
    if (use.busyMs < SHARED_USE_MS_MIN) {
      this.#untold.set(queue, use);
      return null;
    }
    this.#untold.delete(queue);
    return { queue, busyMs: use.busyMs, ageMs: nowMs - use.sinceMs };
  }
}

/** f64 busyMs · f64 ageMs · string queue. */
export function encodeSharedUse({ queue, busyMs, ageMs }: SharedUse): Uint8Array {
  const writer = new ByteWriter();
  writer.float64(busyMs);
  writer.float64(ageMs);
  writer.string(queue);
  return writer.take();
}

/** @throws KvorumError data_corrupt — malformed */
export function decodeSharedUse(bytes: Uint8Array): SharedUse {
  const reader = new ByteReader(bytes, { what: "note on a shared link", code: "data_corrupt" });
  return { busyMs: reader.float64(), ageMs: reader.float64(), queue: reader.string() };
}
