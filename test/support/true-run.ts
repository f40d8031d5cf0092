// Runs a scenario on virtual time, and computes its results a second time, by brute force, from what really happened: the state of
// every replica after each of its steps, and what every client sent and received. It shares no code with the measurements.

import type { ClientOptions, Cluster } from "@kvorum/cluster";
import { partsOfVersionstamp } from "@kvorum/keyspace";
import type { Operation, Outcome } from "@kvorum/kv";
import type { ReplicaSettings } from "@kvorum/replica";
import { loadScenario, type Report, runScenario } from "@kvorum/scenario";
import { importScripts } from "@kvorum/scripts";
import { createSimCluster, type SimCluster } from "@kvorum/sim-cluster";
import type { Topology } from "@kvorum/wan";

/** A read that was answered sooner had one attempt. */
const ATTEMPT_MS_MIN = 1_000;

type Lineage = readonly { readonly epoch: number; readonly startIndex: number }[];

interface State {
  readonly atMs: number;
  readonly lineage: Lineage;
  readonly applied: number;
  readonly durable: number;
  readonly isLearner: boolean;
}

interface Entry {
  readonly epoch: number;
  readonly index: number;
  readonly commitAtMs: number;
  readonly leaderRegion: string;
  readonly sizeBytes: number;
  /** Null until a replica has applied it. */
  commands:
    | readonly { readonly id: string; readonly client: string; readonly sequence: number; readonly floor: number }[]
    | null;
}

interface Call {
  readonly client: ClientOptions;
  readonly operation: Operation;
  readonly outcome: Outcome;
  readonly sentAtMs: number;
  readonly answeredAtMs: number;
  readonly served: { readonly datacenter: string; readonly atMs: number } | undefined;
}

export interface TrueRunOptions {
  readonly topology: Topology;
  readonly seed: number;
  readonly settings?: Partial<ReplicaSettings>;
  readonly regionLeaseMs?: number;
}

export async function runWithTruth(
  scenario: object,
  options: TrueRunOptions,
): Promise<{ report: Report; truth: Truth }> {
  const truth = new Truth();
  const listener = { requested: (_client: string, _to: string, operation: Operation) => truth.requested(operation) };
  await using cluster = await createSimCluster({ ...options, listener });
  const report = await runScenario({
    scenario: loadScenario(JSON.stringify(scenario)),
    cluster: truth.observing(cluster),
    seed: options.seed,
    importScripts,
    command: "",
    version: "test",
    play: async (stage) => {
      truth.originMs = cluster.clock.nowMs() - stage.nowMs();
    },
  });
  truth.endMs = cluster.clock.nowMs();
  return { report, truth };
}

/** Times in arguments are since the start of the load. */
export class Truth {
  originMs = 0;
  endMs = 0;
  readonly #states = new Map<string, State[]>();
  readonly #regions = new Map<string, string>();
  /** In the order of their commits. */
  readonly #entries = new Map<string, Entry>();
  readonly #keysByCommitId = new Map<string, readonly Uint8Array[]>();
  readonly #calls: Call[] = [];
  /** By epoch, once the run is over. */
  readonly #histories: Record<number, readonly Entry[]> = {};

  /** Of each entry committed before `untilMs`, at each learner of the region, or at each of its replicas. */
  lagsMs(region: string, untilMs: number, { includesVoters = false } = {}): number[] {
    const entries = [...this.#entries.values()].filter(({ commitAtMs }) => this.#isWithin(commitAtMs, untilMs));
    return this.#statesIn(region).flatMap((states) =>
      entries.flatMap((entry) => {
        const first = states.find((state) => has(state, state.applied, entry));
        return first && (first.isLearner || includesVoters) ? Math.max(0, first.atMs - entry.commitAtMs) : [];
      }),
    );
  }

