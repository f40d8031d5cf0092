// Runs the operations of the page's two clients, and reports each outcome with its path and what a stale read missed.
import { assert, parseRegion } from "@kvorum/base";
import type { Cluster, ClusterKv } from "@kvorum/cluster";
import type { Acknowledgement } from "@kvorum/scenario";
import type { KvCommitResult, KvEntryMaybe } from "@kvorum/sdk";
import type { ActionOutcome, Event, Leg, Missed } from "../protocol/update.ts";
import type { UserAction } from "../protocol/user-action.ts";
import type { Clients } from "./clients.ts";
import type { Latencies } from "./latencies.ts";
import { OPERATION_MS_MAX } from "./limits.ts";
import { keyFromText, textOfValue, valueFromText } from "./typed-text.ts";
import { legsOfWrite, traceWrite } from "./write-path.ts";
import type { WriteTracer } from "./write-tracer.ts";

export type ClientAction = Extract<UserAction, { readonly client: unknown }>;
type WriteAct = Extract<ClientAction, { readonly kind: "set" | "delete" | "enqueue" }>;
type ReadAct = Extract<ClientAction, { readonly kind: "get" }>;
type ListenAct = Extract<ClientAction, { readonly kind: "listen" }>;

export interface ClientOperationsOptions {
  readonly cluster: Cluster;
  readonly clients: Clients;
  readonly traces: WriteTracer;
  readonly latencies: Latencies;
  /** The origin of reported times. */
  readonly originAtMs: number;
  readonly onEvent: (event: Event) => void;
}

/** An outcome, and when the client received it. */
export interface EndedAction {
  readonly atMs: number;
  readonly outcome: ActionOutcome;
}

export class ClientOperations {
  readonly #options: ClientOperationsOptions;

  constructor(options: ClientOperationsOptions) {
    this.#options = options;
  }

  /** @throws KvorumError — as the client's call does */
  perform(id: number, act: ClientAction): Promise<EndedAction> {
    switch (act.kind) {
      case "get":
        return this.#read(act);
      case "listen":
        return this.#listen(id, act);
      default:
        return this.#write(id, act);
    }
  }

  async #write(id: number, act: WriteAct): Promise<EndedAction> {
    const { cluster, traces, latencies, originAtMs } = this.#options;
    const { clock } = cluster;
    const write = await this.#use(act, async (kv): Promise<Acknowledgement> => {
      const sentAtMs = clock.nowMs();
      const { versionstamp, datacentersDurable } = await commit(kv, act);
      const region = parseRegion(act.region);
      return { versionstamp, datacentersDurable, clientId: kv.clientId, region, sentAtMs, ackedAtMs: clock.nowMs() };
    });
    latencies.note(act.region, "write", write.ackedAtMs - write.sentAtMs);
    traces.follow(id, write);
    const { versionstamp, datacentersDurable } = write;
    const legs = legsOfWrite(write, await traceWrite(cluster, write), originAtMs);
    return {
      atMs: write.ackedAtMs - originAtMs,
      outcome: { kind: "written", versionstamp, datacentersDurable, legs },
    };
  }

  async #read(act: ReadAct): Promise<EndedAction> {
    const { cluster, latencies, originAtMs } = this.#options;
    const { clock } = cluster;
    const { entry, sentAtMs, answeredAtMs } = await this.#use(act, async (kv) => {
      const sentAtMs = clock.nowMs();
      const entry = await kv.get(keyFromText(act.key), { consistency: act.consistency });
      return { entry, sentAtMs, answeredAtMs: clock.nowMs() };
    });
    const { datacenter, region, ageMs, strong: isStrong } = entry.provenance;
    latencies.note(act.region, isStrong ? "strong_read" : "eventual_read", answeredAtMs - sentAtMs);
    const missed = isStrong ? null : await this.#missedBy(act, entry, answeredAtMs);
    const moments = { fromMs: sentAtMs - originAtMs, toMs: answeredAtMs - originAtMs };
    return {
      atMs: moments.toMs,
      outcome: {
        kind: "read",
        value: entry.versionstamp === null ? null : textOfValue(entry.value),
        versionstamp: entry.versionstamp,
        datacenter,
        region,
        ageMs,
        isStrong,
        missed,
        legs: legsOfRead({ client: act.region, datacenter, ...moments }),
      },
    };
  }

  /**
   * The version that this read missed: what a strong read returns right afterwards, if it was committed before the
   * response. Also null if unknown: there is no leader, or the write's trace has been evicted.
   */
  async #missedBy({ key }: ReadAct, seen: KvEntryMaybe<unknown>, answeredAtMs: number): Promise<Missed | null> {
    const { cluster, clients } = this.#options;
    const { primaryRegion } = await cluster.status();
    const observer = { name: "observer", region: primaryRegion, timeoutMs: OPERATION_MS_MAX };
    const newest = await clients
      .use(observer, (kv) => kv.get(keyFromText(key), { consistency: "strong" }))
      .catch(() => null);
    if (newest === null || newest.versionstamp === null || newest.versionstamp === seen.versionstamp) {
      return null;
    }
    const { versionstamp, value } = newest;
    const traces = await traceWrite(cluster, { versionstamp });
    const committedAtMs = traces.find((trace) => trace.committedAtMs !== null)?.committedAtMs ?? null;
    return committedAtMs === null || committedAtMs >= answeredAtMs
      ? null
      : { value: textOfValue(value), versionstamp, committedBeforeMs: answeredAtMs - committedAtMs };
  }

  /** Ends when the client closes. */
  async #listen(id: number, act: ListenAct): Promise<EndedAction> {
    const { cluster, originAtMs, onEvent } = this.#options;
    const nowMs = (): number => cluster.clock.nowMs() - originAtMs;
    await this.#use(act, (kv) =>
      kv.listenQueue((message) => {
        onEvent({ kind: "delivered", id, atMs: nowMs(), value: textOfValue(message) });
      }),
    );
    return { atMs: nowMs(), outcome: { kind: "done" } };
  }

  async #use<T>({ client, region }: ClientAction, work: (kv: ClusterKv) => Promise<T>): Promise<T> {
    return await this.#options.clients.use({ name: `client ${client}`, region, timeoutMs: OPERATION_MS_MAX }, work);
  }
}

async function commit(kv: ClusterKv, act: WriteAct): Promise<KvCommitResult> {
  switch (act.kind) {
    case "set":
      return await kv.set(keyFromText(act.key), valueFromText(act.value));
    case "enqueue":
      return await kv.enqueue(valueFromText(act.value));
    case "delete": {
      const deleted = await kv.atomic().delete(keyFromText(act.key)).commit();
      assert(deleted.ok, "a commit without a check is never refused by one");
      return deleted;
    }
  }
}

/** Assumes symmetric latency: each leg is half of the round-trip time. */
function legsOfRead({
  client,
  datacenter,
  fromMs,
  toMs,
}: {
  readonly client: string;
  readonly datacenter: string;
  readonly fromMs: number;
  readonly toMs: number;
}): readonly Leg[] {
  const thereAtMs = (fromMs + toMs) / 2;
  return [
    { from: client, to: datacenter, what: "asked", sentAtMs: fromMs, arrivedAtMs: thereAtMs },
    { from: datacenter, to: client, what: "answered", sentAtMs: thereAtMs, arrivedAtMs: toMs },
  ];
}
