import {
  addMs,
  createEpoch,
  createInstantMs,
  createLogIndex,
  createTerm,
  createWallMs,
  parseDatacenterId,
} from "@kvorum/base";
import { expect, test } from "vitest";
import {
  PROGRESS_TIMEOUT_MS_MIN,
  SNAPSHOT_BAD_CHUNKS_MAX,
  SNAPSHOT_RETRY_INTERVAL_MS,
  SNAPSHOT_SOURCE_SILENCE_MS_MAX,
  SNAPSHOT_WINDOW_CHUNKS,
} from "../limits.ts";
import type { SnapshotChunk } from "../ports/peer-transport.ts";
import { numberedRows, PlainInstall, PlainState } from "../testing/plain-state.ts";
import { SentMessages } from "../testing/sent-messages.ts";
import { ServedSnapshot } from "./served-snapshot.ts";
import { SnapshotFetch } from "./snapshot-fetch.ts";

const NOW = createInstantMs(1000);
const SOURCE = parseDatacenterId("us-east4-a");
const BASE = { index: createLogIndex(7), term: createTerm(1), epoch: createEpoch(0), leaderTimeMs: createWallMs(1) };
const ROW_BYTES = 100;

/** A started fetch, and the chunks, one row each, that its source would send. */
function fetchOf(rowCount: number) {
  const rows = numberedRows(rowCount, ROW_BYTES);
  const manifest = { snapshotId: 4, base: BASE, rowsTotal: rowCount };
  const served = new ServedSnapshot({ manifest, state: new PlainState(rows).openSnapshot(), chunkBytes: ROW_BYTES });
  const chunks = rows.map((_, i) => served.chunk(i)).filter((chunk): chunk is SnapshotChunk => chunk !== undefined);
  const [sent, install] = [new SentMessages(), new PlainInstall()];
  const fetch = new SnapshotFetch({ source: SOURCE, manifest, install, transport: sent, now: NOW });
  fetch.tick(NOW);
  const pulled = () => sent.takeKind("snapshot_pull").map(({ chunk }) => chunk);
  const deliver = (index: number, now = NOW) => {
    const chunk = chunks[index];
    return chunk === undefined ? fetch.state : fetch.receive(SOURCE, chunk, now);
  };
  return { rows, chunks, install, fetch, pulled, deliver };
}

function upTo(end: number): readonly number[] {
  return Array.from({ length: end }, (_, i) => i);
}

test("SnapshotFetch: two chunks are pulled at first, and more once one has arrived quickly", () => {
  const { pulled, deliver, fetch } = fetchOf(1000);
  expect(pulled()).toEqual([0, 1]);
  deliver(0, addMs(NOW, 1));
  expect(pulled()).toEqual(upTo(SNAPSHOT_WINDOW_CHUNKS - 1).map((i) => i + 2));
  expect(fetch.progress).toEqual({ chunks: 1, rows: 1, rowsTotal: 1000 });
});

test("SnapshotFetch: an arriving chunk proves earlier pulls lost; they are retried at once, and written in order", () => {
  const { rows, pulled, deliver, install } = fetchOf(5);
  deliver(0);
  pulled();
  deliver(3);
  expect(pulled()).toEqual([1, 2]);
  expect(install.rows).toHaveLength(1);
  deliver(2);
  deliver(4);
  expect(deliver(1)).toEqual({ kind: "received", base: BASE });
  expect(install.rows).toEqual(rows);
});

test("SnapshotFetch: on timeout one chunk is retried, and the transfer resumes when the link is back", () => {
  const { pulled, deliver, fetch } = fetchOf(40);
  pulled();
  deliver(0);
  pulled();
  const quiet = addMs(NOW, PROGRESS_TIMEOUT_MS_MIN);
  expect(fetch.wakeAtMs).toBe(quiet);
  fetch.tick(quiet);
  fetch.tick(addMs(quiet, 1));
  expect(pulled()).toEqual([1]);
  fetch.tick(addMs(quiet, SNAPSHOT_RETRY_INTERVAL_MS));
  expect(pulled()).toEqual([1]);
  deliver(1, addMs(quiet, SNAPSHOT_RETRY_INTERVAL_MS));
  expect(pulled()).toEqual(upTo(SNAPSHOT_WINDOW_CHUNKS).map((i) => i + 2));
});

test("SnapshotFetch: an unresponsive source is abandoned", () => {
  const { fetch } = fetchOf(3);
  fetch.tick(addMs(NOW, SNAPSHOT_SOURCE_SILENCE_MS_MAX));
  expect(fetch.state.kind).toBe("receiving");
  expect(fetch.tick(addMs(NOW, SNAPSHOT_SOURCE_SILENCE_MS_MAX + 1))).toEqual({
    kind: "failed",
    reason: "source_silent",
  });
});

test("SnapshotFetch: a corrupt chunk is pulled again and not written; too many of them fail the transfer", () => {
  const { chunks, fetch, pulled, install } = fetchOf(1);
  pulled();
  const [chunk] = chunks;
  if (chunk === undefined) {
    throw new Error("no chunk");
  }
  const damaged = { ...chunk, rows: chunk.rows.map((row) => ({ ...row, value: new Uint8Array(row.value.length) })) };
  damaged.rows[0]?.value.set([77]);
  for (let i = 0; i < SNAPSHOT_BAD_CHUNKS_MAX; i++) {
    expect(fetch.receive(SOURCE, damaged, NOW)).toEqual({ kind: "receiving" });
    expect(pulled()).toEqual([0]);
  }
  expect(install.rows).toEqual([]);
  expect(fetch.receive(SOURCE, damaged, NOW)).toEqual({ kind: "failed", reason: "snapshot_corrupt" });
});

test("SnapshotFetch: intact chunks of different snapshots fail the chained checksum", () => {
  const { chunks, fetch, deliver, install } = fetchOf(3);
  deliver(0);
  const [, second, third] = chunks;
  if (second === undefined || third === undefined) {
    throw new Error("no chunks");
  }
  const swapped = { ...third, chunk: 1, isLast: false };
  expect(fetch.receive(SOURCE, swapped, NOW)).toEqual({ kind: "failed", reason: "snapshot_corrupt" });
  expect(install.rows).toHaveLength(1);
});

test("SnapshotFetch: duplicates, and chunks of another snapshot or source, are ignored", () => {
  const { chunks, fetch, deliver, install, pulled } = fetchOf(3);
  pulled();
  deliver(0);
  deliver(0);
  const [, second] = chunks;
  if (second !== undefined) {
    fetch.receive(SOURCE, { ...second, snapshotId: 5 }, NOW);
    fetch.receive(parseDatacenterId("us-east4-b"), second, NOW);
  }
  fetch.receive(parseDatacenterId("us-east4-b"), { kind: "snapshot_gone", snapshotId: 4 }, NOW);
  expect(install.rows).toHaveLength(1);
  expect(fetch.state).toEqual({ kind: "receiving" });
});

test("SnapshotFetch: a source that closed the snapshot ends the transfer", () => {
  const { fetch, deliver } = fetchOf(3);
  expect(fetch.receive(SOURCE, { kind: "snapshot_gone", snapshotId: 4 }, NOW)).toEqual({
    kind: "failed",
    reason: "snapshot_gone",
  });
  expect(deliver(0).kind).toBe("failed");
});
