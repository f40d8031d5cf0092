// A replica's applied position. Stored in the data's transaction, so that each entry is applied exactly once across
// crashes.

import {
  ByteReader,
  ByteWriter,
  createEpoch,
  createLogIndex,
  createTerm,
  createWallMs,
  type Epoch,
  type LogIndex,
  type Term,
  times,
  type WallMs,
} from "@kvorum/base";
import { originOfConfiguration } from "@kvorum/raft";
import { appendUint48, readUint48 } from "../codec/uint48.ts";
import type { AppliedPosition } from "../operations/command.ts";
import type { CommittedEntry } from "../operations/entry.ts";
import type { StateReader, StateWriter } from "./state-access.ts";

export interface AppliedState {
  readonly position: AppliedPosition;
  /** Term of the last applied entry. */
  readonly term: Term;
  /** Leader time of the last applied entry. */
  readonly leaderTimeMs: WallMs;
  /** Rolling digest, unsigned 32 bits (digest.ts). */
  readonly digest: number;
}

/** Cluster metadata from the applied entries. Changes rarely, and is included in snapshots. */
export interface ClusterState {
  /** Where each epoch began, ascending; the first is epoch 0 from index 1. */
  readonly lineage: readonly { readonly epoch: Epoch; readonly startIndex: LogIndex }[];
  /** Payload of the last configuration entry; null before the first. */
  readonly configuration: Uint8Array | null;
  /** The cluster version of the last commands. */
  readonly version: number;
  /** When this history began: the time of the cluster's first commands, or of its restore. Null: not yet, or not recorded. */
  readonly startedAtMs: WallMs | null;
  /** Null before the first entry, in an embedded store that was never restored, and in data of release 0.3.0 or earlier. */
  readonly origin: HistoryOrigin | null;
}

/** The identity of a history: of a cluster since it was created, or since it was restored. */
export interface HistoryOrigin {
  readonly id: string;
  /** The parent first, then its parent. Empty unless the history began with a restore. */
  readonly ancestors: readonly HistoryAncestor[];
}

/** A history from which another was restored, and the fork point: the last position taken from it. */
export interface HistoryAncestor {
  readonly history: string;
  readonly epoch: number;
  readonly index: number;
}

const STATE_VERSION = 2;
const CLUSTER_VERSION = 1;
const APPLIED_KEY = new TextEncoder().encode("applied");
const CLUSTER_KEY = new TextEncoder().encode("cluster");
/** u8 version · f64 start, 0: none. A row of its own, which earlier releases ignore. */
const HISTORY_KEY = new TextEncoder().encode("history");
/** u8 version · id · varint count · per ancestor its id, u16 epoch and u48 index. Earlier releases ignore this row too. */
const ORIGIN_KEY = new TextEncoder().encode("origin");
const ORIGIN_VERSION = 1;
const LINEAGE_ROW_BYTES = 8;

/** The position of a store before the first entry is applied. */
const NOTHING_APPLIED: AppliedState = {
  position: { epoch: createEpoch(0), index: createLogIndex(0) },
  term: createTerm(0),
  leaderTimeMs: createWallMs(0),
  digest: 0,
};
const FIRST_CLUSTER_STATE: ClusterState = {
  lineage: [{ epoch: createEpoch(0), startIndex: createLogIndex(1) }],
  configuration: null,
  version: 1,
  startedAtMs: null,
  origin: null,
};

/** @throws KvorumError data_corrupt — a record that writeAppliedState did not write, or an unknown version */
export function readAppliedState(reader: Pick<StateReader, "get">): AppliedState {
  const bytes = reader.get("meta", APPLIED_KEY);
  return bytes === undefined ? NOTHING_APPLIED : decodeAppliedState(bytes);
}

export function writeAppliedState(writer: Pick<StateWriter, "put">, state: AppliedState): void {
  const bytes = new ByteWriter();
  bytes.uint8(STATE_VERSION);
  bytes.uint16(state.position.epoch);
  appendUint48(bytes, state.position.index);
  appendUint48(bytes, state.term);
  bytes.float64(state.leaderTimeMs);
  bytes.uint32(state.digest);
  writer.put("meta", APPLIED_KEY, bytes.take());
}

/** @throws KvorumError data_corrupt — a record that writeClusterState did not write, or an unknown version */
export function readClusterState(reader: Pick<StateReader, "get">): ClusterState {
  const bytes = reader.get("meta", CLUSTER_KEY);
  const history = reader.get("meta", HISTORY_KEY);
  const origin = reader.get("meta", ORIGIN_KEY);
  return bytes === undefined && history === undefined
    ? FIRST_CLUSTER_STATE
    : {
        ...FIRST_CLUSTER_STATE,
        ...(bytes && decodeClusterState(bytes)),
        ...(history && decodeHistory(history)),
        ...(origin && { origin: decodeOrigin(origin) }),
      };
}

