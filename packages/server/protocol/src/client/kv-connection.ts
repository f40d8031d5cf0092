// A client's connection to the Kv service of one node.
import { KvorumError, parseDatacenterId, parseRegion } from "@kvorum/base";
import { realTime } from "@kvorum/runtime";
import type {
  ClusterView,
  DatacenterAddress,
  KvConnection,
  KvConnectionOptions,
  Pong,
  SessionEvents,
  SessionStream,
} from "../connections.ts";
import { sessionFrameCodec } from "../frame-codec.ts";
import { SESSION_FRAME_BYTES } from "../limits.ts";
import { packSessionFrames } from "../operation-codec.ts";
import { decodeOutcomes, type OutcomeItem } from "../outcome-codec.ts";
import { MessageFields } from "../protobuf-reader.ts";
import { callError } from "./call-error.ts";
import type { ClientAccess } from "./client-access.ts";
import { KvChannel } from "./kv-channel.ts";

/** Connects lazily. @throws KvorumError invalid_argument — a certificate or key that cannot be used */
export function connectKv(options: KvConnectionOptions, access: ClientAccess = {}): KvConnection {
  const channel = new KvChannel(options, access);
  return {
    address: options.address,
    openSession: (events, history) => openSessionStream(channel, events, history),
    discover: async (timeoutMs) =>
      decodeDiscoverResponse(new MessageFields(await channel.request("Discover", timeoutMs))),
    ping: async (timeoutMs) => {
      const startedAtMs = realTime.nowMs();
      const fields = new MessageFields(await channel.request("Ping", timeoutMs));
      return { ...decodePingResponse(fields), rttMs: realTime.nowMs() - startedAtMs };
    },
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
    hearsOtherHistory: fields.bool(7),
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
    leader: parseLeader(fields.string(3)),
  };
}

function parseLeader(name: string): Pong["leader"] {
  return name === "" ? null : parseDatacenterId(name);
}

/** The client end of one Session stream: packs operations into frames and dispatches outcomes. */
function openSessionStream(channel: KvChannel, events: SessionEvents, history: string | undefined): SessionStream {
  let ended = false;
  const end = (error: Error | null): void => {
    if (!ended) {
      ended = true;
      events.onEnd(error);
    }
  };
  const call = channel.call(
    "Session",
    {
      onMessage: (message) => {
        const decoded = decode(message);
        if (decoded instanceof KvorumError) {
          end(decoded);
          call.cancel();
        } else if (decoded === "ping") {
          call.write(message);
        } else {
          events.onOutcomes(decoded);
        }
      },
      onEnd: (failure) => end(failure === null ? null : callError(failure, `session at ${channel.address}`)),
    },
    history,
  );
  return {
    send: (operations) => {
      for (const frame of ended ? [] : packSessionFrames(operations, SESSION_FRAME_BYTES)) {
        call.write(sessionFrameCodec.encode(frame));
      }
    },
    close: () => {
      end(null);
      call.cancel();
    },
  };
}

function decode(message: Buffer): readonly OutcomeItem[] | "ping" | KvorumError {
  try {
    const { packed } = sessionFrameCodec.decode(message);
    return packed.length === 0 ? "ping" : decodeOutcomes(packed);
  } catch (error) {
    return KvorumError.from(error);
  }
}
