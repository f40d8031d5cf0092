// Rebuilds the state at a point of an archive: installs a base, and applies the log after it with the production state machine.
import { KvorumError, mustExist } from "@kvorum/base";
import { POSITION_MAX } from "@kvorum/keyspace";
import { clusterVersionOf, createStateMachine, decodePayload, encodePayload, type StateMachine } from "@kvorum/kv";
import { createEntry, type Entry } from "@kvorum/raft";
import type { StateStore } from "@kvorum/replica";
import { ARCHIVE_LOOKAHEAD_BYTES_MAX, ARCHIVE_REQUESTS_IN_FLIGHT } from "../limits.ts";
import type { ObjectStore } from "../stores/object-store.ts";
import { type Point, readSegment, type SegmentContents, timeOf } from "./archive-format.ts";
import { readBase } from "./base.ts";
import type { Piece } from "./catalog.ts";
import { type Found, versionstampOf } from "./target.ts";

export interface Replayed extends Point {
  readonly versionstamp: string;
  /** False: the archive has no digest at or shortly after the point. Every entry has still passed its checksum. */
  readonly isDigestVerified: boolean;
}

type Part = SegmentContents & { readonly name: string };

/** Thrown to abort a transaction. */
const ROLLBACK = new Error("the transaction was only a check");

/** @throws KvorumError data_corrupt — a missing or damaged object, or a digest that differs from the cluster's */
export async function replay(
  store: ObjectStore,
  { range, index, position }: Found,
  state: StateStore,
  signal: AbortSignal,
): Promise<Replayed> {
  const wholeIndex = position === POSITION_MAX ? index : index - 1;
  const base = mustExist(
    range.bases.findLast((one) => one.index <= wholeIndex),
    "a base before the target",
  );
  const install = await state.beginInstall();
  try {
    for await (const { rows } of readBase(store, base)) {
      signal.throwIfAborted();
      install.put(rows);
    }
    await install.finish();
  } finally {
    await install.abort();
  }
  const machine = state.read(createStateMachine);
  const apply = (entries: readonly Entry[]): void =>
    state.transact((writer) => machine.stage(writer, entries)).commit();
  /** The entries after `wholeIndex`. */
  const ahead: Entry[] = [];
  let aheadBytes = 0;
  let isDigestVerified = base.index === index;
  for await (const part of isDigestVerified ? [] : readParts(store, range.pieces, base.index)) {
    signal.throwIfAborted();
    apply(part.entries.filter((entry) => entry.index <= wholeIndex));
    for (const entry of part.entries.filter((one) => one.index > wholeIndex)) {
      ahead.push(entry);
      aheadBytes += entry.frame.length;
    }
    if (part.digest !== "") {
      assertDigest(digestAfter(state, machine, ahead), part);
      isDigestVerified = machine.applied.index + ahead.length >= index;
    }
    if (isDigestVerified || aheadBytes > ARCHIVE_LOOKAHEAD_BYTES_MAX) {
      break;
    }
  }
  if (wholeIndex < index) {
    apply([firstCommandsOf(mustExist(ahead[0], "the target's entry"), position + 1)]);
  }
  const point = { ...machine.applied, atMs: timeOf(machine.lastEntry) };
  return { ...point, versionstamp: versionstampOf(point, position), isDigestVerified };
}

/** The entries after `index`, with several requests in flight. */
async function* readParts(store: ObjectStore, pieces: readonly Piece[], index: number): AsyncGenerator<Part> {
  const read = async ({ segment, first, last }: Piece): Promise<Part> => {
    const { entries, digest } = await readSegment(store, segment);
    const wanted = entries.filter((entry) => entry.index > index && first <= entry.index && entry.index <= last);
    return { name: segment.name, entries: wanted, digest: last === segment.last ? digest : "" };
  };
  const inFlight: Promise<Part>[] = [];
  for (const piece of pieces.filter(({ last }) => last > index)) {
    const part = read(piece);
    part.catch(() => undefined); // thrown below, unless the replay ends before it
    inFlight.push(part);
    yield* inFlight.splice(0, inFlight.length < ARCHIVE_REQUESTS_IN_FLIGHT ? 0 : 1);
  }
  yield* inFlight;
}

/** A digest is recorded only at the end of a segment, so the entries up to there are applied and rolled back. */
function digestAfter(state: StateStore, machine: StateMachine, entries: readonly Entry[]): string {
  let { digest } = machine;
  try {
    state.transact((writer) => {
      digest = machine.stage(writer, entries).entries.at(-1)?.digest ?? digest;
      if (entries.length > 0) {
        throw ROLLBACK;
      }
    });
  } catch (error) {
    if (error !== ROLLBACK) {
      throw error;
    }
  }
  return digest;
}

function assertDigest(found: string, { name, digest }: Part): void {
  if (found !== digest) {
    throw new KvorumError(
      "data_corrupt",
      `the state after ${name} has the digest ${found}, and the cluster's had ${digest}`,
      {
        remedy: "restore with the release that the cluster ran, or to an earlier point",
      },
    );
  }
}

/** Commits that arrive together share an entry. */
function firstCommandsOf(entry: Entry, count: number): Entry {
  const { kind, payload } = entry;
  return kind === "commands"
    ? createEntry({
        ...entry,
        payload: encodePayload(decodePayload(payload).slice(0, count), clusterVersionOf(payload)),
      })
    : entry;
}
