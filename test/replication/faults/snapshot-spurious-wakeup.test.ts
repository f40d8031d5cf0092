// A learner fetches a snapshot and its source stops responding. The fetch must be due at its requested wake-up time: if
// a sum and a difference of instants round differently, virtual time stalls.
import {
  createEpoch,
  createInstantMs,
  createLogIndex,
  createTerm,
  createWallMs,
  parseDatacenterId,
} from "@kvorum/base";
import type { PeerMessage } from "@kvorum/replica";
import { expect, test } from "vitest";
import { SnapshotFetch } from "../../../packages/core/replica/src/snapshots/snapshot-fetch.ts";

test("snapshot fetch: acts at its requested wake-up time", () => {
  const source = parseDatacenterId("source");
  const base = { index: createLogIndex(7), term: createTerm(1), epoch: createEpoch(0), leaderTimeMs: createWallMs(1) };
  const sent: PeerMessage[] = [];
  const fetch = new SnapshotFetch({
    source,
    manifest: { snapshotId: 1, base, rowsTotal: 1 },
    install: { put: () => undefined },
    transport: { send: (_, message) => sent.push(message) },
    now: createInstantMs(15834.683608973066),
  });
  fetch.tick(fetch.wakeAtMs);
  const pulls = sent.length;
  fetch.tick(fetch.wakeAtMs);
  expect(sent.length).toBeGreaterThan(pulls);
});
