// openSubmitter(): the remote client of a cluster, without the Kv API on top of it.

import { randomFillSync } from "node:crypto";
import { bytesToHex, type ClientId, parseClientId } from "@kvorum/base";
import { TIMEOUT_MS_DEFAULT } from "@kvorum/kv";
import type { KvConnection } from "@kvorum/protocol";
import type { ClientAccess } from "@kvorum/protocol/client";
import { environment, onAbort } from "@kvorum/runtime";
import { assertTimeout, clientRegionFrom } from "./options.ts";
import { SYSTEM_CLOCK } from "./remote/client-clock.ts";
import type { Connect, DiscoveryOptions } from "./remote/discovery.ts";
import { RemoteSubmitter } from "./remote/remote-submitter.ts";
import { DatacenterRouter } from "./remote/router.ts";
import type { Submitter } from "./submitter.ts";
import { type ClusterTarget, parseAddresses } from "./target.ts";

const CLIENT_ID_BYTES = 16;

export interface OpenSubmitterOptions extends ClientAccess {
  /** The client's region in the link matrix. Default: colocated with the datacenter it connects to. */
  readonly region?: string | undefined;
  /**
   * Connects only to the datacenters that the target names as DATACENTER=host:port, which forward requests. Default:
   * false.
   */
  readonly isConfined?: boolean;
  /** Timeout of opening, in ms. Default: 5000. */
  readonly timeoutMs?: number | undefined;
}

/**
 * For programs that handle encoded keys and values, such as export and import. Others use openKv(). Unlike that, it fails at once
 * if every address refuses the connection.
 * @param target cluster addresses, as for openKv
 * @throws TypeError — invalid target or option
 * @throws KvorumError unreachable — no address responded in time, or no datacenter can serve; the message lists each
 * reason
 */
export async function openSubmitter(
  target: string | readonly string[],
  { region, timeoutMs = TIMEOUT_MS_DEFAULT, ...access }: OpenSubmitterOptions = {},
): Promise<Submitter> {
  assertTimeout(timeoutMs);
  return await openCluster(parseAddresses(target), {
    clientRegion: clientRegionFrom(region),
    timeoutMs,
    ...access,
  });
}

interface OpenClusterOptions
  extends Omit<OpenSubmitterOptions, "region" | "timeoutMs">,
    Pick<DiscoveryOptions, "clientRegion" | "infersRegion" | "timeoutMs" | "leftMs"> {
  /** Ends the attempt. */
  readonly signal?: AbortSignal;
}

/** One attempt. @throws KvorumError unreachable — as openSubmitter */
export async function openCluster(
  { seeds, addresses, wantsTls }: ClusterTarget,
  { accessToken, tls, isConfined = false, signal, ...discovery }: OpenClusterOptions,
): Promise<Submitter> {
  // Loaded on first use: Node's TLS and HTTP/2 modules are slow to load, and a local store needs neither.
  const { completeAccess, connectKv } = await import("@kvorum/protocol/client");
  const access = completeAccess({ accessToken, tls: tls ?? (wantsTls ? {} : undefined) }, environment);
  const unsubscribes: (() => void)[] = [];
  let whileOpening = signal;
  const connect: Connect = (options) => {
    const connection = connectKv(options, access);
    if (whileOpening !== undefined) {
      unsubscribes.push(onAbort(whileOpening, () => connection.close()));
    }
    return isConfined ? confined(connection, addresses) : connection;
  };
  const clientId = createClientId();
  try {
    const router = await DatacenterRouter.open({
      ...discovery,
      seeds,
      addresses,
      clientId,
      connect,
      clock: SYSTEM_CLOCK,
    });
    return new RemoteSubmitter({ clientId, router, clock: SYSTEM_CLOCK, random: Math.random });
  } finally {
    whileOpening = undefined;
    for (const unsubscribe of unsubscribes) {
      unsubscribe();
    }
  }
}

function confined(connection: KvConnection, named: ClusterTarget["addresses"]): KvConnection {
  return {
    ...connection,
    discover: async (timeoutMs) => {
      const view = await connection.discover(timeoutMs);
      return { ...view, datacenters: view.datacenters.filter(({ datacenter }) => named.has(datacenter)) };
    },
  };
}

/** Not from randomBytes, which a seeded run replaces: a cluster would take the commits of a repeated id for retries. */
function createClientId(): ClientId {
  return parseClientId(bytesToHex(randomFillSync(new Uint8Array(CLIENT_ID_BYTES))));
}
