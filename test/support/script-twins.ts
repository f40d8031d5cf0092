// Draws a load and a fault, and runs the load as kv workloads, as function workloads and as scripts. The scripts replay the calls
// that the kv workloads sent, at the same times and on clients with the same seeds, so their reports must be equal. What the
// cluster answered is also counted below all recorders, which checks the reports without any of their code.

import { createPrng, type Prng } from "@kvorum/base";
import type { Cluster } from "@kvorum/cluster";
import { decodeKey } from "@kvorum/keyspace";
import type { Operation } from "@kvorum/kv";
import {
  defineScenario,
  type Report,
  runScenario,
  type ScenarioInput,
  type ScenarioKv,
  type Stage,
} from "@kvorum/scenario";
import { importScripts } from "@kvorum/scripts";
import { createSimCluster } from "@kvorum/sim-cluster";
import { createTopology, type TopologyInput } from "@kvorum/wan";

const [EU, US, ASIA] = ["europe-west3", "us-east4", "asia-southeast1"] as const;
const KINDS = ["write", "write", "delete", "strongRead", "sessionRead", "eventualRead", "list"] as const;
const FAULTS = ["none", "crash", "partition", "failover", "thin link", "pause"] as const;
/** `mixed` wraps the primary region's calls in measure(). `awaited` starts a call only when the previous one has ended. */
const SCRIPT_FORMS = ["plain", "measured", "mixed"] as const;

export type TwinForm = "workloads" | "functions" | "awaited" | (typeof SCRIPT_FORMS)[number];

interface Stream {
  readonly name: string;
  readonly region: string;
  readonly kind: (typeof KINDS)[number];
  readonly ratePerSecond: number;
}

export interface Twins {
  readonly seed: number;
  readonly fault: (typeof FAULTS)[number];
  readonly scriptForm: (typeof SCRIPT_FORMS)[number];
  readonly streams: readonly Stream[];
  readonly topology: TopologyInput;
  readonly settings: Omit<ScenarioInput, "workloads">;
}

export interface TwinRun {
  readonly report: Report;
  /** By the name of the stream. Times are on the cluster's clock. */
  readonly sent: ReadonlyMap<string, readonly { readonly atMs: number; readonly operation: Operation }[]>;
  readonly acknowledged: number;
  /** The calls of the recorded phases that failed. */
  readonly failed: number;
}

export function drawTwins(seed: number): Twins {
  const random = createPrng(seed, "twins");
  const fault = FAULTS[seed % FAULTS.length] ?? "none";
  const remote = pick(random, [US, ASIA]);
  const kinds = ["write", ...Array.from({ length: random.integer(1, 3) }, () => pick(random, KINDS))] as const;
  const streams = kinds.map((kind, i) => ({
    name: `stream-${i}`,
    region: i === 0 ? EU : pick(random, [EU, remote, remote]),
    kind,
    ratePerSecond: random.integer(4, 12),
  }));
  const atMs = random.integer(1_000, 2_000);
  const regions = [
    { region: EU, datacenters: ["a", "b", "c"] },
    { region: remote, datacenters: ["d"] },
  ];
  const links =
    fault === "thin link" ? [{ a: EU, b: remote, bandwidthBytesPerSecond: random.integer(8, 30) * 1e3 }] : [];
  return {
    seed,
    fault,
    streams,
    scriptForm: pick(random, SCRIPT_FORMS),
    topology: { name: "two", primaryRegion: EU, regions, links },
    settings: {
      name: "twins",
      warmup: pick(random, ["0s", "500ms"]),
      duration: fault === "partition" ? "9s" : "5s",
      timeline: timelineOf(fault, { atMs, remote, random }),
      expectations: expectationsOf(streams, remote),
    },
  };
}

/** @param model the run of the kv workloads, which every other form needs */
export async function runTwin(twins: Twins, form: TwinForm, model?: TwinRun): Promise<TwinRun> {
  const { seed, streams, settings } = twins;
  await using cluster = await createSimCluster({ topology: createTopology(twins.topology, { source: "twins" }), seed });
  const callsOf = ({ name }: Stream) => model?.sent.get(name) ?? [];
  const workloads = streams.map((stream) => {
    const { name, region: clientRegion, kind, ratePerSecond } = stream;
    const load = { name, clientRegion, ratePerSecond, arrivals: "fixed" } as const;
    const run = (kv: ScenarioKv, { number }: { number: number }) =>
      replay(kv, stream, callsOf(stream)[number]?.operation);
    return form === "workloads"
      ? { ...load, kind: "kv" as const, mix: { [kind]: 100 }, keys: { prefix: "k", count: 3 }, valueSizeBytes: 2_000 }
      : { ...load, kind: "function" as const, run };
  });
  const isPlayed = form !== "workloads" && form !== "functions";
  let originAtMs = 0;
  const { scenario, play } = defineScenario({ ...settings, workloads: isPlayed ? [] : workloads }, async (stage) => {
    originAtMs = cluster.clock.nowMs() - stage.nowMs();
    const clients = await Promise.all((isPlayed ? streams : []).map(({ region }) => stage.openClient(region)));
    // Function workloads have one more client, for Deno.openKv(). Its pings draw from the links' random streams.
    await (form !== "functions" && stage.openClient(EU));
    await Promise.all(
      streams.map(async (stream, i) => {
        const started = [];
        const kv = clients[i];
        for (const { atMs, operation } of kv === undefined ? [] : callsOf(stream)) {
          await stage.until(atMs - originAtMs);
          const isMeasured = form === "measured" || (form !== "plain" && stream.region === EU);
          const call = start(stage, stream, isMeasured, () => replay(kv as ScenarioKv, stream, operation));
          started.push(form === "awaited" ? await call : call);
        }
        await Promise.all(started);
      }),
    );
  });
  const counter = new CallCounter(cluster, streams);
  const report = await runScenario({
    scenario,
    play,
    cluster: counter.cluster,
    seed,
    importScripts,
    command: "",
    version: "",
  });
  const recordedFromMs = originAtMs + (report.phases.find(({ recorded }) => recorded)?.fromMs ?? 0);
  const failed = counter.failedAtMs.filter((atMs) => atMs >= recordedFromMs).length;
  return { report, sent: counter.sent, acknowledged: counter.acknowledged, failed };
}

