// What a node knows about the history of its data. It tells its peers the same record that it keeps on disk.
//
// Bytes: u8 version · u8 stage · summary · root id · f64 start · unconfirmed members · u8 is stopped, then a datacenter and a summary.
// Since release 0.5.0 these follow: u16 epoch · members · u8 is removed, then a datacenter, u16 epoch and f64 index.
// Peers also get a report of the running process (process-report.ts).
import { ByteReader, ByteWriter, type DatacenterId, parseDatacenterId, times } from "@kvorum/base";
import { type ProcessReport, readProcessReport, writeProcessReport } from "./process-report.ts";

/** What an operator needs to tell two histories apart, as of one node's state. */
export interface HistorySummary {
  readonly id: string;
  /** The last applied index; 0 if unknown. */
  readonly lastIndex: number;
  /** The leader time of the last applied write; 0 if there is none, or it is unknown. */
  readonly lastCommitAtMs: number;
  readonly sizeBytes: number;
}

/** A history other than this node's, and the name under which its node called or answered. */
export interface OtherHistory extends HistorySummary {
  readonly datacenter: DatacenterId;
}

/** What a node of the same history has reported: the cluster continues without this node. */
export interface Removal {
  /** The node that reported it. */
  readonly datacenter: DatacenterId;
  /** The position that the reporter had applied. */
  readonly epoch: number;
  readonly index: number;
}

const STAGES = ["proposed", "joined", "committed"] as const;

export interface History extends HistorySummary {
  /**
   * `proposed`: the id is in the node's first entry, which another leader may still replace. `joined`: the node took the id from a
   * peer, and has applied nothing yet. `committed`: the node has applied entries of this history.
   */
  readonly stage: (typeof STAGES)[number];
  /** The id of its oldest known ancestor, or its own. */
  readonly rootId: string;
  /** When the history began; 0 if unknown. */
  readonly startedAtMs: number;
  /** The members towards which the history is provisional: none of its nodes has heard from them since it was bootstrapped. */
  readonly unconfirmed: readonly DatacenterId[];
  /** The existing history that one of those members turned out to have. */
  readonly stoppedBy: OtherHistory | null;
  /** The epoch of the entry at `lastIndex`; 0 if unknown. */
  readonly epoch: number;
  /** The voters and learners as of `lastIndex`; empty if unknown. */
  readonly members: readonly DatacenterId[];
  readonly removal: Removal | null;
  /** Absent on disk, before the replica runs, and from release 0.5.0 or earlier. */
  readonly report?: ProcessReport;
}

const HISTORY_VERSION = 1;
/** Also stands for the fields that the record of release 0.4.0 lacks. */
const UNKNOWN_MEMBERSHIP = { epoch: 0, members: [], removal: null };

/** A history of which only the id is known. */
export function createHistory(id: string, stage: History["stage"]): History {
  const summary = { id, lastIndex: 0, lastCommitAtMs: 0, sizeBytes: 0 };
  return { ...summary, ...UNKNOWN_MEMBERSHIP, stage, rootId: id, startedAtMs: 0, unconfirmed: [], stoppedBy: null };
}

export function summaryOf({ id, lastIndex, lastCommitAtMs, sizeBytes }: HistorySummary): HistorySummary {
  return { id, lastIndex, lastCommitAtMs, sizeBytes };
}

/** Completes a sentence that starts with the removed node's name. */
export function describeRemoval({
  datacenter,
  epoch,
}: {
  readonly datacenter: string;
  readonly epoch: number;
}): string {
  return `has stopped serving: ${datacenter} reports that the cluster continues without it, in epoch ${epoch}`;
}

export function encodeHistory(history: History): Uint8Array {
  const { stage, rootId, startedAtMs, unconfirmed, stoppedBy, epoch, members, removal } = history;
  const writer = new ByteWriter();
  writer.uint8(HISTORY_VERSION);
  writer.uint8(STAGES.indexOf(stage));
  writeSummary(writer, history);
  writer.string(rootId);
  writer.float64(startedAtMs);
  writeNames(writer, unconfirmed);
  writer.uint8(stoppedBy === null ? 0 : 1);
  if (stoppedBy !== null) {
    writer.string(stoppedBy.datacenter);
    writeSummary(writer, stoppedBy);
  }
  writer.uint16(epoch);
  writeNames(writer, members);
  writer.uint8(removal === null ? 0 : 1);
  if (removal !== null) {
    writer.string(removal.datacenter);
    writer.uint16(removal.epoch);
    writer.float64(removal.index);
  }
  if (history.report !== undefined) {
    writeProcessReport(writer, history.report);
  }
  return writer.take();
}

/** Ignores trailing bytes, so that a later release can add fields. @throws KvorumError data_corrupt, invalid_argument */
export function decodeHistory(bytes: Uint8Array): History {
  const reader = new ByteReader(bytes, { what: "history record", code: "data_corrupt" });
  const version = reader.uint8();
  if (version !== HISTORY_VERSION) {
    reader.fail(`version ${version}, known is ${HISTORY_VERSION}`);
  }
  return {
    stage: STAGES[reader.uint8()] ?? reader.fail("an unknown stage"),
    ...readSummary(reader),
    rootId: reader.string(),
    startedAtMs: reader.float64(),
    unconfirmed: readNames(reader),
    stoppedBy: reader.uint8() === 0 ? null : { datacenter: parseDatacenterId(reader.string()), ...readSummary(reader) },
    ...(reader.remaining === 0 ? UNKNOWN_MEMBERSHIP : readMembership(reader)),
    ...(reader.remaining > 0 && { report: readProcessReport(reader) }),
  };
}

function readMembership(reader: ByteReader): Pick<History, "epoch" | "members" | "removal"> {
  return {
    epoch: reader.uint16(),
    members: readNames(reader),
    removal:
      reader.uint8() === 0
        ? null
        : { datacenter: parseDatacenterId(reader.string()), epoch: reader.uint16(), index: reader.float64() },
  };
}

function writeNames(writer: ByteWriter, names: readonly DatacenterId[]): void {
  writer.varint(names.length);
  for (const name of names) {
    writer.string(name);
  }
}

function readNames(reader: ByteReader): readonly DatacenterId[] {
  return times(reader.count(1), () => parseDatacenterId(reader.string()));
}

function writeSummary(writer: ByteWriter, { id, lastIndex, lastCommitAtMs, sizeBytes }: HistorySummary): void {
  writer.string(id);
  writer.float64(lastIndex);
  writer.float64(lastCommitAtMs);
  writer.float64(sizeBytes);
}

function readSummary(reader: ByteReader): HistorySummary {
  return {
    id: reader.string(),
    lastIndex: reader.float64(),
    lastCommitAtMs: reader.float64(),
    sizeBytes: reader.float64(),
  };
}
