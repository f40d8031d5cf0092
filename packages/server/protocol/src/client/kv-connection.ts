// A client's connection to the Kv service of one node.
import { parseDatacenterId, parseRegion } from "@kvorum/base";
import { versionstampFromBytes } from "@kvorum/keyspace";
import { realTime } from "@kvorum/runtime";
import type { ClusterView, DatacenterAddress, KvConnection, KvConnectionOptions, Pong } from "../connections.ts";
import { MessageFields } from "../protobuf-reader.ts";
import type { ClientAccess } from "./client-access.ts";
import { KvChannel } from "./kv-channel.ts";
import { SessionCalls } from "./session-calls.ts";

/** Connects lazily. @throws KvorumError invalid_argument — a certificate or key that cannot be used */
export function connectKv(options: KvConnectionOptions, access: ClientAccess = {}): KvConnection {
  const channel = new KvChannel(options, access);
  return {
    address: options.address,
    openSession: (events, history) => new SessionCalls(channel, events, history),
    discover: async (timeoutMs) =>
      decodeDiscoverResponse(new MessageFields(await channel.request("Discover", timeoutMs))),
    ping: async (timeoutMs) => {
      const startedAtMs = realTime.nowMs();
      const fields = new MessageFields(await channel.request("Ping", timeoutMs));
      return { ...decodePingResponse(fields), rttMs: realTime.nowMs() - startedAtMs };
    },
    onceConnected: (callback) => channel.onceConnected(callback),
    disconnect: () => channel.disconnect(),
    close: () => channel.close(),
  };
}

// The field numbers are those of kv.proto.

function decodeDiscoverResponse(fields: MessageFields): ClusterView {
  return {
    cluster: fields.string(1),
    primaryRegion: parseRegion(fields.string(2)),
    leader: parseLeader(fields.string(3)),
    datacenters: fields.messages(4).map(decodeDatacenterInfo),
    answeredBy: parseDatacenterId(fields.string(5)),
    history: fields.string(6),
    ...parseApplied(fields.bytes(9)),
    hearsOtherHistory: fields.bool(7),
    emulatesWan: fields.bool(8),
  };
}

function decodeDatacenterInfo(fields: MessageFields): DatacenterAddress {
  return {
    datacenter: parseDatacenterId(fields.string(1)),
    region: parseRegion(fields.string(2)),
    grpc: fields.string(3),
    http: fields.string(4),
    voter: fields.bool(5),
  };
}

function decodePingResponse(fields: MessageFields): Omit<Pong, "rttMs"> {
  return {
    datacenter: parseDatacenterId(fields.string(1)),
    ready: fields.bool(2),
    history: fields.string(4),
    ...parseApplied(fields.bytes(5)),
    leader: parseLeader(fields.string(3)),
  };
}

function parseApplied(bytes: Buffer | undefined): Pick<Pong, "applied"> {
  return bytes === undefined ? {} : { applied: versionstampFromBytes(Uint8Array.from(bytes)) };
}

function parseLeader(name: string): Pong["leader"] {
  return name === "" ? null : parseDatacenterId(name);
}