/** Sees the calls as they leave the SDK. It names the clients after the streams, since a name seeds a client's backoff. */
class CallCounter {
  readonly cluster: Cluster;
  readonly sent = new Map<string, { atMs: number; operation: Operation }[]>();
  readonly failedAtMs: number[] = [];
  acknowledged = 0;

  constructor(cluster: Cluster, streams: readonly Stream[]) {
    let opened = 0;
    const openClient: Cluster["openClient"] = ({ observer, ...options }) => {
      const name = streams[opened++]?.name ?? options.name;
      const sent = this.sent.set(name, []).get(name);
      return cluster.openClient({
        ...options,
        name,
        observer: observer && {
          ...observer,
          roundTrip: (operation, call, send) =>
            observer.roundTrip(operation, call, async (next) => {
              const atMs = cluster.clock.nowMs();
              const isConfirmation = operation.kind === "read" && operation.ranges.length === 0;
              sent?.push(...(isConfirmation ? [] : [{ atMs, operation }]));
              const outcome = await send(next);
              this.acknowledged += Number(outcome.kind === "committed");
              this.failedAtMs.push(...(outcome.kind === "failed" ? [atMs] : []));
              return outcome;
            }),
        },
      });
    };
    this.cluster = { ...cluster, openClient };
  }
}

function start(
  stage: Stage,
  { region, kind }: Stream,
  isMeasured: boolean,
  call: () => Promise<unknown>,
): Promise<unknown> {
  return isMeasured ? stage.measure(region, kind === "delete" ? "write" : kind, call) : call().catch(() => null);
}

async function replay(kv: ScenarioKv, { kind }: Stream, operation: Operation | undefined): Promise<unknown> {
  const mutation = operation?.kind === "commit" ? operation.write.mutations[0] : undefined;
  if (mutation !== undefined) {
    const key = decodeKey(mutation.key);
    return await (mutation.kind === "set" ? kv.set(key, mutation.value.data) : kv.delete(key));
  }
  const start = operation?.kind === "read" ? operation.ranges[0]?.start : undefined;
  const key = start === undefined ? ["k", 0] : decodeKey(start);
  return kind === "list"
    ? await Array.fromAsync(kv.list({ prefix: ["k"], start: key }, { limit: 20, consistency: "eventual" }))
    : await kv.get(key, {
        consistency: kind === "strongRead" ? "strong" : kind === "sessionRead" ? "session" : "eventual",
      });
}

function timelineOf(
  fault: Twins["fault"],
  { atMs, remote, random }: { atMs: number; remote: string; random: Prng },
): NonNullable<ScenarioInput["timeline"]> {
  const at = (laterMs: number): string => `${atMs + laterMs}ms`;
  switch (fault) {
    case "crash":
      return [{ at: at(0), fault: { kind: "kill", target: "leader" }, for: "2s" }];
    case "pause":
      return [
        {
          at: at(0),
          fault: { kind: "pause", target: pick(random, ["leader", "d"]) },
          for: `${random.integer(400, 2_500)}ms`,
        },
      ];
    case "partition":
      return [{ at: at(0), fault: { kind: "partition", a: remote }, for: `${random.integer(2_000, 7_000)}ms` }];
    case "failover":
      return [
        { at: at(0), fault: { kind: "partition", a: EU } },
        { at: at(random.integer(200, 900)), fault: { kind: "kill", target: EU } },
        { at: at(1_200), fault: { kind: "failover", to: remote, force: true } },
      ];
    case "none":
    case "thin link":
      return [];
  }
}

function expectationsOf(streams: readonly Stream[], remote: string): NonNullable<ScenarioInput["expectations"]> {
  return [
    ...streams.flatMap(({ region, kind }) => {
      const metric = `${kind === "delete" ? "write" : kind}Ms` as const;
      return [
        { metric, region, percentile: "p50", below: 150 } as const,
        { metric, region, percentile: "p90", below: 400 } as const,
        { metric: "timeAboveMs", of: `${metric}.p90`, region, threshold: 400, interval: "5s", equals: 0 } as const,
        { metric: "operations.failed", region, equals: 0 } as const,
      ];
    }),
    { metric: "replicationLagMs", region: remote, percentile: "p99", below: 200 },
    { metric: "durability.lost", equals: 0 },
    { metric: "durability.acknowledged", above: 0 },
  ];
}

function pick<T>(random: Prng, choices: readonly T[]): T {
  return choices[random.integer(0, choices.length - 1)] as T;
}
