// Encodes region lease, epoch claim and heartbeat messages: u8 kind (20 and up), then the fields in the order written
// here. They share the raft lane with consensus messages, whose kinds are below 20, so the first byte selects the
// codec.
import { type ByteReader, type ByteWriter, createWallMs, parseDatacenterId, times } from "@kvorum/base";
import type { Announcement, ControlMessage, PeerHeartbeat } from "@kvorum/replica";
import {
  readBoolean,
  readDigest,
  readEpoch,
  readIndex,
  readLineage,
  type Writers,
  writeBoolean,
  writeDigest,
  writeLineage,
} from "./fields.ts";

/** The lowest kind of a control message. */
export const CONTROL_KIND_FIRST = 20;

const LEASE_REQUEST = CONTROL_KIND_FIRST;
const LEASE_GRANT = 21;
const EPOCH_CLAIM = 22;
const EPOCH_PROMISE = 23;
const EPOCH_REFUSED = 24;
const EPOCH_NOTICE = 25;
/** A heartbeat that has only a digest. */
const DIGEST = 26;
/** Since protocol version 2. */
const HEARTBEAT = 27;
/** A heartbeat with `acceptsBatches`, since protocol version 3. */
const BATCHING_HEARTBEAT = 28;

/** Defaults for the fields that protocol version 1 lacks. */
export const EMPTY_HEARTBEAT: PeerHeartbeat = {
  kind: "heartbeat",
  digest: null,
  announcement: null,
  isDiskFull: false,
  acceptsDeletes: false,
  acceptsBatches: false,
  wallAtMs: null,
};

export const controlWriters: Writers<ControlMessage> = {
  lease_request(writer, { epoch, requestId, durationMs }) {
    writeHead(writer, LEASE_REQUEST, epoch, requestId);
    writer.float64(durationMs);
  },
  lease_grant(writer, { epoch, requestId }) {
    writeHead(writer, LEASE_GRANT, epoch, requestId);
  },
  epoch_claim(writer, { epoch, claimId }) {
    writeHead(writer, EPOCH_CLAIM, epoch, claimId);
  },
  epoch_promise(writer, { epoch, claimId, logEpoch, lastIndex, leaseRemainingMs }) {
    writeHead(writer, EPOCH_PROMISE, epoch, claimId);
    writer.varint(logEpoch);
    writer.varint(lastIndex);
    writer.float64(leaseRemainingMs);
  },
  epoch_refused(writer, { epoch, claimId, promised, lastIndex }) {
    writeHead(writer, EPOCH_REFUSED, epoch, claimId);
    writer.varint(promised);
    writer.varint(lastIndex);
  },
  epoch_notice(writer, announcement) {
    writer.uint8(EPOCH_NOTICE);
    writeAnnouncement(writer, announcement);
  },
  heartbeat(writer, { digest, announcement, isDiskFull, acceptsDeletes, acceptsBatches, wallAtMs }) {
    const hasFlags = isDiskFull || acceptsDeletes || acceptsBatches;
    if (digest !== null && announcement === null && !hasFlags && wallAtMs === null) {
      writer.uint8(DIGEST);
    } else {
      writer.uint8(acceptsBatches ? BATCHING_HEARTBEAT : HEARTBEAT);
      writeBoolean(writer, isDiskFull);
      writeBoolean(writer, acceptsDeletes);
      writeBoolean(writer, wallAtMs !== null);
      if (wallAtMs !== null) {
        writer.float64(wallAtMs);
      }
      writeBoolean(writer, announcement !== null);
      if (announcement !== null) {
        writeAnnouncement(writer, announcement);
      }
      writeBoolean(writer, digest !== null);
    }
    if (digest !== null) {
      writer.varint(digest.epoch);
      writeDigest(writer, digest.statement);
    }
  },
};

/** @throws KvorumError data_corrupt — malformed */
export function readControlMessage(reader: ByteReader): ControlMessage {
  const kind = reader.uint8();
  switch (kind) {
    case LEASE_REQUEST:
      return { kind: "lease_request", ...readLeaseHead(reader), durationMs: readDurationMs(reader) };
    case LEASE_GRANT:
      return { kind: "lease_grant", ...readLeaseHead(reader) };
    case EPOCH_CLAIM:
      return { kind: "epoch_claim", ...readClaimHead(reader) };
    case EPOCH_PROMISE:
      return {
        kind: "epoch_promise",
        ...readClaimHead(reader),
        logEpoch: readEpoch(reader),
        lastIndex: readIndex(reader),
        leaseRemainingMs: readDurationMs(reader),
      };
    case EPOCH_REFUSED:
      return {
        kind: "epoch_refused",
        ...readClaimHead(reader),
        promised: readEpoch(reader),
        lastIndex: readIndex(reader),
      };
    case EPOCH_NOTICE:
      return { kind: "epoch_notice", ...readAnnouncement(reader) };
    case DIGEST:
      return { ...EMPTY_HEARTBEAT, digest: readEpochDigest(reader) };
    case HEARTBEAT:
    case BATCHING_HEARTBEAT:
      return {
        kind: "heartbeat",
        acceptsBatches: kind === BATCHING_HEARTBEAT,
        isDiskFull: readBoolean(reader),
        acceptsDeletes: readBoolean(reader),
        wallAtMs: readBoolean(reader) ? createWallMs(readDurationMs(reader)) : null,
        announcement: readBoolean(reader) ? readAnnouncement(reader) : null,
        digest: readBoolean(reader) ? readEpochDigest(reader) : null,
      };
    default:
      return reader.fail(`control message of unknown kind ${kind}`);
  }
}

function writeHead(writer: ByteWriter, kind: number, epoch: number, id: number): void {
  writer.uint8(kind);
  writer.varint(epoch);
  writer.varint(id);
}

function readLeaseHead(reader: ByteReader): Pick<ControlMessage & { kind: "lease_grant" }, "epoch" | "requestId"> {
  return { epoch: readEpoch(reader), requestId: reader.varint() };
}

function readClaimHead(reader: ByteReader): Pick<ControlMessage & { kind: "epoch_claim" }, "epoch" | "claimId"> {
  return { epoch: readEpoch(reader), claimId: reader.varint() };
}

/** An infinite or NaN duration would never expire when compared with a clock. */
function readDurationMs(reader: ByteReader): number {
  const durationMs = reader.float64();
  return Number.isFinite(durationMs) && durationMs >= 0 ? durationMs : reader.fail(`a duration of ${durationMs} ms`);
}

function readEpochDigest(reader: ByteReader): PeerHeartbeat["digest"] {
  return { epoch: readEpoch(reader), statement: readDigest(reader) };
}

function writeAnnouncement(writer: ByteWriter, { lineage, voters }: Announcement): void {
  writeLineage(writer, lineage);
  writer.varint(voters.length);
  for (const voter of voters) {
    writer.string(voter);
  }
}

function readAnnouncement(reader: ByteReader): Announcement {
  const lineage = readLineage(reader);
  const voters = times(reader.count(1), () => parseDatacenterId(reader.string()));
  return { lineage, voters };
}
