// Runs the operations of the page's two clients. Each reports its outcome at once; its path, and the strong read that shows
// whether it was stale, follow as events.
import { assert, KvorumError, parseRegion } from "@kvorum/base";
import type { Cluster, ClusterKv } from "@kvorum/cluster";
import { type Acknowledgement, indexOf } from "@kvorum/scenario";
import type { KvCommitResult } from "@kvorum/sdk";
import type { KeyVersion } from "../protocol/key-version.ts";
import type { ActionEnd, ActionOutcome, Event, Leg } from "../protocol/update.ts";
import type { ClientName, Reader, UserAction } from "../protocol/user-action.ts";
import type { Clients } from "./clients.ts";
import type { Latencies } from "./latencies.ts";
import { OPERATION_MS_MAX } from "./limits.ts";
import { keyFromText, keyIdFromText, textOfValue, valueFromText, versionOfEntry } from "./typed-text.ts";
import { legsOfWrite, traceWrite } from "./write-path.ts";
import type { WriteTracer } from "./write-tracer.ts";

export type ClientAction = Extract<UserAction, { readonly client: unknown }>;
type WriteAct = Extract<ClientAction, { readonly kind: "set" | "delete" | "enqueue" }>;
type ReadAct = Extract<ClientAction, { readonly kind: "get" }>;

const CLIENT_NAMES: Readonly<Record<ClientName, string>> = { a: "client a", b: "client b" };

export interface ClientOperationsOptions {
  readonly cluster: Cluster;
  readonly clients: Clients;
  readonly traces: WriteTracer;
  readonly latencies: Latencies;
  /** The origin of reported times. */
  readonly originAtMs: number;
  readonly onEvent: (event: Event) => void;
}

export class ClientOperations {
  readonly #options: ClientOperationsOptions;

  constructor(options: ClientOperationsOptions) {
    this.#options = options;
  }

  /** Its time excludes the opening of the client, unless that fails. Never rejects. */
  async perform(id: number, act: ClientAction): Promise<ActionEnd> {
    if (act.kind === "set" && act.reader !== undefined) {
      // A reader that connected only after the write would give the write time to reach it. Its read reports any failure.
      void this.#use(act.reader, async () => {}).catch(() => {});
    }
    let fromMs = this.#nowMs;
    const call = (kv: ClusterKv): Promise<ActionEnd> => {
      fromMs = this.#nowMs;
      return this.#call(id, act, kv);
    };
    return await this.#use(act, call).catch((error) => endOf(failedOutcome(error), { fromMs, toMs: this.#nowMs }));
  }

  async closeClients(): Promise<void> {
    await this.#options.clients.close(Object.values(CLIENT_NAMES));
  }

  async #call(id: number, act: ClientAction, kv: ClusterKv): Promise<ActionEnd> {
    switch (act.kind) {
      case "get":
        return await this.#read(id, act, kv);
      case "listen":
        return await this.#listen(id, kv);
      default:
        return await this.#write(id, act, kv);
    }
  }

  async #write(id: number, act: WriteAct, kv: ClusterKv): Promise<ActionEnd> {
    const { cluster, traces, latencies, originAtMs, onEvent } = this.#options;
    const sentAtMs = cluster.clock.nowMs();
    const { versionstamp, datacentersDurable } = await commit(kv, act);
    const write: Acknowledgement = {
      versionstamp,
      datacentersDurable,
      clientId: kv.clientId,
      region: parseRegion(act.region),
      sentAtMs,
      ackedAtMs: cluster.clock.nowMs(),
    };
    latencies.note(act.region, "write", write.ackedAtMs - sentAtMs);
    traces.follow(id, write);
    void traceWrite(cluster, write).then((steps) =>
      onEvent({ kind: "path", id, atMs: this.#nowMs, legs: legsOfWrite(write, steps, originAtMs) }),
    );
    const version: KeyVersion =
      act.kind === "delete"
        ? { value: null, versionstamp: null, position: versionstamp }
        : { value: textOfValue(valueFromText(act.value)), versionstamp, position: versionstamp };
    const keyId = act.kind === "enqueue" ? null : keyIdFromText(act.key);
    const span = { fromMs: sentAtMs - originAtMs, toMs: write.ackedAtMs - originAtMs };
    return endOf({ kind: "written", keyId, version, datacentersDurable }, span);
  }

  async #read(id: number, act: ReadAct, kv: ClusterKv): Promise<ActionEnd> {
    const { latencies, onEvent } = this.#options;
    const fromMs = this.#nowMs;
    const entry = await kv.get(keyFromText(act.key), { consistency: act.consistency });
    const toMs = this.#nowMs;
    const { datacenter, region, strong: isStrong } = entry.provenance;
    // JSON cannot carry an infinite age, so the playground must not get one either.
    const ageMs = Number.isFinite(entry.provenance.ageMs) ? entry.provenance.ageMs : null;
    latencies.note(act.region, `${act.consistency}_read`, toMs - fromMs);
    onEvent({ kind: "path", id, atMs: toMs, legs: legsOfRead({ client: act.region, datacenter, fromMs, toMs }) });
    if (!isStrong) {
      // Without a leader the read stays unverified.
      void this.#verify(id, act).catch(() => {});
    }
    const keyId = keyIdFromText(act.key);
    return endOf(
      { kind: "read", keyId, ...versionOfEntry(entry), datacenter, region, ageMs, isStrong },
      { fromMs, toMs },
    );
  }

  /** Ends when the client closes. */
  async #listen(id: number, kv: ClusterKv): Promise<ActionEnd> {
    const fromMs = this.#nowMs;
    await kv.listenQueue((message) => {
      this.#options.onEvent({ kind: "delivered", id, atMs: this.#nowMs, value: textOfValue(message) });
    });
    return endOf({ kind: "done" }, { fromMs, toMs: this.#nowMs });
  }

  async #verify(id: number, { key }: ReadAct): Promise<void> {
    const { cluster, clients, originAtMs, onEvent } = this.#options;
    const { primaryRegion } = await cluster.status();
    const observer = { name: `verifier in ${primaryRegion}`, region: primaryRegion, timeoutMs: OPERATION_MS_MAX };
    const entry = await clients.use(observer, (kv) => kv.get(keyFromText(key), { consistency: "strong" }));
    // Only the leader is asked: another node may have a lost entry at that index.
    const leader = cluster.nodes.find(({ datacenter }) => datacenter === entry.provenance.datacenter);
    const steps = await leader?.traceEntries(entry.versionstamp === null ? [] : [indexOf(entry.versionstamp)]);
    const committedAtMs = steps?.traces[0]?.committedAtMs ?? null;
    const latest = {
      ...versionOfEntry(entry),
      committedAtMs: committedAtMs === null ? null : committedAtMs - originAtMs,
    };
    onEvent({ kind: "verified", id, atMs: this.#nowMs, latest });
  }

  #use<T>({ client, region }: Omit<Reader, "consistency">, work: (kv: ClusterKv) => Promise<T>): Promise<T> {
    return this.#options.clients.use({ name: CLIENT_NAMES[client], region, timeoutMs: OPERATION_MS_MAX }, work);
  }

  get #nowMs(): number {
    return this.#options.cluster.clock.nowMs() - this.#options.originAtMs;
  }
}

export function endOf(
  outcome: ActionOutcome,
  { fromMs, toMs }: Readonly<Record<"fromMs" | "toMs", number>>,
): ActionEnd {
  return { atMs: toMs, tookMs: toMs - fromMs, outcome };
}

export function failedOutcome(error: unknown): ActionOutcome {
  const { code, message } = KvorumError.from(error);
  return { kind: "failed", code, message };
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
