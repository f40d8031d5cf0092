// Cluster discovery: any seed that responds returns the whole membership.
//
// The seeds may have different histories: after a restore onto one node, or while the old hosts of a restored cluster still run. The
// client takes the history that has a leader, and does not choose between several that have one. It waits for further responses only as
// long as the first one leaves a doubt, so that distant seeds do not delay every client of a healthy cluster.
import { type DatacenterId, KvorumError, type Region } from "@kvorum/base";
import { isSameHistory } from "@kvorum/kv";
import type { ClusterView, KvConnection, KvConnectionOptions } from "@kvorum/protocol";
import { RECHECK_SOON_MS } from "../limits.ts";
import { type ClientClock, within } from "./client-clock.ts";

/** How long discovery waits for the other seeds in the region of the first response: their round trips are equal, up to scheduling. */
const DISCOVERY_NEARBY_MS = 200;
/** How long it waits for all seeds if there may be several histories: a TLS connection and a call across the longest link. */
const DISCOVERY_DOUBT_MS = 1_000;
/** Either wait takes at most this share of the timeout of opening. */
const DISCOVERY_WAIT_SHARE = 0.25;

export type Connect = (options: KvConnectionOptions) => KvConnection;

export interface DiscoveryOptions {
  /** host:port each. */
  readonly seeds: readonly string[];
  /** host:port overrides for datacenters whose advertised address is not the one to use from here. */
  readonly addresses: ReadonlyMap<DatacenterId, string>;
  readonly clientRegion: Region | null;
  /** Without a `clientRegion`, the client is in the region of its seeds, if they are all in one region other than the primary. */
  readonly infersRegion?: boolean;
  /** Timeout of discovery and the first response from a datacenter. */
  readonly timeoutMs: number;
  /** What earlier steps have left of that timeout. Default: all of it. */
  readonly leftMs?: number;
  readonly connect: Connect;
  readonly clock: ClientClock;
}

/** The view of one node, and the connection to that node, which the caller now owns. */
export interface Discovery {
  readonly view: ClusterView;
  readonly connection: KvConnection;
}

/** The connection is made from this region. */
export interface LocatedDiscovery extends Discovery {
  readonly clientRegion: Region | null;
}

/** The responses of one history, in their order of arrival. */
interface FoundHistory {
  readonly id: string;
  readonly responses: Discovery[];
}

/**
 * Queries all seeds concurrently.
 * @throws KvorumError unreachable — none responded; the message lists each seed's reason
 * @throws KvorumError invalid_argument — the cluster does not know the client's region
 * @throws KvorumError unauthenticated — the cluster requires a different token or certificate
 * @throws KvorumError history_mismatch — several histories have a leader
 * @throws KvorumError no_leader — there are several histories, and none had a leader within the timeout
 */
export async function discoverCluster(options: DiscoveryOptions): Promise<LocatedDiscovery> {
  const { timeoutMs, leftMs = timeoutMs, connect, clock } = options;
  let { clientRegion } = options;
  const deadlineAtMs = clock.nowMs() + leftMs;
  const connections = new Map<string, KvConnection>();
  const ask = async (address: string): Promise<Discovery> => {
    // A getter, so that the connection takes an inferred region too. Connecting again would cost each such client a handshake.
    const connection =
      connections.get(address) ??
      connect({
        address,
        get clientRegion() {
          return clientRegion;
        },
      });
    connections.set(address, connection);
    return { connection, view: await connection.discover(leftMs) };
  };
  try {
    for (;;) {
      const responses = await collectResponses(ask, options);
      const isLastAttempt = clock.nowMs() + RECHECK_SOON_MS >= deadlineAtMs;
      const chosen = choose(responses, options, isLastAttempt);
      if (chosen !== undefined) {
        const { view, connection } = chosen;
        clientRegion ??= options.infersRegion ? regionOfSeeds(view, responses, options) : null;
        connections.delete(connection.address);
        return { view, connection, clientRegion };
      }
      await new Promise<void>((resolve) => clock.callAfter(RECHECK_SOON_MS, resolve));
    }
  } finally {
    for (const connection of connections.values()) {
      connection.close();
    }
  }
}

/** Null if they are in several regions or in the primary, or if the region of one is unknown. */
function regionOfSeeds(
  view: ClusterView,
  responses: readonly Discovery[],
  { seeds, addresses }: DiscoveryOptions,
): Region | null {
  const [first, ...others] = seeds.map((seed) => {
    const answeredBy = responses.find(({ connection }) => connection.address === seed)?.view.answeredBy;
    return view.datacenters.find(({ datacenter, grpc }) =>
      answeredBy === undefined ? (addresses.get(datacenter) ?? grpc) === seed : datacenter === answeredBy,
    )?.region;
  });
  return first !== undefined && first !== view.primaryRegion && others.every((region) => region === first)
    ? first
    : null;
}

