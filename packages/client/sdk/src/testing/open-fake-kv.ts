// A client of a FakeCluster, for tests that run on vitest's fake timers.
import { parseClientId, parseRegion } from "@kvorum/base";
import { Kv } from "../kv.ts";
import { createClientClock } from "../remote/client-clock.ts";
import { RemoteSubmitter } from "../remote/remote-submitter.ts";
import { DatacenterRouter } from "../remote/router.ts";
import { parseAddresses } from "../target.ts";
import type { FakeCluster } from "./fake-cluster.ts";

export interface FakeKvOptions {
  readonly seeds?: readonly string[];
  readonly region?: string;
  readonly timeoutMs?: number;
  /** Two hex digits. Clients with different digits make different random choices. */
  readonly clientDigits?: string;
}

/** Opens a client; the test must advance its timers for this to end. */
export async function openFakeKv(cluster: FakeCluster, options: FakeKvOptions = {}): Promise<Kv> {
  const { timeoutMs = 5_000, region, clientDigits = "00" } = options;
  const clientId = parseClientId(clientDigits.repeat(16));
  const clock = createClientClock(globalThis);
  const router = await DatacenterRouter.open({
    ...parseAddresses(options.seeds ?? cluster.datacenters.map(({ address }) => address)),
    clientId,
    clientRegion: region === undefined ? null : parseRegion(region),
    timeoutMs,
    connect: cluster.connect,
    clock,
  });
  const submitter = new RemoteSubmitter({ clientId, router, clock, random: () => 0.5 });
  return new Kv({ submitter, consistency: "strong", timeoutMs });
}
