// The free space on the disk of a replica's stores. Queries make no system call.
import { KvorumError } from "@kvorum/base";

export interface DiskCapacity {
  /** Data must not grow. Deletes and in-flight writes still fit. */
  readonly isFull: boolean;
  /** Even those do not fit: only a small reserve is left. Implies `isFull`. */
  readonly isExhausted: boolean;
  /** How much the log may grow before the disk is nearly full; negative if it already is. */
  readonly spareBytes: number;
  /** With less free space than this the disk is full. */
  readonly marginBytes: number;
  /** The size of all entries that are proposed and not yet applied. The space that they need counts as used. */
  expect(unappliedBytes: number): void;
  /**
   * After an `outOfSpace` error: resolves when that work would fit. @throws KvorumError disk_full — `attend` is not
   * active
   */
  untilDemandFits(): Promise<void>;
  /**
   * Calls `onChange` when `isFull` or `isExhausted` changes. While subscribed, a log write without free space waits for it.
   * @returns a function that unsubscribes: waiting writes fail with `outOfSpace`
   */
  attend(onChange: () => void): () => void;
}

/** The error for work that was skipped for lack of space. Unlike a failed flush, it has damaged nothing. */
export function outOfSpace(message: string): KvorumError {
  return new KvorumError("disk_full", message, { details: { isHarmless: true } });
}

/** Whether the error was created by `outOfSpace`. */
export function isOutOfSpace(thrown: unknown): thrown is KvorumError {
  return thrown instanceof KvorumError && thrown.code === "disk_full" && thrown.details.isHarmless === true;
}

/** For stores that cannot measure free space. */
export const UNLIMITED_CAPACITY: DiskCapacity = {
  isFull: false,
  isExhausted: false,
  spareBytes: Number.POSITIVE_INFINITY,
  marginBytes: 0,
  expect: () => undefined,
  untilDemandFits: () => Promise.resolve(),
  attend: () => () => undefined,
};
