// The options with which a driver controls a leader. The scripts in testdata cover the protocol.
import { createLogIndex } from "@kvorum/base";
import { expect, test } from "vitest";
import { encodeConfiguration } from "./configuration-codec.ts";
import type { RaftOptions } from "./options.ts";
import type { Raft } from "./raft.ts";
import { createTestOptions } from "./testing/fixtures.ts";
import { createRaft } from "./voter.ts";

const CONFIGURATION = { voters: [createTestOptions([]).id], outgoing: [], learners: [] };
const firstPayload = encodeConfiguration(CONFIGURATION);

/** A sole voter with entries of these terms, which has just elected itself. */
function elect(terms: readonly number[], options: Partial<RaftOptions>): Raft {
  const raft = createRaft({ ...createTestOptions(terms), configuration: CONFIGURATION, ...options });
  const now = raft.wakeAtMs;
  raft.tick(now);
  raft.persisted(raft.takeReady().persist?.sequence ?? 0, now);
  expect(raft.role).toBe("leader");
  return raft;
}

test.for([
  ["the first leader opens its term with the initial configuration", [], "configuration", firstPayload],
  ["a later leader opens its term with a no-op", [1], "noop", new Uint8Array(0)],
] as const)("leader: %s", ([, terms, kind, payload]) => {
  const index = createLogIndex(terms.length + 1);
  expect(elect(terms, { firstPayload }).entries(index, index, 0)).toMatchObject([{ kind, payload }]);
});

test("leader: steps down in its term once the driver vetoes it", () => {
  let mayLead = true;
  const raft = elect([1], { mayLead: () => mayLead });
  mayLead = false;
  raft.tick(raft.wakeAtMs);
  expect(raft.status).toMatchObject({ role: "follower", term: 2, leader: null });
});
