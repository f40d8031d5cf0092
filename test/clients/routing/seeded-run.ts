// Runs routing test cases on a simulated cluster, and compares each call with the oracle.
//
// Every call that has a path must succeed. In each phase, two requests may be slow, and two deliveries of a subscription, but none in
// the last two rounds. The first call after a pause may take one connection set-up more. Retransmissions can delay any call,
// so with packet loss one of the slow calls may be in the last rounds.
import { KvorumError } from "@kvorum/base";
import { createCluster, type EmulatedCluster } from "@kvorum/testing";
import { type Call, openCall } from "./calls.ts";
import { type Expectation, Oracle, regionOf } from "./oracle.ts";
import {
  type CallKind,
  drawCase,
  type Fault,
  IDLE_MS,
  type Phase,
  REGION_LEASE_MS,
  SUBSCRIPTIONS,
} from "./routing-case.ts";

export interface Totals {
  readonly failures: string[];
  calls: number;
  phases: number;
  /** Phases in which the cluster did not settle: its leader changed. */
  inconclusive: number;
}

interface Result {
  readonly kind: CallKind;
  readonly round: number;
  readonly verdict: "ok" | "slow" | "failed";
  readonly text: string;
}

const SLOW_CALLS_MAX = 2;
const SLOW_ROUNDS_MAX = 3;

export async function runSeeds({ first, last }: { readonly first: number; readonly last: number }): Promise<Totals> {
  const totals: Totals = { failures: [], calls: 0, phases: 0, inconclusive: 0 };
  for (let seed = first; seed <= last; seed++) {
    await runSeed(seed, totals).catch((error: unknown) => totals.failures.push(`seed ${seed}: ${error}`));
  }
  return totals;
}

async function runSeed(seed: number, totals: Totals): Promise<void> {
  const drawn = drawCase(seed);
  const { topology, clientRegion, failoverTo, phases } = drawn;
  const regionLeaseMs = topology.regions.length > 1 ? REGION_LEASE_MS : 0;
  await using cluster = await createCluster(topology, { seed, regionLeaseMs });
  const kv = cluster.client(clientRegion);
  await kv.atomic().sum(["writes"], 0n).commit();
  await cluster.caughtUp();
  const calls = new Map(drawn.calls.map((kind) => [kind, openCall(kind, cluster, kv)]));
  await (failoverTo === null ? cluster.advance(500) : cluster.failover(failoverTo));
  const writes: Result[] = [];
  for (const [i, phase] of phases.entries()) {
    await replaceFaults(cluster, { before: phases[i - 1]?.faults ?? [], after: phase.faults });
    await cluster.advance(phase.pausesMs[0] ?? 0);
    const { leader } = cluster;
    const oracle = new Oracle({ topology, faults: phase.faults, clientRegion, leader });
    const results = await runRounds(cluster, phase, calls, oracle);
    writes.push(...results.filter(({ kind }) => kind === "write"));
    totals.phases++;
    if (cluster.leader !== leader) {
      totals.inconclusive++;
      continue;
    }
    totals.calls += results.length;
    const problem =
      findProblem(results, phase) ?? (oracle.hasWorkingLeader ? await checkWrites(cluster, writes) : null);
    if (problem !== null) {
      const text = JSON.stringify({ ...drawn, topology: topology.name });
      totals.failures.push(`seed ${seed}, phase ${i}, leader ${leader}: ${problem}; ${text}`);
      return;
    }
  }
}

async function replaceFaults(
  cluster: EmulatedCluster,
  { before, after }: Record<"before" | "after", readonly Fault[]>,
): Promise<void> {
  cluster.heal();
  for (const { id, isPaused } of cluster.datacenters) {
    if (before.some(({ kind, a }) => kind === "kill" && id.startsWith(a))) {
      await cluster.restart(id);
    } else if (isPaused) {
      cluster.resume(id);
    }
  }
  for (const fault of after) {
    if (fault.kind === "partition") {
      cluster.partition(fault.a, fault.b, fault);
    } else if (fault.kind === "slow") {
      cluster.slow(fault.a, fault.b, fault);
    } else if (fault.kind === "loss") {
      cluster.loss(fault.a, fault.b, fault);
    } else {
      await cluster[fault.kind](fault.a);
    }
  }
}

