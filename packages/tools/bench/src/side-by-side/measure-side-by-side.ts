// Runs the same tasks on kvorum and on a peer. Their windows are interleaved, so both see the same machine conditions.
import { pause, type Rate } from "../closed-loop.ts";
import { KEYS, SETTLE_MS, type SideBySidePlan, VALUE_BYTES, WARM_TASK_OPERATIONS } from "../limits.ts";
import type { ProgramClient } from "../process/program-client.ts";
import type { StoreOperation, StoreTask } from "../store-task.ts";

type Client = Pick<ProgramClient, "measure">;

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
  readonly kvorum: Client;
  readonly peer: Client | null;
  /** Measured in the same rounds; each operation is then reported again, against this peer. */
  readonly secondPeer?: { readonly name: string; readonly client: Client } | undefined;
  readonly onProgress: (message: string) => void;
}

export async function measureSideBySide(sides: SideBySide): Promise<readonly SideRounds[]> {
  sides.onProgress("warming up");
  for (const client of clientsOf(sides)) {
    await warmUp(client, sides);
  }
  const rounds: SideRounds[] = [];
  const [first] = sides.operations;
  if (sides.plan.warmOperations !== undefined && first !== undefined) {
    sides.onProgress(`${first.name}, cold`);
    const { warmOperations: _warmOperations, ...plan } = sides.plan;
    rounds.push(
      ...(await measureOperation({ ...first, name: `${first.name}, cold` }, { ...sides, plan, levels: [1] })),
    );
  }
  for (const operation of sides.operations) {
    sides.onProgress(sides.peer === null ? operation.name : `${operation.name}, interleaved`);
    rounds.push(...(await measureOperation(operation, sides)));
  }
  return rounds;
}

function clientsOf({ kvorum, peer, secondPeer }: SideBySide): readonly Client[] {
  return [kvorum, peer, secondPeer?.client].filter((client) => client !== null && client !== undefined);
}

/** Every operation at its highest level. */
async function warmUp(client: Client, { operations, levels, plan }: SideBySide): Promise<void> {
  for (const { operation } of operations) {
    const durationMs = plan.warmupMs / operations.length;
    await measureWindow(client, { operation, inFlight: Math.max(...levels), durationMs, operationsMin: KEYS });
  }
}

async function measureOperation(
  { operation, name }: NamedOperation,
  sides: SideBySide,
): Promise<readonly SideRounds[]> {
  const { levels, plan, kvorum, peer, secondPeer } = sides;
  const windows: { readonly client: Client; readonly inFlight: number; readonly rate: Rate }[] = [];
  for (const inFlight of levels) {
    const window = { operation, inFlight, durationMs: plan.windowMs, operationsMin: 0 };
    const count = plan.warmOperations?.[inFlight === 1 ? "alone" : "together"] ?? 0;
    await runOperations(clientsOf(sides), window, count);
    for (let round = 0; round < plan.rounds; round++) {
      for (const client of clientsOf(sides)) {
        windows.push({ client, inFlight, rate: await measureWindow(client, window) });
      }
    }
  }
  const ratesOf = (client: Client): readonly (readonly Rate[])[] =>
    levels.map((level) =>
      windows.filter((one) => one.client === client && one.inFlight === level).map(({ rate }) => rate),
    );
  const rounds = { operation, name, levels, kvorum: ratesOf(kvorum), peer: peer === null ? null : ratesOf(peer) };
  return secondPeer === undefined
    ? [rounds]
    : [rounds, { ...rounds, name: `${name} (${secondPeer.name})`, peer: ratesOf(secondPeer.client) }];
}

async function measureWindow(client: Client, window: Omit<StoreTask, "keys" | "valueBytes">): Promise<Rate> {
  await pause(SETTLE_MS);
  return await client.measure({ ...window, keys: KEYS, valueBytes: VALUE_BYTES });
}

/** Clients wait for each other after each task. Otherwise the fastest would idle before its windows, and be cold again. */
async function runOperations(
  clients: readonly Client[],
  { operation, inFlight }: Pick<StoreTask, "operation" | "inFlight">,
  count: number,
): Promise<void> {
  const taskCount = Math.min(count, WARM_TASK_OPERATIONS * inFlight);
  for (let done = 0; done < count; done += taskCount) {
    const task = { operation, inFlight, durationMs: 1, operationsMin: taskCount };
    await Promise.all(clients.map((client) => measureWindow(client, task)));
  }
}
