// The layouts of raft lane messages. A Raft message begins with its code, the epoch and the term.
import type { ByteReader, ByteWriter, DatacenterId, Epoch } from "@kvorum/base";
import { decodeConfiguration, encodeConfiguration, type RaftMessage } from "@kvorum/raft";
import type { RaftLaneMessage } from "@kvorum/replica";
import { bytes, entries, epoch, flag, index, instant, instants, oneOf, term, varint } from "./fields.ts";
import { record, storedAs, type Union, union, variant } from "./layout.ts";

/** The two ends of a connection: the sender and receiver of every Raft message on it. */
export interface Ends {
  readonly from: DatacenterId;
  readonly to: DatacenterId;
}

type OnWire<Message> = Message extends unknown ? Omit<Message, keyof Ends> & { readonly epoch: Epoch } : never;

const COMMIT_TIMES = 0;
/** Since protocol version 2: a commit report, then a Raft message. */
const WITH_COMMITS = 13;

const commitReport = record({ firstIndex: index, commitAtMs: instants, commitIndex: index, asOfMs: instant });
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
  const commits = sent.kind === "raft" ? sent.commits : sent;
  if (commits !== undefined) {
    writer.uint8(sent.kind === "raft" ? WITH_COMMITS : COMMIT_TIMES);
    commitReport.write(writer, commits);
  }
  if (sent.kind === "raft") {
    consensus.write(writer, { epoch: sent.epoch, ...sent.message });
  }
}

/** @throws KvorumError data_corrupt — malformed */
export function readRaftMessage(reader: ByteReader, { from, to }: Ends): RaftLaneMessage {
  const first = reader.uint8();
  if (first === COMMIT_TIMES) {
    return { kind: "commit_times", ...commitReport.read(reader) };
  }
  const commits = first === WITH_COMMITS ? commitReport.read(reader) : null;
  const { epoch, ...fields } = consensus.readAfter(reader, commits === null ? first : reader.uint8());
  const message = { from, to, ...fields };
  return commits === null ? { kind: "raft", epoch, message } : { kind: "raft", epoch, message, commits };
}