  /** Of each such entry that the final history has and a datacenter of the region never showed: its age at the end. */
  agesOfMissingMs(region: string, untilMs: number): number[] {
    const entries = this.#historyOf(this.#newestBefore(Infinity)?.epoch ?? 0).filter(
      ({ commitAtMs, leaderRegion }) => this.#isWithin(commitAtMs, untilMs) && leaderRegion !== region,
    );
    return this.#statesIn(region).flatMap((states) =>
      entries.flatMap((entry) =>
        states.some((state) => has(state, state.applied, entry)) ? [] : this.endMs - entry.commitAtMs,
      ),
    );
  }

  /** Of each eventual read that the region's workloads made before `untilMs`; 0 if it was fresh. */
  stalenessesMs(region: string, untilMs: number): number[] {
    const written = this.#writtenKeys();
    return this.#calls.flatMap(({ client, operation, outcome, served }) => {
      const isCounted =
        client.region === region && !client.name.includes("probe") && served && this.#isWithin(served.atMs, untilMs);
      if (
        !isCounted ||
        operation.kind !== "read" ||
        operation.consistency.level !== "eventual" ||
        outcome.kind !== "read"
      ) {
        return [];
      }
      const state = this.#stateAt(served.datacenter, served.atMs);
      const seen = partsOfVersionstamp(outcome.provenance.versionstamp).index;
      const isRead = (key: Uint8Array) =>
        operation.ranges.some(({ start, end, limit }, i) => {
          const lastOfFullPage = outcome.ranges[i]?.[limit - 1]?.key;
          return (
            Buffer.compare(start, key) <= 0 &&
            Buffer.compare(key, end) < 0 &&
            Buffer.compare(key, lastOfFullPage ?? end) <= 0
          );
        });
      const missed = this.#lackedAt(served.atMs, state, seen).find((entry) => written.get(entry)?.some(isRead));
      return missed === undefined ? 0 : served.atMs - missed.commitAtMs;
    });
  }

  /**
   * For each probe acknowledged before `untilMs`: until the region's reader sent the first read that was served from a state with
   * it; Infinity if there was none. `earliestMs` is until a read could have been sent to arrive just as that replica applied the probe.
   * `resolutionMs` is the reader's slowest read.
   */
  visibility(region: string, untilMs: number): { timesMs: number[]; earliestMs: number[]; resolutionMs: number } {
    const probes = this.#calls.filter(({ client }) => client.name === "visibility-probe");
    const reads = probes.filter(({ client, operation }) => client.region === region && operation.kind === "read");
    const times = probes.flatMap(({ outcome, answeredAtMs }) => {
      if (outcome.kind !== "committed" || !this.#isWithin(answeredAtMs, untilMs)) {
        return [];
      }
      const entry = partsOfVersionstamp(outcome.versionstamp);
      const shown = reads.filter(({ sentAtMs, served, outcome: read }) => {
        const index =
          read.kind === "read" && sentAtMs >= answeredAtMs
            ? partsOfVersionstamp(read.provenance.versionstamp).index
            : 0;
        return index >= entry.index && served && has(this.#stateAt(served.datacenter, served.atMs), index, entry);
      });
      const firstAtMs = shown.reduce((first, { sentAtMs }) => Math.min(first, sentAtMs), Infinity);
      const appliedAtMs = new Map(
        [...this.#states].map(([id, states]) => [id, states.find((state) => has(state, state.applied, entry))?.atMs]),
      );
      const earliestAtMs = shown.reduce((first, { sentAtMs, served }) => {
        const spareMs = served ? served.atMs - (appliedAtMs.get(served.datacenter) ?? served.atMs) : 0;
        return Math.min(first, sentAtMs - spareMs);
      }, Infinity);
      return { timeMs: firstAtMs - answeredAtMs, earliestMs: Math.max(0, earliestAtMs - answeredAtMs) };
    });
    return {
      timesMs: times.map(({ timeMs }) => timeMs),
      earliestMs: times.map(({ earliestMs }) => earliestMs),
      resolutionMs: reads.reduce((most, call) => Math.max(most, call.answeredAtMs - call.sentAtMs), 0),
    };
  }

  /** The most that was committed and on no disk of the region before `untilMs`, while it was not the primary. Size and age are
   * NaN, which a report gives as unknown, if it lacked entries from before the run. */
  peakAtRisk(region: string, untilMs: number): { entries: number; bytes: number; ageMs: number } {
    const datacenters = [...this.#regions].flatMap(([id, its]) => (its === region ? id : []));
    const commitTimes = [...this.#entries.values()].map(({ commitAtMs }) => commitAtMs);
    const changes = [...this.#statesIn(region).flatMap((states) => states.map(({ atMs }) => atMs)), ...commitTimes];
    const peak = { entries: 0, bytes: 0, ageMs: 0 };
    for (const atMs of [...changes.filter((ms) => this.#isWithin(ms, untilMs)), this.originMs + untilMs]) {
      const states = datacenters.map((id) => this.#stateAt(id, atMs - 1e-9));
      const [lacked = []] = states
        .map((state) => this.#lackedAt(atMs, state, state.durable))
        .sort((a, b) => a.length - b.length);
      if (this.#newestBefore(atMs)?.leaderRegion !== region) {
        peak.entries = Math.max(peak.entries, lacked.length);
        if ((lacked[0]?.commitAtMs ?? atMs) < this.originMs) {
          Object.assign(peak, { bytes: Number.NaN, ageMs: Number.NaN });
        }
        peak.bytes = Math.max(
          peak.bytes,
          lacked.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0),
        );
        peak.ageMs = Math.max(peak.ageMs, atMs - (lacked[0]?.commitAtMs ?? atMs));
      }
    }
    return peak;
  }

  /** The region's reads that were in flight with an attempt whose response went unused: only they can be taken for another. */
  readsBesideUnusedAttempts(region: string): number {
    const reads = this.#calls.filter(({ client, operation }) => client.region === region && operation.kind === "read");
    const retried = reads.filter(
      ({ sentAtMs, answeredAtMs, outcome }) => outcome.kind !== "read" || answeredAtMs - sentAtMs > ATTEMPT_MS_MIN,
    );
    return reads.filter((read) =>
      retried.some((it) => it.sentAtMs < read.answeredAtMs && read.sentAtMs < it.answeredAtMs),
    ).length;
  }

  requested(operation: Operation): void {
    if (operation.kind === "commit" && operation.write.commitId !== null) {
      const { commitId, mutations } = operation.write;
      this.#keysByCommitId.set(
        `${commitId.clientId}/${commitId.sequence}`,
        mutations.map(({ key }) => key),
      );
    }
  }

  /** The cluster, with every step of its replicas and every call of its clients recorded. */
  observing(cluster: SimCluster): Cluster {
    for (const datacenter of cluster.datacenters) {
      const { clock } = datacenter;
      const callSoon = clock.callSoon.bind(clock);
      clock.callSoon = (step) =>
        callSoon(() => {
          step();
          this.#look(datacenter);
        });
      this.#regions.set(datacenter.id, datacenter.region);
      this.#look(datacenter);
    }
    const openClient = (client: ClientOptions) => {
      const { observer } = client;
      return cluster.openClient({
        ...client,
        observer: observer && {
          ...observer,
          roundTrip: async (operation, call, send) => {
            const sentAtMs = cluster.clock.nowMs();
            const outcome = await observer.roundTrip(operation, call, send);
            const served = cluster.servedAt(outcome);
            this.#calls.push({ client, operation, outcome, sentAtMs, answeredAtMs: cluster.clock.nowMs(), served });
            return outcome;
          },
        },
      });
    };
    return new Proxy(cluster, {
      get: (target, name) => (name === "openClient" ? openClient : Reflect.get(target, name)),
    });
  }

  #look(datacenter: SimCluster["datacenters"][number]): void {
    const [status, log] = [datacenter.replica?.status, datacenter.process?.stores.log];
    if (status === undefined || log === undefined) {
      return;
    }
    const { lineage, commitIndex, appliedIndex: applied, role } = status;
    const atMs = datacenter.clock.now();
    const states = this.#states.get(datacenter.id) ?? [];
    const state = { atMs, lineage, applied, durable: log.lastIndex, isLearner: role === "learner" };
    const last = states.at(-1);
    if (last?.applied !== applied || last.durable !== state.durable || last.lineage.length !== lineage.length) {
      this.#states.set(datacenter.id, states);
      states.push(state);
    }
    for (let index = commitIndex; role === "leader" && index >= log.firstIndex; index--) {
      const epoch = epochAt(lineage, index);
      if (this.#entries.has(`${epoch}/${index}`)) {
        break;
      }
      const sizeBytes = log.entryAt(index)?.frame.length ?? Number.NaN;
      this.#entries.set(`${epoch}/${index}`, {
        epoch,
        index,
        commitAtMs: atMs,
        leaderRegion: datacenter.region,
        sizeBytes,
        commands: null,
      });
    }
    for (let index = applied; index > (last?.applied ?? applied) && index >= log.firstIndex; index--) {
      const entry = this.#entries.get(`${epochAt(lineage, index)}/${index}`);
      if (entry?.commands === null) {
        entry.commands = [...datacenter.commitRecords(index, index)]
          .flat()
          .map(({ clientId, sequence, finishedBelow }) => ({
            id: `${clientId}/${sequence}`,
            client: String(clientId),
            sequence,
            floor: finishedBelow,
          }));
      }
    }
  }

  /** A retried commit is in the log more than once. Its first copy writes, unless its client had given it up by then. */
  #writtenKeys(): Map<Entry, readonly Uint8Array[]> {
    const written = new Map<Entry, readonly Uint8Array[]>();
    for (const epoch of new Set([...this.#entries.values()].map((entry) => entry.epoch))) {
      const [done, floors] = [new Set<string>(), new Map<string, number>()];
      for (const entry of this.#historyOf(epoch)) {
        const keys = (entry.commands ?? []).flatMap(({ id, client, sequence, floor }) => {
          floors.set(client, Math.max(floors.get(client) ?? 0, floor));
          const isFirst = !done.has(id) && sequence >= (floors.get(client) ?? 0);
          done.add(id);
          return isFirst ? (this.#keysByCommitId.get(id) ?? []) : [];
        });
        written.set(entry, keys);
      }
    }
    return written;
  }

  #historyOf(epoch: number): readonly Entry[] {
    const lineages = [...this.#states.values()].flat().map(({ lineage }) => lineage);
    const lineage = lineages.find((it) => it.at(-1)?.epoch === epoch) ?? [];
    this.#histories[epoch] ??= [...this.#entries.values()]
      .filter((entry) => epochAt(lineage, entry.index) === entry.epoch)
      .sort((a, b) => a.index - b.index);
    return this.#histories[epoch];
  }

  #newestBefore(atMs: number): Entry | undefined {
    const before = [...this.#entries.values()].filter(({ commitAtMs }) => commitAtMs < atMs);
    return before.reduce<Entry | undefined>(
      (a, b) => (a && (a.epoch - b.epoch || a.index - b.index) > 0 ? a : b),
      undefined,
    );
  }

  /** Of the history of the latest epoch that had begun, in log order. */
  #lackedAt(atMs: number, state: State, upTo: number): readonly Entry[] {
    const epoch = Math.max(this.#newestBefore(atMs)?.epoch ?? 0, epochAt(state.lineage, upTo));
    const history = this.#histories[epoch] ?? this.#historyOf(epoch);
    return history.filter((entry) => entry.commitAtMs < atMs && !has(state, upTo, entry));
  }

  #stateAt(datacenter: string, atMs: number): State {
    return this.#states.get(datacenter)?.findLast((state) => state.atMs <= atMs) as State;
  }

  #statesIn(region: string): readonly State[][] {
    return [...this.#states].flatMap(([id, states]) => (this.#regions.get(id) === region ? [states] : []));
  }

  #isWithin(atMs: number, untilMs: number): boolean {
    return atMs >= this.originMs && atMs < this.originMs + untilMs;
  }
}

function epochAt(lineage: Lineage, index: number): number {
  return lineage.findLast(({ startIndex }) => startIndex <= index)?.epoch ?? 0;
}

function has(
  { lineage }: State,
  upTo: number,
  { epoch, index }: { readonly epoch: number; readonly index: number },
): boolean {
  return index <= upTo && epochAt(lineage, index) === epoch;
}
