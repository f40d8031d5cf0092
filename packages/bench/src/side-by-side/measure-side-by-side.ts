// Runs the same tasks on kvorum and on a peer. Their windows are interleaved, so both see the same machine conditions.
import type { Rate } from "../closed-loop.ts";
import { KEYS, SETTLE_MS, type SideBySidePlan, VALUE_BYTES } from "../limits.ts";
import { pause } from "../pause.ts";
import type { ProgramClient } from "../process/program-client.ts";
import type { StoreOperation, StoreTask } from "../workload/store-task.ts";

interface NamedOperation {
  readonly operation: StoreOperation;
  /** In reports. */
  readonly name: string;
}

/** The results of one operation: the rounds of each level, in order. */
export interface SideRounds extends NamedOperation {
  readonly levels: readonly number[];
  readonly kvorum: readonly (readonly Rate[])[];
  /** Null: not measured here. */
  readonly peer: readonly (readonly Rate[])[] | null;
}

export interface SideBySide {
  /** Sets come first: the first warm-up writes every key, so that reads find a value. */
  readonly operations: readonly NamedOperation[];
  /** Operations in flight at which each is measured. */
  readonly levels: readonly number[];
  readonly plan: SideBySidePlan;
  readonly kvorum: ProgramClient;
  readonly peer: ProgramClient | null;
  readonly onProgress: (message: string) => void;
}

export async function measureSideBySide(sides: SideBySide): Promise<readonly SideRounds[]> {
  sides.onProgress("warming up");
  await warmUp(sides.kvorum, sides);
  if (sides.peer !== null) {
    await warmUp(sides.peer, sides);
  }
  const rounds: SideRounds[] = [];
  for (const operation of sides.operations) {
    sides.onProgress(sides.peer === null ? operation.name : `${operation.name}, by turns`);
    rounds.push(await measureOperation(operation, sides));
  }
  return rounds;
}

/** Every operation at its highest level. */
async function warmUp(client: ProgramClient, { operations, levels, plan }: SideBySide): Promise<void> {
  for (const { operation } of operations) {
    const durationMs = plan.warmupMs / operations.length;
    await measureWindow(client, { operation, inFlight: Math.max(...levels), durationMs, operationsMin: KEYS });
  }
}

async function measureOperation({ operation, name }: NamedOperation, sides: SideBySide): Promise<SideRounds> {
  const { levels, plan, kvorum, peer } = sides;
  const ours: (readonly Rate[])[] = [];
  const theirs: (readonly Rate[])[] = [];
  for (const inFlight of levels) {
    const window = { operation, inFlight, durationMs: plan.windowMs, operationsMin: 0 };
    const [ourRates, theirRates]: [Rate[], Rate[]] = [[], []];
    for (let round = 0; round < plan.rounds; round++) {
      ourRates.push(await measureWindow(kvorum, window));
      if (peer !== null) {
        theirRates.push(await measureWindow(peer, window));
      }
    }
    ours.push(ourRates);
    theirs.push(theirRates);
  }
  return { operation, name, levels, kvorum: ours, peer: peer === null ? null : theirs };
}

async function measureWindow(client: ProgramClient, window: Omit<StoreTask, "keys" | "valueBytes">): Promise<Rate> {
  await pause(SETTLE_MS);
  return await client.measure({ ...window, keys: KEYS, valueBytes: VALUE_BYTES });
}
