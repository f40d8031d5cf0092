// A router without a submitter, over a FakeCluster on vitest's fake timers. It records the calls that the router makes.
import {
  type DatacenterId,
  type ErrorCode,
  KvorumError,
  mustExist,
  parseClientId,
  parseDatacenterId,
} from "@kvorum/base";
import type { Operation } from "@kvorum/kv";
import type { KvConnection, KvConnectionOptions } from "@kvorum/protocol";
import { vi } from "vitest";
import { createClientClock } from "../remote/client-clock.ts";
import type { Reach } from "../remote/datacenter-health.ts";
import type { RemoteDatacenter } from "../remote/remote-datacenter.ts";
import { DatacenterRouter, type RouterOptions } from "../remote/router.ts";
import { WRITE } from "./operations.ts";
import { createThreeRegions } from "./virtual-client.ts";

/** Nearest first: 36, 180, 220 and 221 ms. */
export const ASIA = parseDatacenterId("asia-southeast1-a");
export const EUROPE = parseDatacenterId("europe-west3-a");
export const US_A = parseDatacenterId("us-east4-a");
export const US_B = parseDatacenterId("us-east4-b");
export const ONE_EACH = { [ASIA]: 1, [EUROPE]: 1, [US_A]: 1, [US_B]: 1 };

export const REFUSED = new KvorumError("unreachable", "connection refused");

const OPEN_MS_MAX = 700;

type CallKind = "ping" | "probe" | "discover" | "disconnect" | "close";

export class RouterHarness {
  /** Led by US_A. */
  readonly cluster = createThreeRegions("us-east4");
  /** By address: reports that a new connection is established. */
  readonly onConnected = new Map<string, () => void>();
  #calls: { readonly kind: CallKind; readonly datacenter: string }[] = [];
  #router: DatacenterRouter | undefined;

  constructor() {
    vi.useFakeTimers();
    this.cluster.leader = US_A;
  }

  get router(): DatacenterRouter {
    return mustExist(this.#router, "a started router");
  }

  get nearest(): RemoteDatacenter {
    return mustExist(this.router.nearest ?? undefined, "a reachable datacenter");
  }

  /** Where a write would go. Like a write, it makes the router look up the leader and probe the paths to it. */
  pickForWrite(): RemoteDatacenter {
    return mustExist(this.router.pick(WRITE), "a reachable datacenter");
  }

  /** Rejects, or resolves with the time that opening took, in ms: infinite if that is more than OPEN_MS_MAX. */
  async open(options: Partial<RouterOptions> = {}): Promise<number> {
    const startedAtMs = performance.now();
    const opening = DatacenterRouter.open(this.#optionsFrom(options)).then((router) => {
      this.#router = router;
      return performance.now() - startedAtMs;
    });
    opening.catch(() => undefined);
    await vi.advanceTimersByTimeAsync(OPEN_MS_MAX);
    return await Promise.race([opening, Number.POSITIVE_INFINITY]);
  }

  /** Starts without any call, from the view of ASIA. A datacenter is live unless `reaches` says otherwise. */
  async start(reaches: Readonly<Record<string, Reach>> = {}, options: Partial<RouterOptions> = {}): Promise<this> {
    const view = this.cluster.connect({ address: `${ASIA}:1`, clientRegion: null }).discover(1_000);
    vi.runAllTimers();
    const reachOf = (name: string): Reach => reaches[name] ?? { status: "live", rttMs: this.cluster.at(name).rttMs };
    this.#router = DatacenterRouter.fromView(this.#optionsFrom(options), await view, reachOf);
    return this;
  }

  /** Forgets the calls so far, and lets time pass. */
  async pass(durationMs: number): Promise<void> {
    this.forgetCalls();
    await vi.advanceTimersByTimeAsync(durationMs);
  }

  forgetCalls(): void {
    this.#calls = [];
  }

  /** Counts by datacenter. */
  calls(kind: CallKind): Readonly<Record<string, number>> {
    const counts: Record<string, number> = {};
    for (const { datacenter } of this.#calls.filter((call) => call.kind === kind)) {
      counts[datacenter] = (counts[datacenter] ?? 0) + 1;
    }
    return counts;
  }

  count(kind: CallKind): number {
    return this.#calls.filter((call) => call.kind === kind).length;
  }

  reportFailure(
    target: RemoteDatacenter,
    operation: Operation,
    code: ErrorCode,
    { leader }: { readonly leader: DatacenterId | null } = { leader: null },
  ): void {
    this.router.reportFailure(target, operation, { error: new KvorumError(code, "refused"), leader, waitedMs: 0 });
  }

  #optionsFrom(options: Partial<RouterOptions>): RouterOptions {
    return {
      seeds: [`${ASIA}:1`],
      addresses: new Map(),
      // With this id, the first periodic discovery comes after more than five seconds.
      clientId: parseClientId("00".repeat(16)),
      clientRegion: null,
      timeoutMs: 5_000,
      connect: (target) => this.#connect(target),
      clock: createClientClock(globalThis),
      ...options,
    };
  }

  #connect(target: KvConnectionOptions): KvConnection {
    const connection = this.cluster.connect(target);
    const recorded =
      <Arguments extends unknown[], Result>(kind: CallKind, call: (...given: Arguments) => Result) =>
      (...given: Arguments): Result => {
        this.#calls.push({ kind, datacenter: target.address.replace(":1", "") });
        return call(...given);
      };
    return {
      address: target.address,
      ping: recorded("ping", connection.ping),
      openSession: recorded("probe", connection.openSession),
      discover: recorded("discover", connection.discover),
      disconnect: recorded("disconnect", connection.disconnect),
      close: recorded("close", connection.close),
      onceConnected: (callback) => void this.onConnected.set(target.address, callback),
    };
  }
}