export function writeClusterState(writer: Pick<StateWriter, "put">, state: ClusterState): void {
  const bytes = new ByteWriter();
  bytes.uint8(CLUSTER_VERSION);
  bytes.uint16(state.lineage.length);
  for (const { epoch, startIndex } of state.lineage) {
    bytes.uint16(epoch);
    appendUint48(bytes, startIndex);
  }
  bytes.uint8(state.configuration === null ? 0 : 1);
  bytes.raw(state.configuration ?? new Uint8Array(0));
  writer.put("meta", CLUSTER_KEY, bytes.take());
  bytes.uint8(state.version);
  bytes.float64(state.startedAtMs ?? 0);
  writer.put("meta", HISTORY_KEY, bytes.take());
  if (state.origin !== null) {
    writer.put("meta", ORIGIN_KEY, encodeOrigin(state.origin));
  }
}

/** The result is a row of the state, and a part of a new cluster's first entry. */
export function encodeOrigin({ id, ancestors }: HistoryOrigin): Uint8Array {
  const bytes = new ByteWriter();
  bytes.uint8(ORIGIN_VERSION);
  bytes.string(id);
  bytes.varint(ancestors.length);
  for (const { history, epoch, index } of ancestors) {
    bytes.string(history);
    bytes.uint16(epoch);
    appendUint48(bytes, index);
  }
  return bytes.take();
}

/**
 * The identity that a cluster's first entry gives it, in a configuration or as the payload of a no-op; null for other entries.
 * @throws KvorumError data_corrupt
 */
export function findOriginIn({ kind, payload }: Pick<CommittedEntry, "kind" | "payload">): HistoryOrigin | null {
  const origin = kind === "configuration" ? originOfConfiguration(payload) : payload;
  return kind !== "commands" && origin.length > 0 ? decodeOrigin(origin) : null;
}

function decodeOrigin(bytes: Uint8Array): HistoryOrigin {
  const reader = new ByteReader(bytes, { what: "origin of the history", code: "data_corrupt" });
  expectVersion(reader, ORIGIN_VERSION);
  const id = reader.string();
  const ancestors = times(reader.count(LINEAGE_ROW_BYTES), () => ({
    history: reader.string(),
    epoch: reader.uint16(),
    index: readUint48(reader),
  }));
  reader.end();
  return { id, ancestors };
}

function decodeAppliedState(bytes: Uint8Array): AppliedState {
  const reader = new ByteReader(bytes, { what: "applied position", code: "data_corrupt" });
  expectVersion(reader, STATE_VERSION);
  const state: AppliedState = {
    position: { epoch: createEpoch(reader.uint16()), index: createLogIndex(readUint48(reader)) },
    term: createTerm(readUint48(reader)),
    leaderTimeMs: createWallMs(reader.float64()),
    digest: reader.uint32(),
  };
  reader.end();
  return state;
}

function decodeHistory(bytes: Uint8Array): Pick<ClusterState, "version" | "startedAtMs"> {
  const reader = new ByteReader(bytes, { what: "history", code: "data_corrupt" });
  const version = reader.uint8();
  const startedAtMs = reader.float64();
  reader.end();
  return { version, startedAtMs: startedAtMs === 0 ? null : createWallMs(startedAtMs) };
}

function decodeClusterState(bytes: Uint8Array): Pick<ClusterState, "lineage" | "configuration"> {
  const reader = new ByteReader(bytes, { what: "cluster state", code: "data_corrupt" });
  expectVersion(reader, CLUSTER_VERSION);
  const rows = reader.uint16();
  if (rows * LINEAGE_ROW_BYTES > reader.remaining) {
    reader.fail(`${rows} epochs announced, ${reader.remaining} bytes left`);
  }
  const lineage = times(rows, () => ({
    epoch: createEpoch(reader.uint16()),
    startIndex: createLogIndex(readUint48(reader)),
  }));
  const hasConfiguration = reader.uint8() === 1;
  const configuration = reader.raw(reader.remaining).slice();
  return { lineage, configuration: hasConfiguration ? configuration : null };
}

function expectVersion(reader: ByteReader, expected: number): void {
  const version = reader.uint8();
  if (version !== expected) {
    reader.fail(`version ${version}, known is ${expected}`);
  }
}
