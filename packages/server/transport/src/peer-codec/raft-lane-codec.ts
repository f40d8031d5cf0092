// The layouts of raft lane messages. A Raft message begins with its code, the epoch and the term.
import type { ByteReader, ByteWriter, DatacenterId, Epoch, InstantMs } from "@kvorum/base";
import { decodeConfiguration, encodeConfiguration, type RaftMessage } from "@kvorum/raft";
import type { AgeEcho, CommitReport, RaftLaneMessage } from "@kvorum/replica";
import { bytes, entries, epoch, flag, float, index, instant, instants, oneOf, term, varint } from "./fields.ts";
import { record, storedAs, type Union, union, variant } from "./layout.ts";

/** The two ends of a connection: the sender and receiver of every Raft message on it. */
export interface Ends {
  readonly from: DatacenterId;
  readonly to: DatacenterId;
}

type OnWire<Message> = Message extends unknown ? Omit<Message, keyof Ends> & { readonly epoch: Epoch } : never;

/** A commit report, then a Raft message. */
const WITH_COMMITS = 13;
/** A follower's timestamp or the leader's echo, then the rest of the message. */
const WITH_TIMESTAMP = 14;
const WITH_AGE = 15;

const commitReport = record({ firstIndex: index, commitAtMs: instants, commitIndex: index, asOfMs: instant });
const ageEcho = record({ echoMs: instant, completeAgeMs: float });
const head = { epoch, term };
const logEnd = { lastIndex: index, lastTerm: term };
const rejection = { rejectedIndex: index, hintIndex: index, hintTerm: term };
const recovery = {
  isBlank: flag,
  hasEpochCommit: flag,
  isNewVoter: flag,
  ...logEnd,
  role: oneOf("role", ["follower", "pre_candidate", "candidate", "leader"]),
  commitIndex: index,
  configurationIndex: index,
  configuration: storedAs(bytes, encodeConfiguration, (it) => decodeConfiguration(it)),
};

const consensus: Union<OnWire<RaftMessage>> = union("raft message", [
  variant(1, { kind: "vote_request" }, { ...head, preVote: flag, isTransfer: flag, ...logEnd }),
  variant(2, { kind: "vote_response" }, { ...head, preVote: flag, granted: flag }),
  variant(3, { kind: "append" }, { ...head, prevIndex: index, prevTerm: term, commitIndex: index, entries }),
  variant(4, { kind: "append_response", ok: true }, { ...head, matchIndex: index }),
  variant(5, { kind: "append_response", ok: false }, { ...head, ...rejection }),
  variant(6, { kind: "heartbeat" }, { ...head, commitIndex: index, round: varint }),
  variant(7, { kind: "heartbeat_response", isLeaving: false }, { ...head, round: varint }),
  variant(8, { kind: "snapshot_notice" }, { ...head, index, indexTerm: term }),
  variant(9, { kind: "timeout_now" }, head),
  variant(10, { kind: "recovery_request" }, head),
  variant(11, { kind: "recovery_response" }, { ...head, ...recovery }),
  variant(12, { kind: "heartbeat_response", isLeaving: true }, { ...head, round: varint }),
]);

export function writeRaftMessage(writer: ByteWriter, sent: RaftLaneMessage): void {
  if (sent.askedAtMs !== undefined) {
    writer.uint8(WITH_TIMESTAMP);
    instant.write(writer, sent.askedAtMs);
  }
  if (sent.age !== undefined) {
    writer.uint8(WITH_AGE);
    ageEcho.write(writer, sent.age);
  }
  if (sent.commits !== undefined) {
    writer.uint8(WITH_COMMITS);
    commitReport.write(writer, sent.commits);
  }
  consensus.write(writer, { epoch: sent.epoch, ...sent.message });
}

/** @throws KvorumError data_corrupt — malformed */
export function readRaftMessage(reader: ByteReader, { from, to }: Ends): RaftLaneMessage {
  let code = reader.uint8();
  const parts: { askedAtMs?: InstantMs; age?: AgeEcho; commits?: CommitReport } = {};
  if (code === WITH_TIMESTAMP) {
    parts.askedAtMs = instant.read(reader);
    code = reader.uint8();
  }
  if (code === WITH_AGE) {
    parts.age = ageEcho.read(reader);
    code = reader.uint8();
  }
  if (code === WITH_COMMITS) {
    parts.commits = commitReport.read(reader);
    code = reader.uint8();
  }
  const { epoch, ...fields } = consensus.readAfter(reader, code);
  return { kind: "raft", epoch, message: { from, to, ...fields }, ...parts };
}
