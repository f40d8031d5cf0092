import { KvorumError } from "@kvorum/base";
import type { ClusterNode } from "@kvorum/cluster";
import { expect, test, vi } from "vitest";
import { observedNode } from "./observed-node.ts";

const OBSERVATION = {
  status: { role: "leader", appliedIndex: 9 },
  journal: "streamed",
  commits: [],
  schedulingDelaysMs: [2],
};

function setUp() {
  const calls = {
    observe: vi.fn().mockResolvedValue(OBSERVATION),
    status: vi.fn().mockResolvedValue("called"),
  };
  const [over, onDelays] = [new AbortController(), vi.fn()];
  const options = { commitsFromIndex: () => 7, onDelays, signal: over.signal };
  return { calls, over, onDelays, node: observedNode(calls as unknown as ClusterNode, options) };
}

test("observedNode: one request serves the journal, every status and the commits", async () => {
  const { node, calls, over, onDelays } = setUp();
  const { status } = OBSERVATION;
  expect(await Promise.all([node.status(), node.status(), node.readJournal(null)])).toEqual([
    status,
    status,
    "streamed",
  ]);
  expect(await Array.fromAsync(node.readCommits({ fromIndex: 7 }))).toEqual([{ commits: [], appliedIndex: 9 }]);
  expect(calls.observe).toHaveBeenCalledOnce();
  expect(onDelays).toHaveBeenCalledWith(expect.objectContaining({ schedulingDelaysMs: [2] }));
  const last = node.status();
  over.abort();
  expect(await last).toBe("called");
});

test("observedNode: uses the stream again after an outage", async () => {
  const { node, calls } = setUp();
  calls.observe.mockRejectedValueOnce(new KvorumError("unreachable", "down"));
  const settled = await Promise.allSettled([node.status(), node.readJournal(null)]);
  expect(settled.map(({ status }) => status)).toEqual(["rejected", "rejected"]);
  expect(await node.readJournal(null)).toBe("streamed");
});
