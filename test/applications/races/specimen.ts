// The form of a test program that has a bug and a corrected twin.
import type { AtomicCheck, AtomicOperation, Kv } from "kvorum";
import type { Fault, RaceSpec, World } from "kvorum/testing";

export interface Variant {
  readonly isFixed: boolean;
  /** Makes unrelated reads, or none. */
  readonly pad: (kv: Kv) => Promise<void>;
}

export interface Specimen {
  readonly cause: string;
  readonly faults?: readonly Fault[];
  readonly test: (world: World, variant: Variant) => Promise<void>;
}

/** For findRaces(), which needs no assertion. */
export interface PairSpecimen {
  /** Kind and cause. */
  readonly finding: string;
  readonly create: (isFixed: boolean) => RaceSpec;
}

export async function readUnrelated(kv: Kv): Promise<void> {
  for (let i = 0; i < 20; i++) {
    await kv.get(["setting", i]);
  }
}

/** A commit with the checks that only the corrected twin makes. */
export function checking(kv: Kv, isFixed: boolean, ...entries: readonly AtomicCheck[]): AtomicOperation {
  return kv.atomic().check(...(isFixed ? entries : []));
}

/** Retries while `attempt` reports a failed commit. */
export async function retrying<T>(attempt: () => Promise<T | typeof RETRY>): Promise<T> {
  for (;;) {
    const result = await attempt();
    if (result !== RETRY) {
      return result;
    }
  }
}

export const RETRY = Symbol("retry");

export async function committed<T>(write: AtomicOperation, result?: T): Promise<T | undefined | typeof RETRY> {
  return (await write.commit()).ok ? result : RETRY;
}

export function wait(durationMs: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, durationMs));
}