/** At least one response, in order of arrival. */
async function collectResponses(
  ask: (address: string) => Promise<Discovery>,
  { seeds, addresses, timeoutMs, clock }: DiscoveryOptions,
): Promise<readonly Discovery[]> {
  const responses: Discovery[] = [];
  const query = (address: string): Promise<Discovery> =>
    ask(address).then((response) => {
      responses.push(response);
      return response;
    });
  const queries = new Map(seeds.map((address) => [address, query(address)]));
  const { view, connection } = await Promise.any(queries.values()).catch((error: unknown) => {
    throw failureFrom(error, { seeds, timeoutMs });
  });
  const region = view.datacenters.find(({ datacenter }) => datacenter === view.answeredBy)?.region;
  const others = view.datacenters
    .filter(({ datacenter }) => datacenter !== view.answeredBy)
    .map((member) => ({ ...member, address: addresses.get(member.datacenter) ?? member.grpc }));
  const isSuspect = view.leader === null || view.hearsOtherHistory === true;
  // A node that was restored by mistake lists the voters of the cluster that it has left.
  for (const { address } of others.filter(({ voter, address }) => isSuspect && voter && !queries.has(address))) {
    queries.set(address, query(address));
  }
  const isMember = (seed: string): boolean =>
    seed === connection.address || others.some(({ address }) => address === seed);
  const isInDoubt = isSuspect || !seeds.every(isMember);
  const nearby = others.filter((member) => member.region === region).map(({ address }) => queries.get(address));
  const waitMs = Math.min(isInDoubt ? DISCOVERY_DOUBT_MS : DISCOVERY_NEARBY_MS, timeoutMs * DISCOVERY_WAIT_SHARE);
  await within(clock, waitMs, Promise.allSettled(isInDoubt ? queries.values() : nearby));
  return responses;
}

/** Undefined: there are several histories, and none has a leader yet. */
function choose(
  responses: readonly Discovery[],
  { addresses, timeoutMs }: DiscoveryOptions,
  isLastAttempt: boolean,
): Discovery | undefined {
  const histories = groupByHistory(responses);
  const led = histories.flatMap((history) => {
    const foreign = histories.filter((other) => other !== history).flatMap((other) => other.responses);
    // A learner still names the leader that it last knew, although that address may have another history now.
    const response = history.responses.find(({ view: { leader, datacenters } }) => {
      const advertised = datacenters.find(({ datacenter }) => datacenter === leader)?.grpc;
      const address = leader === null ? undefined : (addresses.get(leader) ?? advertised);
      return leader !== null && !foreign.some(({ connection }) => connection.address === address);
    });
    return response === undefined ? [] : [{ history, response }];
  });
  if (led.length > 1) {
    const found = describeHistories(led.map(({ history }) => history));
    const text = `cannot tell which cluster is meant: ${found} each have a leader; correct the addresses, or stop the nodes that you do not mean`;
    throw new KvorumError("history_mismatch", text);
  }
  if (led.length === 1 || histories.length <= 1) {
    return led[0]?.response ?? histories[0]?.responses[0] ?? responses[0];
  }
  if (isLastAttempt) {
    const found = describeHistories(histories);
    const text = `cannot tell which cluster is meant: found ${found}, and none had a leader within ${timeoutMs} ms`;
    throw new KvorumError("no_leader", text);
  }
  return undefined;
}

/** Leaves out the nodes that have no history to offer. */
function groupByHistory(responses: readonly Discovery[]): readonly FoundHistory[] {
  const histories: FoundHistory[] = [];
  for (const response of responses) {
    const { history = "" } = response.view;
    const known = histories.find(({ id }) => history !== "" && isSameHistory(id, history));
    if (known !== undefined) {
      known.responses.push(response);
    } else if (history !== "") {
      histories.push({ id: history, responses: [response] });
    }
  }
  return histories;
}

/** "history 0a1b at a (host:1) and history 2c3d at b (host:2), c (host:3)". */
function describeHistories(histories: readonly FoundHistory[]): string {
  const nameOf = ({ view, connection }: Discovery): string => `${view.answeredBy} (${connection.address})`;
  return histories.map(({ id, responses }) => `history ${id} at ${responses.map(nameOf).join(", ")}`).join(" and ");
}

function failureFrom(error: unknown, { seeds, timeoutMs }: Pick<DiscoveryOptions, "seeds" | "timeoutMs">): KvorumError {
  const thrown: readonly unknown[] = error instanceof AggregateError ? error.errors : [error];
  const reasons = thrown.map((reason) => KvorumError.from(reason));
  // A cluster that runs is silent too, if the timeout is shorter than a round trip.
  if (reasons.every(({ code }) => code === "deadline_exceeded")) {
    return new KvorumError(
      "unreachable",
      `no answer within the timeout of ${timeoutMs} ms: tried ${seeds.join(", ")}`,
      {
        remedy: "raise the timeout, or check the address and look for a fault in kvorum status",
        cause: reasons[0],
      },
    );
  }
  const lines = reasons.map(({ message }, i) => `${seeds[i]} (${message})`);
  return (
    reasons.find(({ code }) => code === "invalid_argument" || code === "unauthenticated") ??
    new KvorumError("unreachable", `no cluster found: tried ${lines.join(", ")}`, { cause: reasons[0] })
  );
}
