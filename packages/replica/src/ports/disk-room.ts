// Whether the disk under a replica's stores has room. Asking costs nothing.
import { KvorumError } from "@kvorum/base";

export interface DiskRoom {
  /** Nothing new is to be written. What is under way may still fit. */
  readonly isFull: boolean;
  /** Not even that fits: only a small reserve is left. Implies `isFull`. */
  readonly isExhausted: boolean;
  /** The size of all entries that are proposed and not yet applied. The space that they need counts as used. */
  expect(unappliedBytes: number): void;
  /** After a `lackOfRoom` error: resolves when that work would fit. @throws KvorumError disk_full — nobody attends */
  untilDemandFits(): Promise<void>;
  /**
   * Calls `onChange` when `isFull` changes. While somebody attends, a write to the log that finds no room waits for it.
   * @returns ends that: what waits fails with `lackOfRoom`
   */
  attend(onChange: () => void): () => void;
}

/** For work that was left undone since it does not fit. Unlike a failed flush it has harmed nothing. */
export function lackOfRoom(message: string): KvorumError {
  return new KvorumError("disk_full", message, { details: { isHarmless: true } });
}

/** Whether `lackOfRoom` has made it. */
export function isLackOfRoom(thrown: unknown): thrown is KvorumError {
  return thrown instanceof KvorumError && thrown.code === "disk_full" && thrown.details.isHarmless === true;
}

/** Of stores that cannot tell. */
export const ENDLESS_ROOM: DiskRoom = {
  isFull: false,
  isExhausted: false,
  expect: () => undefined,
  untilDemandFits: () => Promise.resolve(),
  attend: () => () => undefined,
};
