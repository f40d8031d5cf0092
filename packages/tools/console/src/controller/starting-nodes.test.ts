import { parseDatacenterId, parseRegion } from "@kvorum/base";
import { type ClusterStatus, type DatacenterStatus, loadTopology } from "@kvorum/cluster";
import { nodeStatus } from "@kvorum/cluster/testing/node-status";
import { expect, test } from "vitest";
import type { Scene } from "../protocol/scene.ts";
import { eventsBetween } from "./conditions.ts";
import { FIRST_ANSWER_MS_MAX } from "./limits.ts";
import { sceneOf } from "./scene-of.ts";
import { StartingNodes } from "./starting-nodes.ts";

const topology = loadTopology("/", "local");
const SILENT: DatacenterStatus = {
  datacenter: parseDatacenterId("a"),
  region: parseRegion("r"),
  pid: 1,
  process: "running",
  node: null,
  lagEntries: null,
  learner: false,
};
const ANSWERING: DatacenterStatus = { ...SILENT, node: nodeStatus(), lagEntries: 0 };

/** The state of one datacenter at each poll, followed by the events that the poll reports. */
function follow(...polls: readonly (readonly [atMs: number, datacenter: DatacenterStatus])[]): readonly string[] {
  const nodes = new StartingNodes();
  let before: Scene | null = null;
  return polls.map(([atMs, datacenter]) => {
    const leadership = datacenter.node === null ? { leader: null, term: 0 } : { leader: SILENT.datacenter, term: 1 };
    const status: ClusterStatus = {
      ...leadership,
      epoch: 0,
      primaryRegion: SILENT.region,
      configuration: { voters: [SILENT.datacenter], outgoing: [], learners: [] },
      rpoExposure: [],
      datacenters: [datacenter],
    };
    const starting = nodes.update(status, atMs);
    const scene = sceneOf({
      atMs,
      topology,
      status,
      starting,
      lost: [],
      links: [],
      slowDisks: {},
      watched: null,
      run: null,
      lagMsOf: () => null,
    });
    const events = eventsBetween(before, scene).map(({ kind }) => kind);
    before = scene;
    return [scene.datacenters[0]?.state, ...events].join(" ");
  });
}

test("a node is starting until its first answer, which is neither a fault nor an election", () => {
  expect(follow([0, SILENT], [4_000, ANSWERING], [5_000, SILENT])).toEqual(["starting", "up", "silent broken"]);
});

test("a node that never answers, or refuses the console, is a fault", () => {
  expect(follow([0, SILENT], [FIRST_ANSWER_MS_MAX, SILENT])).toEqual(["starting", "silent broken"]);
  expect(follow([0, { ...SILENT, refusal: "unknown token" }])).toEqual(["silent broken"]);
});

test("a restarted node is starting again", () => {
  const gone: DatacenterStatus = { ...SILENT, process: "gone" };
  expect(follow([0, ANSWERING], [60_000, gone], [61_000, SILENT])).toEqual(["up", "gone broken", "starting healed"]);
  expect(follow([0, ANSWERING], [60_000, { ...SILENT, pid: 2 }])).toEqual(["up", "starting"]);
});