async function runRounds(
  cluster: EmulatedCluster,
  { pausesMs }: Phase,
  calls: ReadonlyMap<CallKind, Call>,
  oracle: Oracle,
): Promise<readonly Result[]> {
  const results: Result[] = [];
  let lastCallAtMs = cluster.nowMs - (pausesMs[0] ?? 0);
  let wokenAtMs = -Infinity;
  for (const [round, pauseMs] of pausesMs.entries()) {
    await cluster.advance(round === 0 || results.length === 0 ? 0 : pauseMs);
    for (const [kind, call] of calls) {
      const expected = oracle.expectationOf(kind);
      if (expected !== null) {
        await call.prepare?.();
        wokenAtMs = cluster.nowMs - lastCallAtMs >= IDLE_MS ? cluster.nowMs : wokenAtMs;
        // All connections are set up at once, so a call waits only for the rest of that time.
        const setUpMs = Math.max(0, wokenAtMs + expected.setUpMs - cluster.nowMs);
        results.push({ kind, round, ...(await checkCall(cluster, call, { ...expected, setUpMs })) });
        lastCallAtMs = cluster.nowMs;
      } else if (round === 0 && kind === "strong") {
        // The client must also recover from what it learns while no path exists.
        await call.run().catch(() => undefined);
      }
    }
  }
  return results;
}

async function checkCall(
  cluster: EmulatedCluster,
  call: Call,
  { msMin, msMax, setUpMs, servers }: Expectation,
): Promise<Pick<Result, "verdict" | "text">> {
  const startedAtMs = cluster.nowMs;
  const result = await call.run().catch(KvorumError.from);
  const tookMs = cluster.nowMs - startedAtMs;
  if (result instanceof KvorumError) {
    return { verdict: "failed", text: `${result.code} (${result.message})` };
  }
  if (servers !== null && !servers.includes(String(result))) {
    return { verdict: "slow", text: `served by ${result}` };
  }
  const text = `${Math.round(tookMs)} ms, expected ${Math.round(msMin)}..${Math.round(msMax + setUpMs)}`;
  return { verdict: tookMs >= msMin && tookMs <= msMax + setUpMs ? "ok" : "slow", text };
}

function findProblem(results: readonly Result[], { faults }: Phase): string | null {
  const unexpected = results.filter(({ verdict }) => verdict !== "ok");
  const deliveries = unexpected.filter(({ kind }) => SUBSCRIPTIONS.some((other) => other === kind)).length;
  const lateSlowCallsMax = faults.some(({ kind }) => kind === "loss") ? 1 : 0;
  const isWrong =
    Math.max(deliveries, unexpected.length - deliveries) > SLOW_CALLS_MAX ||
    unexpected.some(({ verdict }) => verdict === "failed") ||
    unexpected.filter(({ round }) => round >= SLOW_ROUNDS_MAX).length > lateSlowCallsMax;
  return isWrong ? unexpected.map(({ kind, round, text }) => `${kind} #${round} ${text}`).join(", ") : null;
}

/** Each write adds 1 to a counter, so a retry that was applied twice shows. */
async function checkWrites(cluster: EmulatedCluster, writes: readonly Result[]): Promise<string | null> {
  if (writes.length === 0) {
    return null;
  }
  using reader = cluster.client(regionOf(cluster.leader ?? ""));
  const applied = Number((await reader.get<{ value: bigint }>(["writes"])).value?.value);
  const acknowledged = writes.filter(({ verdict }) => verdict !== "failed").length;
  return applied >= acknowledged && applied <= writes.length
    ? null
    : `${applied} writes were applied, of ${writes.length} sent and ${acknowledged} acknowledged`;
}
